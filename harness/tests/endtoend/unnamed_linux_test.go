//go:build live

package endtoend

import (
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/idemstorm/idemstorm/harness/facts/verdict"
)

const (
	ordersFile  = "version: 6\nstart: {command: [node, server.js], replicas: 1}\nrequest: {path: /orders, body: {item: book}}\n"
	ordersTable = "schema: {sql: 'CREATE TABLE orders (id bigserial PRIMARY KEY, idem_key text UNIQUE NOT NULL)'}\n"
	ordersReset = "schema: {command: [node, server.js, migrate]}\n"
)

// project is a folder with the service of testdata/unnamed, and what the command must do there. In each text, ADDR and
// =PORT stand for a server that the target file does not name, and SOCK_PATH for a Unix socket.
type project struct {
	file, dotenv, env, command string
	exit                       int
	says                       []string
}

func (p project) run(t *testing.T, addr, socket string) (dir string) {
	t.Helper()
	_, port, _ := net.SplitHostPort(addr)
	fill := strings.NewReplacer("ADDR", addr, "=PORT", "="+port, "SOCK_PATH", socket).Replace
	dir = t.TempDir()
	if out, err := exec.Command("cp", "testdata/unnamed/server.js", postgresClient, dir).CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	if !strings.Contains(p.file, "sealed:") {
		p.file = "sealed: false\n" + p.file
	}
	for name, text := range map[string]string{
		"idemstorm.yaml": ordersFile + p.file, ".env": p.dotenv, "line": "curl localhost/orders -H Idempotency-Key:1 -d a=1",
	} {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(fill(text)), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	env := append(strings.Fields(fill(p.env)), "TMPDIR="+newBelongings(t).temp)
	output, exit := runIn(t, dir, env, strings.Fields(p.command)...)
	output = strings.Join(strings.Fields(output), " ")
	if exit != p.exit || strings.Contains(output, "hunter2") {
		t.Errorf("want exit code %d and no password, got %d: %s", p.exit, exit, output)
	}
	if strings.Contains(output, "not the test's store") && strings.Contains(output, "allow:") {
		t.Errorf("allow is the advice for a store: %s", output)
	}
	for _, want := range p.says {
		if !strings.Contains(output, fill(want)) {
			t.Errorf("%q is not in: %s", fill(want), output)
		}
	}
	return dir
}

// ownStore stands for a store of the developer. reached closes it, and says whether anything has connected.
func ownStore(t *testing.T, network, addr string) (_ string, reached func() bool) {
	l, err := net.Listen(network, addr)
	if err != nil {
		t.Fatal(err)
	}
	var accepted atomic.Bool
	done := make(chan struct{})
	go func() {
		defer close(done)
		for conn, err := l.Accept(); err == nil; conn, err = l.Accept() {
			accepted.Store(true)
			_ = conn.Close()
		}
	}()
	return l.Addr().String(), func() bool {
		_ = l.Close()
		<-done
		return accepted.Load()
	}
}

func TestTheDevelopersStoresAreNotReached(t *testing.T) {
	t.Parallel()
	const database, usage = "=postgres://me:hunter2@ADDR/shop", verdict.ExitUsage
	for name, p := range map[string]project{
		"another variable": {ordersTable, "DB_URL" + database, "", "target check", 0, nil},
		"an override": {ordersTable, "DATABASE_URL" + database, "OVERRIDE=1", "run race", usage, []string{
			"refused a connection to PostgreSQL at ADDR (probably from DATABASE_URL in .env)", "not the test's store",
			"do not let .env or the code override it",
		}},
		"Redis in the shell": {ordersTable, "", "REDIS_URL=redis://:hunter2@ADDR", "explore", 0, []string{"connects to Redis at localhost"}},
		"a migration":        {ordersReset, "DIRECT_URL" + database, "OVERRIDE=1", "target check", usage, []string{"probably from DIRECT_URL in .env"}},
		"an address under stores": {ordersTable + "stores: {'ADDR': postgres}", "", "CHARGE=always BUILT_IN=PORT", "target check", usage, []string{
			"refused a connection to PostgreSQL at ADDR",
		}},
		"a socket": {ordersTable, "", "SOCKET=SOCK_PATH", "target check", usage, []string{"refused a connection to MySQL at SOCK_PATH"}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			addr, reached := ownStore(t, "tcp", "127.0.0.1:0")
			socket, reachedSocket := ownStore(t, "unix", filepath.Join(t.TempDir(), "mysqld.sock"))
			if p.run(t, addr, socket); reached() || reachedSocket() {
				t.Error("the developer's store was reached")
			}
		})
	}
}

