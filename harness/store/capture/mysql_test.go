//go:build live

package capture_test

import (
	"testing"

	"go.uber.org/goleak"

	"github.com/idemstorm/idemstorm/harness/facts/evidence"
)

func TestMySQLValuesDoNotDependOnTheSession(t *testing.T) {
	db := connect(t, newMySQL(t)).do("CREATE TABLE `Odd ?%s` (a binary(2) PRIMARY KEY, b json, c timestamp(3) NULL," +
		"d datetime, e text CHARACTER SET latin1, f float, g bit(4), h int(5) ZEROFILL, i enum('x'), j int AS (h * 2)," +
		"k point, `l'` text, m varbinary(9), n blob)")
	r := db.record()
	db.do("SET time_zone = '+09:00'; INSERT INTO `Odd ?%s` VALUES (x'00ff', '{\"n\": [1]}', '2020-01-01 09:00:00.5'," +
		"'2020-01-01', 'é:', 12345.67, 5, 7, 'x', DEFAULT, point(0, 0), '', 'key é', x'6101')")
	r.expect(`Odd ?%s[00ff] > {"a":"00ff","b":{"n":[1]},"c":"2020-01-01T00:00:00.5Z","d":"2020-01-01T00:00:00","e":"é:",` +
		`"f":12345.67,"g":5,"h":7,"i":"x","j":14,"k":"010100000000000000000000000000000000000000","l'":"","m":"key é","n":"6101"}`)
}

// Comments with M! run only in MariaDB, and those with a version of 8 only in MySQL.
func TestMySQLLogHasTheValuesThatAQueryShows(t *testing.T) {
	db := connect(t, newMySQL(t)).do(`CREATE TABLE a (id binary(3) PRIMARY KEY, y year, b bit(64), u bigint unsigned,
		i tinyint, m mediumint unsigned, d decimal(40, 5), e enum('a', 'é') CHARACTER SET latin1, s set('a', 'b', 'c'),
		j json, dt datetime(6), da date, ti time(2), f double, bl blob, c char(99), w text CHARACTER SET utf16,
		v int AS (i + 1) /*M! , uu uuid, ip inet6, UNIQUE (bl) */ /*!80013 , INDEX ((i * 2)) */);
		CREATE TABLE b (id int PRIMARY KEY, n int) /*M! WITH SYSTEM VERSIONING */;
		CREATE TABLE c (/*!90000 ve vector(2), */ g point, k varchar(300), bi binary(255), tb tinyblob, lt longtext, s smallint,
			n int unsigned, d decimal(9, 9), e decimal(18, 0), t0 time, t4 time(3), t6 time(6), d0 datetime, d1 datetime(1),
			ts timestamp(5) NULL, b bit(9), y year, j json, PRIMARY KEY (k(9), s));
		/*M! CREATE SEQUENCE q NOCACHE */`)
	logged := db.record()
	compared := record(t, setup{Stores: evidence.Stores{SQL: db.dsn}, ReadOnly: true})
	for _, sql := range []string{
		`INSERT INTO a SET id = 'a', y = 2020, b = ~0, u = ~0, i = -1, m = 16777215, d = -12345678901234567890.001, e = 'é',
			s = 'a,c', j = JSON_OBJECT('n', 12345678901234567890.10), dt = '2020-01-02 03:04:05.06', da = '2020-01-02',
			ti = '-100:00:01.5', f = 0.1, bl = 'x', c = '€', w = 'é'
			/*M! , uu = '01234567-89ab-4def-8123-456789abcd00', ip = '2001:db8::' */`,
		`UPDATE a SET d = 0, j = JSON_SET(j, '$.n', 1), s = '', e = NULL`,
		`DELETE FROM a`,
		`INSERT INTO b VALUES (1, 1 /*M! + NEXTVAL(q) */)`,
		`UPDATE b SET n = 9`,
		`INSERT INTO c SET g = point(1, 2), k = REPEAT('é', 300), bi = x'ff', tb = x'ff00', lt = 'a', s = -300, n = 4294967295,
			d = -0.000000001, e = 100000000000000000, t0 = '-838:59:59', t4 = '-00:00:00.001', t6 = '01:02:03', b = 257, y = 0,
			d0 = '9999-12-31 23:59:59', d1 = '1000-01-01 00:00:00.9', ts = '2001-02-03 04:05:06.00007',
			j = '{"bb": [true, null, -1, 70000, -5000000000, 18446744073709551615, 1.0, 1e30, 0.25], "a": {"": "\\\\<\\n"}}'
			/*!90000 , ve = STRING_TO_VECTOR('[1, 2]') */`,
		`UPDATE c SET j = JSON_ARRAY(70000, false, REPEAT('x', 70000), JSON_OBJECT('k', REPEAT('y', 70000), 'l', -70000))`,
		`/*M! SET GLOBAL log_bin_compress = ON */ /*!80020 SET binlog_transaction_compression = ON */;
			UPDATE c SET j = JSON_ARRAY(d1, t4, DATE(d0), d /*!80000 , tb */); /*M! SET GLOBAL log_bin_compress = OFF */`,
	} {
		db.do(sql)
		got, want := logged.read(), compared.read()
		if len(got) != 1 || len(want) != 1 {
			t.Fatalf("%s made %d logged and %d compared changes, want 1", sql, len(got), len(want))
		}
		if g, w := got[0], want[0]; g.Row != w.Row || string(g.Old) != string(w.Old) || string(g.New) != string(w.New) {
			t.Errorf("the log has\n%s %s > %s, want\n%s %s > %s", g.Row, g.Old, g.New, w.Row, w.Old, w.New)
		}
	}
}

