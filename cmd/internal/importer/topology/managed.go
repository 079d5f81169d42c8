package topology

import "strings"

// managedServices lists the host names of cloud services. A host matches if it ends with the suffix, and if it also
// contains the label, where one is given. For example, db.eu-west-1.rds.amazonaws.com contains the label "rds".
var managedServices = []struct{ suffix, label, title string }{
	{".amazonaws.com", "rds", "Amazon RDS"},
	{".amazonaws.com", "cache", "Amazon ElastiCache"},
	{".amazonaws.com", "docdb", "Amazon DocumentDB"},
	{".amazonaws.com", "neptune", "Amazon Neptune"},
	{".amazonaws.com", "redshift", "Amazon Redshift"},
	{".amazonaws.com", "kafka", "Amazon MSK"},
	{".amazonaws.com", "mq", "Amazon MQ"},
	{".amazonaws.com", "es", "Amazon OpenSearch Service"},
	{".amazonaws.com", "aoss", "Amazon OpenSearch Service"},
	{".amazonaws.com", "dynamodb", "Amazon DynamoDB"},
	{".amazonaws.com", "sqs", "Amazon SQS"},
	{".amazonaws.com", "sns", "Amazon SNS"},
	{".amazonaws.com", "s3", "Amazon S3"},
	{".amazonaws.com", "email-smtp", amazonSES},
	{".amazonaws.com", "kinesis", "Amazon Kinesis"},
	{".amazonaws.com", "memorydb", "Amazon MemoryDB"},
	{".database.windows.net", "", "Azure SQL Database"},
	{".postgres.database.azure.com", "", "Azure Database for PostgreSQL"},
	{".mysql.database.azure.com", "", "Azure Database for MySQL"},
	{".redis.cache.windows.net", "", "Azure Cache for Redis"},
	{".documents.azure.com", "", "Azure Cosmos DB"},
	{".mongo.cosmos.azure.com", "", "Azure Cosmos DB"},
	{".servicebus.windows.net", "", "Azure Service Bus"},
	{".blob.core.windows.net", "", "Azure Blob Storage"},
	{".vault.azure.net", "", "Azure Key Vault"},
	{"spanner.googleapis.com", "", "Spanner"},
	{"pubsub.googleapis.com", "", "Pub/Sub"},
	{"firestore.googleapis.com", "", "Firestore"},
	{"storage.googleapis.com", "", "Cloud Storage"},
	{".mongodb.net", "", "MongoDB Atlas"},
	{".confluent.cloud", "", "Confluent Cloud"},
	{".cockroachlabs.cloud", "", "CockroachDB Cloud"},
	{".redis-cloud.com", "", "Redis Cloud"},
	{".redislabs.com", "", "Redis Cloud"},
	{".upstash.io", "", "Upstash"},
	{".psdb.cloud", "", "PlanetScale"},
	{".neon.tech", "", "Neon"},
	{".supabase.co", "", "Supabase"},
	{".aivencloud.com", "", "Aiven"},
	{".es.io", "", "Elastic Cloud"},
	{".elastic-cloud.com", "", "Elastic Cloud"},
}

// Managed returns the title of the cloud service that a host belongs to, such as "Amazon RDS". It
// returns "" for any other host.
func Managed(host string) string {
	// Hosts in China have an extra ".cn". The leading dot lets a suffix or label match at the start of the host.
	host = "." + strings.TrimSuffix(host, ".cn")
	for _, m := range managedServices {
		rest, ok := strings.CutSuffix(host, m.suffix)
		if ok && (m.label == "" || strings.Contains(rest+".", "."+m.label+".")) {
			return m.title
		}
	}
	return ""
}

// replicaHost matches the part of a host name that identifies one broker, shard or reader of a managed
// service. Its groups capture the text to keep.
var replicaHost = lazyRegexp(
	`^b-\d+\.(.*\.kafka\.)` + // Amazon MSK: drop the broker, such as "b-1."
		`|-shard-\d+-\d+(\..*\.mongodb\.net)` + // MongoDB Atlas: drop the shard, such as "-shard-00-01"
		`|(\.cluster-)ro-` + // Amazon Aurora: drop the "ro-" of a reader
		`|-ro(\..*\.cache\.)|^(?:master|replica)\.(.*\.cache\.)`) // Amazon ElastiCache: drop the role

// Whole converts the host of one replica of a managed service to a name for the whole service. All replicas then
// become one component of the model. It removes the part that names an Amazon MSK broker ("b-1."), a MongoDB Atlas
// shard, an Aurora reader or an ElastiCache role. It returns any other host unchanged.
func Whole(host string) string {
	// Only one of the five groups matches, and the others are empty.
	return replicaHost().ReplaceAllString(host, "$1$2$3$4$5")
}