func TestAStoreIsReachedIfTheFileAllowsItOrHasEvidenceAndNoSeal(t *testing.T) {
	t.Parallel()
	const redis, evidence = "REDIS_URL=redis://ADDR", "evidence: {executions: 'SELECT id, idem_key AS key FROM orders'}\n"
	for _, p := range []project{
		{ordersTable + "allow: [REDIS_URL]", "", redis, "target check", 0, nil},
		{ordersTable + evidence, "", redis, "target check", 0, []string{
			"warning: REDIS_URL in the environment names Redis at ADDR", "not checked: what the service sends to Redis at ADDR",
		}},
		{ordersTable + evidence + "sealed: true", "", redis, "target check", verdict.ExitInconclusive, []string{"lacks a store"}},
	} {
		addr, reached := ownStore(t, "tcp", "127.0.0.1:0")
		if p.run(t, addr, ""); reached() != (p.exit == 0) {
			t.Errorf("with %s, the store was reached: %v", p.file, p.exit != 0)
		}
	}
}

func TestWithoutTheFilterTheFirstLookStopsTheTest(t *testing.T) {
	t.Parallel()
	store := httptest.NewServer(nil) // keeps a connection open
	defer store.Close()
	project{ordersTable, "REDIS_URL=redis://ADDR", "OVERRIDE=1 IDEMSTORM_NO_SECCOMP=1", "test --unguarded", verdict.ExitUsage, []string{
		"The service connected to Redis at ADDR",
	}}.run(t, store.Listener.Addr().String(), "")
}

func TestAMigrationThatCreatesNoTableIsNamed(t *testing.T) {
	t.Parallel()
	project{ordersReset, "", "", "test", verdict.ExitInconclusive, []string{"created no table in the test's database"}}.run(t, "", "")
}

func TestAServiceWithoutTablesIsToldOfTheSchema(t *testing.T) {
	t.Parallel()
	project{"", "", "", "test", verdict.ExitInconclusive, []string{"its database lacks the tables", "--schema FILE"}}.run(t, "", "")
}

func TestNoLoadGoesToAnUnnamedProviderThatRepetitionsReach(t *testing.T) {
	t.Parallel()
	const asked, fewRequests = "A repeated request used ADDR", 100
	for name, p := range map[string]project{
		"kept alive": {ordersTable, "", "CHARGE=always BUILT_IN=PORT", "test", verdict.ExitInconclusive, []string{asked, "write calls: {PROVIDER_URL"}},
		"short":      {ordersTable, "", "CHARGE=always SHORT=1 BANK_URL=http://ADDR", "run race", verdict.ExitUsage, []string{asked, "calls: {BANK_URL", "allow: [BANK_URL]"}},
		"first only": {ordersTable, "", "CHARGE=once BANK_URL=http://ADDR", "target check", 0, []string{"ADDR (probably from BANK_URL"}},
		"allowed":    {ordersTable + "allow: ['ADDR']", "", "CHARGE=always BUILT_IN=PORT", "target check", 0, nil},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			var charges atomic.Int64
			bank := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
				charges.Add(1)
				_, _ = io.WriteString(w, "{}")
			}))
			defer bank.Close()
			if p.run(t, bank.Listener.Addr().String(), ""); charges.Load() == 0 || charges.Load() > fewRequests {
				t.Errorf("%d charges", charges.Load())
			}
		})
	}
}
