package capture_test

import "testing"

func TestMySQLValuesDoNotDependOnTheSession(t *testing.T) {
	db := connect(t, newMySQL(t)).do("CREATE TABLE `Odd ?%s` (a binary(2) PRIMARY KEY, b json, c timestamp(3) NULL," +
		"d datetime, e text CHARACTER SET latin1, f float, g bit(4), h int(5) ZEROFILL, i enum('x'), j int AS (h * 2)," +
		"k point, `l'` text)")
	r := db.record()
	db.do("SET time_zone = '+09:00'; INSERT INTO `Odd ?%s` VALUES (x'00ff', '{\"n\": [1]}', '2020-01-01 09:00:00.5'," +
		"'2020-01-01', 'é:', 12345.67, 5, 7, 'x', DEFAULT, point(0, 0), '')")
	r.expect(`Odd ?%s[00ff] > {"a":"00ff","b":{"n":[1]},"c":"2020-01-01T00:00:00.5Z","d":"2020-01-01T00:00:00","e":"é:",` +
		`"f":12345.67,"g":5,"h":7,"i":"x","j":14,"k":"010100000000000000000000000000000000000000","l'":""}`)
}

func TestMySQLReportsAWriteThatItsTriggerCouldNotRead(t *testing.T) {
	db := connect(t, newMySQL(t)).do(`CREATE TABLE a (id int PRIMARY KEY, n int)`)
	r := db.record()
	db.do(`ALTER TABLE a DROP n; INSERT INTO a VALUES (1)`)
	r.expectError("dropped or renamed")
	db.do(`REPLACE INTO a VALUES (2)`)
	r.expect(`a[2] > {"id":2}`)
}

func TestMySQLComparesTablesThatCannotHaveTriggers(t *testing.T) {
	db := connect(t, newMySQL(t)).do(`CREATE TABLE busy AS SELECT 1 AS n; CREATE TABLE plain (n int) ENGINE = MyISAM`)
	connect(t, db.dsn).do(`BEGIN; SELECT * FROM busy`)
	r := db.record()
	db.do(`INSERT INTO busy VALUES (2); BEGIN; INSERT INTO plain VALUES (3); ROLLBACK`)
	r.expect(`busy[] > {"n":2}`, `plain[] > {"n":3}`)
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
