package peer

import "strings"

// clients are the libraries by which a service reaches its database, as manifests and settings name them.
var clients = map[string]string{
	PostgreSQL: "pg pg-promise pg-native postgres postgresql slonik psycopg psycopg2 psycopg2-binary asyncpg pg8000 " +
		"pgx pq npgsql postgrex tokio-postgres r2dbc-postgresql pgsql ext-pgsql ext-pdo_pgsql",
	MySQL: "mysql mysql2 mariadb trilogy pymysql mysqlclient aiomysql asyncmy mysql-connector-python mysql-connector-j " +
		"mysql-connector-java mariadb-java-client mysqlconnector myxql mysql_async ext-mysqli ext-pdo_mysql",
	"MongoDB":    "mongodb mongoose pymongo motor mongoengine mongoid mongo-driver spring-boot-starter-data-mongodb",
	"SQL Server": "mssql tedious pymssql go-mssqldb mssql-jdbc sqlclient sqlserver sqlsrv tiny_tds",
	"Oracle":     "oracledb cx_oracle godror ojdbc8 ojdbc11",
}

// KindOfClients is the one database whose library is among some names; "" if there is none, or more than one. A name
// may be a path, such as github.com/jackc/pgx/v5 or django.db.backends.mysql.
func KindOfClients(names ...string) (only string) {
	parts := map[string]bool{}
	for _, name := range names {
		for part := range strings.FieldsFuncSeq(strings.ToLower(name), func(c rune) bool { return strings.ContainsRune("./+", c) }) {
			parts[part] = true
		}
	}
	for kind, libraries := range clients {
		for library := range strings.FieldsSeq(libraries) {
			if parts[library] && only != "" && only != kind {
				return ""
			} else if parts[library] {
				only = kind
			}
		}
	}
	return only
}
