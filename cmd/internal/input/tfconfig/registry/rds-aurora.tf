locals {
  created = coalesce(var.create, var.create_cluster, true)
}

resource "aws_rds_cluster" "this" {
  count                     = local.created ? 1 : 0
  cluster_identifier        = var.name
  db_cluster_instance_class = try(coalesce(var.db_cluster_instance_class, var.cluster_instance_class), null)
  db_subnet_group_name      = var.subnets != null ? aws_db_subnet_group.this.id : var.db_subnet_group_name
  engine                    = var.engine
}

resource "aws_db_subnet_group" "this" { subnet_ids = var.subnets }

resource "aws_rds_cluster_instance" "this" {
  for_each           = local.created ? coalesce(var.instances, {}) : {}
  availability_zone  = try(each.value.availability_zone, null)
  cluster_identifier = aws_rds_cluster.this[0].id
}
