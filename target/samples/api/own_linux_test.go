//go:build live

package api_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// newsletter is broken: a retry sends each reader another letter. Without readers, it looks correct.
const newsletter = `const db = global.mock || new (require('pg').Pool)({ connectionString: process.env.DATABASE_URL }).on('error', () => {})
const server = require('express')().post('/editions', async (request, answer) => {
  const key = [request.get('Idempotency-Key')]
  try {
    await db.query('WITH e AS (INSERT INTO editions VALUES ($1) ON CONFLICT DO NOTHING) INSERT INTO letters SELECT $1 FROM readers', key)
    answer.json({})
  } catch { answer.sendStatus(503) }
}).listen(process.env.PORT)
module.exports = async () => {
  await db.query('INSERT INTO readers VALUES (1)')
  await fetch('http://localhost:' + server.address().port + '/editions', { method: 'POST', headers: { 'Idempotency-Key': 'first-edition' } })
  process.exit()
}
`

var recordEditions = record("node suite.js", "--schema", "news.sql", "--only", "explore", "--route", "POST /editions")

func installNewsletter(t *testing.T, inServer, beforeSuite string) project {
	p := install(t)
	for name, text := range map[string]string{
		"src/server.js": newsletter + inServer,
		"suite.js":      beforeSuite + "; process.env.PORT = 0; require('./src/server')()",
		"news.sql":      "CREATE TABLE editions (key text PRIMARY KEY, sent boolean); CREATE TABLE letters (key text); CREATE TABLE readers (id int)",
	} {
		if err := os.WriteFile(filepath.Join(p.dir, name), []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	return p
}

func TestASuiteWithItsOwnDatabaseIsRecordedWithItsData(t *testing.T) {
	t.Parallel()
	p := installNewsletter(t, "", `require('net').createServer().listen(21999); process.env.DATABASE_URL = 'postgres://a@127.0.0.1:21999/a'`)
	p.expect(t, "", recordEditions, 5, "PostgreSQL of their own", "another row in letters")
}

func TestARouteWhoseDataWereMockedDoesNotPass(t *testing.T) {
	t.Parallel()
	p := installNewsletter(t, "", "global.mock = { query() {} }")
	p.expect(t, "", recordEditions, 5, "the recording saw no data")
}

func TestTheTimersOfTheProjectsOwnCodeAreWatchedOrNamed(t *testing.T) {
	t.Parallel()
	p := installNewsletter(t, "setInterval(Date, 1000); setInterval(Date, 3600000)", "")
	const line = "curl -X POST localhost/editions -H Idempotency-Key:1"
	args := []string{"test", "--downloads=false", "--out", "out", "--schema", "news.sql", "--curl", line, "--", "node", "src/server.js"}
	p.expect(t, "", args, 0, "the timer of 1h0m0s at src/server.js")
	if !strings.Contains(p.read(t, "out/test.json"), `"timers"`) {
		t.Error("the test had no stage for the timer of one second")
	}
}
