resource "aws_autoscaling_group" "this" {
  count               = coalesce(var.create, true) ? 1 : 0
  availability_zones  = var.availability_zones
  health_check_type   = var.health_check_type
  load_balancers      = var.load_balancers
  min_size            = var.min_size
  target_group_arns   = [var.target_group_arns, var.traffic_source_attachments]
  vpc_zone_identifier = var.vpc_zone_identifier
  launch_template { id = coalesce(var.launch_template_id, aws_launch_template.this.id) }
}

resource "aws_launch_template" "this" { user_data = var.user_data }
