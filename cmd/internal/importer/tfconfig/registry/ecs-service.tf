locals {
  created = coalesce(var.create, true) && coalesce(var.create_service, true)
  # The key of an item is the default for the name of its capacity provider.
  strategy = try([for key, item in var.capacity_provider_strategy : merge({ capacity_provider = key }, item)], [])
}

resource "aws_ecs_service" "this" {
  count                         = local.created ? 1 : 0
  desired_count                 = coalesce(var.desired_count, 1)
  load_balancer                 = try(values(var.load_balancer), var.load_balancer)
  scheduling_strategy           = var.scheduling_strategy
  service_connect_configuration = var.service_connect_configuration
  service_registries            = var.service_registries
  task_definition               = coalesce(var.task_definition_arn, aws_ecs_task_definition.this.arn)
  network_configuration {
    security_groups = var.security_group_ids
    subnets         = var.subnet_ids
  }

  capacity_provider_strategy         = local.strategy
  deployment_configuration           = var.deployment_configuration
  deployment_controller              = var.deployment_controller
  deployment_maximum_percent         = var.deployment_maximum_percent
  deployment_minimum_healthy_percent = var.deployment_minimum_healthy_percent
  launch_type                        = length(local.strategy) > 0 ? null : coalesce(var.launch_type, "FARGATE")
  ordered_placement_strategy         = try(values(var.ordered_placement_strategy), var.ordered_placement_strategy)
}

resource "aws_ecs_task_definition" "this" {
  container_definitions = try(values(var.container_definitions), var.container_definitions)
  task_role_arn         = coalesce(var.tasks_iam_role_arn, aws_iam_role.this.arn)
  volume                = var.volume
}

resource "aws_iam_role" "this" {
  managed_policy_arns = [var.tasks_iam_role_policies, var.tasks_iam_role_statements]
}

resource "aws_appautoscaling_target" "this" {
  count        = local.created && coalesce(var.enable_autoscaling, true) ? 1 : 0
  resource_id  = aws_ecs_service.this[0].id
  min_capacity = min(coalesce(var.autoscaling_min_capacity, 1), coalesce(var.desired_count, 1))
}

resource "aws_appautoscaling_scheduled_action" "this" {
  count                  = local.created && coalesce(var.enable_autoscaling, true) ? try(length(var.autoscaling_scheduled_actions), 0) : 0
  resource_id            = aws_ecs_service.this[0].id
  scalable_target_action = values(var.autoscaling_scheduled_actions)[count.index]
}

output "tasks_iam_role_name" { value = aws_iam_role.this.id }
output "tasks_iam_role_arn" { value = aws_iam_role.this.arn }
