resource "aws_vpc" "this" {}

resource "aws_nat_gateway" "this" {
  count = coalesce(var.enable_nat_gateway, false) ? (coalesce(var.single_nat_gateway, false) ? 1 : length(var.azs)) : 0
}

output "azs" { value = var.azs }

resource "aws_subnet" "private" {
  count             = try(length(var.private_subnets), 0)
  availability_zone = element(var.azs, count.index)
  vpc_id            = aws_vpc.this.id
}
output "private_subnets" { value = aws_subnet.private[*].id }

resource "aws_subnet" "public" {
  count             = try(length(var.public_subnets), 0)
  availability_zone = element(var.azs, count.index)
  vpc_id            = aws_vpc.this.id
}
output "public_subnets" { value = aws_subnet.public[*].id }

resource "aws_subnet" "database" {
  count             = try(length(var.database_subnets), 0)
  availability_zone = element(var.azs, count.index)
  vpc_id            = aws_vpc.this.id
}
output "database_subnets" { value = aws_subnet.database[*].id }

resource "aws_subnet" "elasticache" {
  count             = try(length(var.elasticache_subnets), 0)
  availability_zone = element(var.azs, count.index)
  vpc_id            = aws_vpc.this.id
}
output "elasticache_subnets" { value = aws_subnet.elasticache[*].id }

resource "aws_subnet" "intra" {
  count             = try(length(var.intra_subnets), 0)
  availability_zone = element(var.azs, count.index)
  vpc_id            = aws_vpc.this.id
}
output "intra_subnets" { value = aws_subnet.intra[*].id }

resource "aws_db_subnet_group" "this" { subnet_ids = aws_subnet.database[*].id }
output "database_subnet_group" { value = aws_db_subnet_group.this.id }
output "database_subnet_group_name" { value = aws_db_subnet_group.this.id }

resource "aws_elasticache_subnet_group" "this" { subnet_ids = aws_subnet.elasticache[*].id }
output "elasticache_subnet_group" { value = aws_elasticache_subnet_group.this.id }
output "elasticache_subnet_group_name" { value = aws_elasticache_subnet_group.this.id }
