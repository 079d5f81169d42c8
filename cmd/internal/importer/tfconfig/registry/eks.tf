locals {
  created = coalesce(var.create, true)
  groups  = concat(try(values(var.eks_managed_node_groups), []), try(values(var.self_managed_node_groups), []))
}

resource "aws_eks_cluster" "this" {
  count = local.created ? 1 : 0
  vpc_config { subnet_ids = var.subnet_ids }
}

resource "aws_eks_node_group" "this" {
  count        = local.created ? length(local.groups) : 0
  cluster_name = aws_eks_cluster.this[0].id
  subnet_ids   = try(coalesce(local.groups[count.index].subnet_ids), var.subnet_ids)
  scaling_config {
    desired_size = try(coalesce(local.groups[count.index].desired_size), var.eks_managed_node_group_defaults.desired_size, 1)
  }

  capacity_type = try(
    coalesce(local.groups[count.index].capacity_type),
    coalesce(local.groups[count.index].instance_market_options.market_type),
    var.eks_managed_node_group_defaults.capacity_type,
    null,
  )
}
