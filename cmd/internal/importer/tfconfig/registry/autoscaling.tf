resource "aws_autoscaling_group" "this" {
  count               = coalesce(var.create, true) ? 1 : 0
  availability_zones  = var.availability_zones
  desired_capacity    = coalesce(var.ignore_desired_capacity_changes, false) ? null : var.desired_capacity
  health_check_type   = var.health_check_type
  load_balancers      = var.load_balancers
  min_size            = var.min_size
  target_group_arns   = [var.target_group_arns, var.traffic_source_attachments]
  vpc_zone_identifier = var.vpc_zone_identifier
  launch_template { id = coalesce(var.launch_template_id, aws_launch_template.this.id) }

  desired_capacity_type  = var.desired_capacity_type
  mixed_instances_policy = coalesce(var.use_mixed_instances_policy, false) ? var.mixed_instances_policy : null
}

resource "aws_launch_template" "this" {
  instance_market_options = try(length(var.instance_market_options), 0) > 0 ? var.instance_market_options : null
  user_data               = var.user_data
  vpc_security_group_ids  = var.security_groups
}

resource "aws_autoscaling_policy" "this" {
  count                  = try(length(var.scaling_policies), 0)
  autoscaling_group_name = aws_autoscaling_group.this[*].id
}

resource "aws_autoscaling_schedule" "this" {
  count                  = coalesce(var.create_schedule, true) ? try(length(var.schedules), 0) : 0
  autoscaling_group_name = aws_autoscaling_group.this[*].id
  desired_capacity       = try(values(var.schedules)[count.index].desired_capacity, null)
  min_size               = try(values(var.schedules)[count.index].min_size, null)
}
