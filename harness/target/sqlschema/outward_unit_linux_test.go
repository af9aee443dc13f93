package sqlschema

import "testing"

var (
	leavePostgreSQL = []string{
		"CREATE SERVER s FOREIGN DATA WRAPPER postgres_fdw OPTIONS (host '$HOST', port '$PORT'); CREATE USER MAPPING FOR PUBLIC SERVER s;" +
			"CREATE FOREIGN TABLE f (n int) SERVER s; INSERT INTO f VALUES (1)",
		"CREATE EXTENSION IF NOT EXISTS dblink; SELECT dblink_exec('host=$HOST port=$PORT', 'SELECT 1')",
		"CREATE SUBSCRIPTION s CONNECTION 'host=$HOST port=$PORT' PUBLICATION p",
		"COPY t TO '$DIR/kept'",
		"COPY t TO PROGRAM 'rm $DIR/kept'",
		`\! psql postgresql://dev@$HOST:$PORT/shop -c "DELETE FROM orders"`,
		`\! rm $DIR/kept; mkdir $DIR/new`,
		"\\set x `echo 2 > $DIR/kept`",
		"\\o $DIR/kept\nSELECT 1;",
		"SELECT 1 \\g $DIR/new",
		`\copy t to '$DIR/kept'`,
	}
	leaveMySQL = []string{
		"SELECT 1 INTO OUTFILE '$DIR/new'",
		"DELIMITER ;\nsystem rm $DIR/kept\n",
		"DELIMITER ;\n\\! mariadb --no-defaults -h $HOST -P $PORT\n",
		"DELIMITER ;\ntee $DIR/kept\nSELECT 1;",
	}
)

func TestASystemWithoutConfinementRefusesStatementsThatLeaveTheServer(t *testing.T) {
	for d, scripts := range map[dialect][]string{
		postgreSQL: leavePostgreSQL,
		mySQL:      append(leaveMySQL, "INSTALL SONAME 'ha_federatedx'", "CHANGE MASTER TO MASTER_HOST = 'a'"),
	} {
		for _, script := range scripts {
			wantError(t, d.checkContained(scriptsOf("", script), false, false), "this system cannot prevent that")
			check(t, d.checkContained(scriptsOf(script), true, true))
		}
	}
	check(t, postgreSQL.checkContained(scriptsOf(shop, "\\restrict a\n\\set a 1\nSELECT 'CREATE TABLE a ()' \\gexec\nSELECT 1 \\g\n"+
		"COPY t FROM stdin;\n\\! a row\n\\.\nCREATE TABLE server (system text); -- \\! rm\nINSERT INTO t VALUES ('\\o a'); \\copy t from 'a.csv'"), false, false))
	check(t, mySQL.checkContained(scriptsOf(mysqlDump), false, false))
}