func TestMySQLReadsAWriteWithTheColumnsOfItsTime(t *testing.T) {
	db := connect(t, newMySQL(t)).do(`CREATE TABLE a (id int PRIMARY KEY, n int)`)
	r := db.record()
	db.do(`INSERT INTO a VALUES (1, 1); ALTER TABLE a DROP n; INSERT INTO a VALUES (2); DROP TABLE a`)
	r.expect(`a[1] > {"id":1,"n":1}`, `a[2] > {"id":2}`)
}

func TestMySQLNamesTransactionsAcrossLogFiles(t *testing.T) {
	db, other := connect(t, newMySQL(t)).do(`CREATE TABLE a (n int)`), connect(t, newMySQL(t))
	defer goleak.VerifyNone(t, goleak.IgnoreCurrent())
	r := db.record()
	other.do(`CREATE TABLE a AS SELECT 9 AS n`)
	db.do(`BEGIN; INSERT INTO a VALUES (1); INSERT INTO a VALUES (2); COMMIT; FLUSH BINARY LOGS; INSERT INTO a VALUES (3)`)
	c := r.expect(`a[] > {"n":1}`, `a[] > {"n":2}`, `a[] > {"n":3}`)
	if len(c) == 3 && (c[0].Tx != c[1].Tx || c[1].Tx == c[2].Tx) {
		t.Errorf("the transactions are %q, %q and %q, want only the first two equal", c[0].Tx, c[1].Tx, c[2].Tx)
	}
	check(t, r.Close(t.Context()))
}

func TestMySQLOmitsLoggedWritesThatAreNotCommitted(t *testing.T) {
	db := connect(t, newMySQL(t)).do(`CREATE TABLE a (n int); CREATE TABLE plain (n int) ENGINE = MyISAM`)
	r := db.record()
	db.do(`BEGIN; INSERT INTO a VALUES (9); INSERT INTO plain VALUES (1); ROLLBACK;
		BEGIN; INSERT INTO a VALUES (1); SAVEPOINT s; INSERT INTO a VALUES (9); INSERT INTO plain VALUES (2);
		rollback to S; COMMIT`)
	r.expect(`a[] > {"n":1}`, `plain[] > {"n":1}`, `plain[] > {"n":2}`)
	const write = `XA START 'x'; INSERT INTO a VALUES (2); XA END 'x';`
	db.do(write + `XA PREPARE 'x'; XA ROLLBACK 'x';` + write + `XA PREPARE 'x'`)
	r.expect()
	db.do(`xa commit 'x';` + write + `XA COMMIT 'x' ONE PHASE`)
	r.expect(`a[] > {"n":2}`, `a[] > {"n":2}`)
}

