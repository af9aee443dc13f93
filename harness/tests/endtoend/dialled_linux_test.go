//go:build live

package endtoend

import (
	"cmp"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/idemstorm/idemstorm/harness/facts/verdict"
)

const dialledTable = "CREATE TABLE orders (id bigserial PRIMARY KEY, idem_key text UNIQUE NOT NULL, shipped bool DEFAULT false);"

// folder is a project with the service of testdata/dialled, and what a curl line must do there. ADDR stands for a store
// of the developer.
type folder struct {
	files       map[string]string
	env, flags  string
	stage       string // after the check; a short one by default
	exit        int
	says, saves []string
	reports     []string // in report.html
}

func (f folder) test(t *testing.T) {
	t.Helper()
	addr, reached := ownStore(t, "tcp", "127.0.0.1:0")
	fill := strings.NewReplacer("ADDR", strings.Replace(addr, "127.0.0.1", "localhost", 1)).Replace
	dir := t.TempDir()
	if out, err := exec.Command("cp", "testdata/dialled/server.js", postgresClient, dir).CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	files := map[string]string{
		"schema.sql": dialledTable, "migrate": "#!/bin/sh\nexec node server.js migrate",
		"line": "curl localhost:8080/orders -H Idempotency-Key:1 -d a=1",
	}
	maps.Copy(files, f.files)
	for name, text := range files {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(fill(text)), 0o755); err != nil {
			t.Fatal(err)
		}
	}
	env := append(strings.Fields(fill(f.env)), "TMPDIR="+newBelongings(t).temp)
	output, exit := runIn(t, dir, env, strings.Fields("test --curl @line --downloads=false --only "+cmp.Or(f.stage, "answers")+" --time 1h "+f.flags+" -- node server.js")...)
	saved, _ := os.ReadFile(filepath.Join(dir, "idemstorm.yaml")) // then it lacks all
	if reached() {
		t.Error("the developer's store was reached")
	}
	if exit != f.exit || strings.Contains(output+string(saved), "hunter2") {
		t.Errorf("want exit code %d and no password, got %d:\n%s\n%s", f.exit, exit, output, saved)
	}
	texts := map[string][]string{strings.Join(strings.Fields(output), " "): f.says, string(saved): f.saves}
	if f.reports != nil {
		page, _ := exec.Command("sh", "-c", `cat "$0"/runs/*/report.html`, dir).Output() // then it lacks all
		texts[string(page)] = f.reports
	}
	for text, wanted := range texts {
		for _, want := range wanted {
			if !strings.Contains(text, fill(want)) {
				t.Errorf("%q is not in: %s", fill(want), text)
			}
		}
	}
}

// silentClient is a service with MySQL at a port that only its code has.
const silentClient = `
const socket = require('net').connect(7002, '127.0.0.1').on('end', () => process.exit(1))
const reply = () => new Promise((resolve) => socket.once('data', resolve))
let last = reply()
const send = (sequence, text) => last = last.then(() => {
  socket.write(String.fromCharCode(text.length, 0, 0, sequence) + text, 'latin1')
  return reply()
})
send(1, '\x09\x82\0\0\0\0\0\x01\x2d'.padEnd(32, '\0') + 'me\0\0idemstorm\0')
send(0, '\x03CREATE TABLE IF NOT EXISTS orders (id varchar(99) PRIMARY KEY, amount int)').then(() =>
  require('http').createServer(async (request, response) => {
    const key = request.resume().headers['idempotency-key']
    if (!/^[\w-]{1,99}$/.test(key ?? '')) return response.writeHead(400).end()
    await send(0, "\x03INSERT IGNORE INTO orders VALUES ('" + key + "', 1)")
    response.writeHead(201).end('{}')
  }).listen(process.env.PORT, '127.0.0.1'))`