func TestMySQLRefusesAPartOfARow(t *testing.T) {
	db := connect(t, newMySQL(t)).do(`CREATE TABLE a (id int PRIMARY KEY, n int); INSERT INTO a VALUES (1, 1)`)
	r := db.record()
	db.do(`SET binlog_row_image = MINIMAL; UPDATE a SET n = 2`)
	r.expectError("a row of a is incomplete")
}

func TestMySQLIsComparedIfItsLogLacksColumnNames(t *testing.T) {
	db := connect(t, newMySQL(t)).do(`CREATE TABLE a (n int); SET GLOBAL binlog_row_metadata = MINIMAL`)
	defer db.do(`SET GLOBAL binlog_row_metadata = FULL`)
	r := db.record()
	db.do(`INSERT INTO a VALUES (1); UPDATE a SET n = 2`)
	r.expect(`a[] > {"n":2}`)
}

func TestMySQLFollowsANewTableBesideAnOpenTransaction(t *testing.T) {
	db := connect(t, newMySQL(t)).do(`CREATE TABLE a (n int)`)
	r := db.record()
	connect(t, db.dsn).do(`BEGIN; INSERT INTO a VALUES (1)`)
	db.do(`CREATE TABLE b AS SELECT 1 AS n`)
	r.expect(`b[] > {"n":1}`)
	db.do(`UPDATE b SET n = 2`)
	r.expect(`b[] {"n":1} > {"n":2}`)
}

func TestMySQLCaptureKeepsTheInsertID(t *testing.T) {
	db := connect(t, newMySQL(t)).do(`CREATE TABLE a (id serial PRIMARY KEY, k int UNIQUE); INSERT INTO a VALUES (7, 1);
		CREATE TABLE c AS SELECT 41 AS n`)
	r := db.record()
	for sql, want := range map[string]int64{
		`INSERT INTO a (k) VALUES (1) ON DUPLICATE KEY UPDATE id = LAST_INSERT_ID(id)`: 7,
		`UPDATE c SET n = LAST_INSERT_ID(n + 1)`:                                       42,
	} {
		result, err := db.conn.ExecContext(t.Context(), sql)
		check(t, err)
		if id, err := result.LastInsertId(); err != nil || id != want {
			t.Errorf("%s gave the id %d (%v), want %d", sql, id, err, want)
		}
	}
	r.expect(`c[] {"n":41} > {"n":42}`)
}

func TestMySQLShowsWhatForeignKeysDo(t *testing.T) {
	db := connect(t, newMySQL(t)).do(`CREATE TABLE a (id int PRIMARY KEY);
		CREATE TABLE b (id int PRIMARY KEY, a int, FOREIGN KEY (a) REFERENCES a (id) ON DELETE CASCADE ON UPDATE CASCADE);
		CREATE TABLE c (b int, FOREIGN KEY (b) REFERENCES b (id) ON DELETE SET NULL);
		INSERT INTO a VALUES (1), (2); INSERT INTO b VALUES (5, 1), (6, 2)`)
	r := db.record()
	db.do(`INSERT INTO c VALUES (5), (5); UPDATE a SET id = 3 WHERE id = 1`)
	r.expect(`a[1] {"id":1} >`, `a[3] > {"id":3}`, `b[5] {"a":1,"id":5} > {"a":3,"id":5}`, `c[] > {"b":5}`, `c[] > {"b":5}`)
	db.do(`CREATE TABLE unrelated (n int); DELETE FROM a WHERE id = 3`)
	r.expect(`a[3] {"id":3} >`, `b[5] {"a":3,"id":5} >`, `c[] {"b":5} > {"b":null}`, `c[] {"b":5} > {"b":null}`)
	db.do(`SET foreign_key_checks = 0; DELETE FROM a`)
	r.expect(`a[2] {"id":2} >`)
}