func TestTheTestsStoresAnswerAtTheDevelopersAddresses(t *testing.T) {
	t.Parallel()
	const database, schema = "=postgres://me:hunter2@ADDR/shop\n", "--schema schema.sql"
	postgres := []string{`"ADDR": postgres`, "port: 8080"}
	dotenv := func(text string) map[string]string { return map[string]string{".env": text} }
	for name, f := range map[string]folder{
		"another variable":   {files: dotenv("DB_URL" + database), flags: schema, saves: postgres, says: []string{"PostgreSQL at ADDR (DB_URL in .env)"}},
		"an override":        {files: dotenv("DATABASE_URL" + database), env: "OVERRIDE=1 FIXED_PORT=8080", flags: schema, saves: postgres},
		"Redis in the shell": {env: "REDIS_URL=redis://:hunter2@ADDR", flags: schema, saves: []string{`"ADDR": redis`}},
		"a migration":        {files: dotenv("DIRECT_URL" + database), flags: "--migrate ./migrate", saves: postgres},
		"without the seal":   {files: dotenv("DB_URL" + database), flags: schema + " --sealed=false --downloads", saves: postgres},
		"two Redis servers, of which one is cleared": {
			files: dotenv("REDIS_URL=redis://data\nPAGES_URL=redis://read-pages\n"), flags: schema,
			saves: []string{`"data:6379": redis`, `"read-pages:6379": redis`},
		},
		"a Redis that is only read": {
			files: dotenv("REDIS_URL=redis://data\nNEAR_URL=redis://near\n"), flags: schema,
			says: []string{"a read replica of Redis at near:6379"}, saves: []string{`replica_of: "data:6379"`},
		},
		"Redis Sentinel": {
			files: dotenv("SENTINEL_URL=redis://watch\n"), flags: schema, exit: verdict.ExitUsage,
			says: []string{"the service asks for Redis Sentinel"},
		},
		"a read replica": {
			files: dotenv("DB_URL=postgres://me@primary:5432/shop\nREAD_URL=postgres://me@copy:5432/shop\n"), flags: schema,
			reports: []string{"copy:5432 and primary:5432 are one PostgreSQL"},
		},
		"a process that exits only at the retry after an outage": {env: "EXITS=1", flags: schema, stage: "fail-open"},
		"a start that drops the tables": {
			env: "WIPE=1", flags: schema, stage: "crash-points", exit: verdict.ExitInconclusive,
			says: []string{"drops or empties its tables when it starts (orders)"},
		},
		"an address in the code": {
			env: "MISTAKE=points POINTS_PORT=7001", flags: schema, stage: "explore", exit: verdict.ExitViolated,
			says: []string{"connects to Redis at points:7001"}, saves: []string{`"points:7001": redis`},
		},
		"a client that waits for a greeting": {
			files: map[string]string{"server.js": silentClient}, saves: []string{`"localhost:7002": mysql`},
		},
		"a worker without the seal": {
			files: map[string]string{"Procfile": "worker: node server.js work\n"}, flags: schema + " --sealed=false --downloads",
			says: []string{"worker in Procfile is not run: the service is not sealed"}, saves: []string{"# companions:"},
		},
		"a store that the start script launches": {
			env: "MISTAKE=points POINTS_HOST=localhost POINTS_PORT=6379 OWN_POINTS=1", flags: schema, stage: "explore",
			exit: verdict.ExitViolated, saves: []string{`"localhost:6379": redis`},
		},
		"a store without a driver": {
			env: "MISTAKE=points POINTS_PORT=11211", flags: schema, exit: verdict.ExitUsage,
			says: []string{"refused a connection to Memcached at points:11211", `stores: {"points:11211": {command:`},
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			f.test(t)
		})
	}
}

func TestAProjectWithComposeAndAProcfileNeedsOnlyACurlLine(t *testing.T) {
	t.Parallel()
	shop := folder{files: map[string]string{
		"compose.yaml": `services:
  api:
    build: .
    ports: ["8080:3000"]
    environment: {DATABASE_URL: "postgres://shop:${PASSWORD}@db:5432/shop", REDIS_URL: "redis://cache", FIXED_PORT: 3000}
  db:
    image: postgres:9
    environment: {POSTGRES_USER: shop}
    volumes: [./schema.sql:/docker-entrypoint-initdb.d/1.sql, ./migrate:/docker-entrypoint-initdb.d/2.sh]
  cache: {image: redis}`,
		".env":       "PASSWORD=hunter2\n",
		"Procfile":   "web: node server.js\nworker: node server.js work\n",
		"schema.sql": dialledTable + "CREATE TABLE parcels (order_id bigint); GRANT ALL ON parcels TO shop;",
	}}
	shop.says = []string{"compose.yaml has postgres 9; the test uses the installed PostgreSQL", "Not run: migrate of db"}
	shop.saves = []string{"port: 3000", "compose: api", "compose: db", `"db:5432": postgres`, `"cache:6379": redis`, "[node, server.js, work]"}
	for name, c := range map[string]folder{
		"a worker that falls behind": {env: "LAGS=1", stage: "race", exit: verdict.ExitHeld},
		"points":                     {env: "MISTAKE=points", stage: "explore", exit: verdict.ExitViolated},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			f := shop
			f.env, f.stage, f.exit = c.env, c.stage, c.exit
			f.test(t)
		})
	}
}

func TestACheckThatLacksAStoreEndsOrAddsIt(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	if out, err := exec.Command("cp", "testdata/dialled/server.js", postgresClient, dir).CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	file := "version: 6\nstart: {command: [node, server.js], downloads: false}\nrequest: {path: /orders, body: a}\n" +
		"schema: {sql: '" + dialledTable + "'}\n"
	if err := os.WriteFile(filepath.Join(dir, "idemstorm.yaml"), []byte(file), 0o600); err != nil {
		t.Fatal(err)
	}
	env := []string{"MISTAKE=points", "POINTS_PORT=7001", "TMPDIR=" + newBelongings(t).temp}
	output, exit := runIn(t, dir, env, "target", "check")
	if exit != verdict.ExitInconclusive || !strings.Contains(output, "lacks a store") || strings.Contains(output, "effects:") {
		t.Errorf("without --write, the exit code is %d:\n%s", exit, output)
	}
	output, exit = runIn(t, dir, env, "target", "check", "--write")
	if exit != verdict.ExitHeld || !strings.Contains(output, `Wrote stores: {"points:7001": redis}`) {
		t.Errorf("with --write, the exit code is %d:\n%s", exit, output)
	}
}
