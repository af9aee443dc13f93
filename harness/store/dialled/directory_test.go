package dialled_test

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/idemstorm/idemstorm/harness/base/install"
	"github.com/idemstorm/idemstorm/harness/store"
	"github.com/idemstorm/idemstorm/harness/store/dialled"
	"github.com/idemstorm/idemstorm/harness/store/drivers"
	"github.com/idemstorm/idemstorm/harness/target"
	"github.com/idemstorm/idemstorm/harness/target/project"
)

func directory(t *testing.T, dotenv, compose string) *dialled.Directory {
	t.Helper()
	return directoryWith(t, drivers.All, dotenv, compose)
}

// withServers returns the drivers, each with a change to how its server is found.
func withServers(change func(*install.Server)) []store.Driver {
	all := slices.Clone(drivers.All)
	for i, d := range all {
		if d.Server != nil {
			server := d.Server("")
			change(&server)
			all[i].Server = func(string) install.Server { return server }
		}
	}
	return all
}

func directoryWith(t *testing.T, all []store.Driver, dotenv, compose string) *dialled.Directory {
	t.Helper()
	dir := t.TempDir()
	for name, text := range map[string]string{".env": dotenv, "compose.yaml": compose} {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	return dialled.NewDirectory(project.Read(dir, nil), all)
}

func TestTheStrongestEvidenceSaysWhatIsAtAnAddress(t *testing.T) {
	d := directory(t, `CACHE=rediss://:secret@cache.example:5432
API=http://localhost:9092
DB_HOST=db.example
DB_PORT=25060
DB_NAME=shop
MAIL_HOST=localhost
MAIL_PORT=2500
CLUSTER=mongodb+srv://cluster0.abc.example/shop
`, "services: {db: {image: 'postgres:16', ports: ['15432:5432']}, mq: {image: 'rabbitmq:3-management'}}")
	for _, c := range []struct{ addr, first, want string }{
		{"cache.example:5432", "\x16\x03\x01", "redis"},
		{"127.0.0.1:9092", "", ""},
		{"127.0.0.1:15432", "", "postgres"},
		{"mq:15672", "GET /api", ""},
		{"db.cluster0.abc.example:27017", "", "mongodb"},
		{"anything:3306", "", "mysql"},
		{"smtp.example:465", "", "mail"},
		{"/run/postgresql/.s.PGSQL.5432", "", "postgres"},
		{"/run/user/1000/agent.sock", "*1\r\n$4\r\nPING\r\n", ""},
		{"db.example:25060", "", "mysql"},
		{"db.example:25060", "\x00\x00\x00\x08\x04\xd2\x16\x2f", "postgres"},
		{"127.0.0.1:2500", "", "mail"},
		{"a:1", "\x00\x00\x00\x10\x00\x03\x00\x00user\x00a\x00\x00", "postgres"},
		{"a:1", "\x00\x00\x00\x13\x00\x03\x00\x00\x00\x00\x00\x01", "kafka"},
		{"a:1", "*1\r\n$4\r\nPING\r\n", "redis"},
		{"a:1", "AMQP\x00\x00\x09\x01", "rabbitmq"},
		{"a:1", "\x30\x01\x00\x00\x01\x00\x00\x00\x00\x00\x00\x00\xd4\x07\x00\x00", "mongodb"},
		{"a:1", "GET / HTTP/1.1\r\n", ""},
		{"a:1", "\x16\x03\x01\x02\x00\x01\x00\x01\xfc", ""},
		{"a:1", "\x16\x03\x01\x00\x0f\x01\x00\x00\x0b\x0apostgresql", "postgres"},
		{"a:1", "", ""},
	} {
		first := func(n int) []byte { return []byte(c.first[:min(n, len(c.first))]) }
		if got := d.Identify(c.addr, first); got.Driver != c.want || c.want == "" && got.Title != "" {
			t.Errorf("%s with %q is %+v, want %q", c.addr, c.first, got, c.want)
		}
	}
	if got := d.Identify("cache:11211", nil); got != (dialled.Kind{Title: "Memcached"}) {
		t.Errorf("a store without a driver is %+v", got)
	}
}

func TestAMissingServerThatAVariableNamesGetsItsLine(t *testing.T) {
	t.Setenv("PATH", t.TempDir())
	d := directory(t, "MONGO_URL=mongodb://localhost/shop", "")
	if s := d.Survey(t.Context(), target.Stated{}, func([]string) string { return "" }); len(s.Stores) != 1 {
		t.Errorf("%+v", s)
	}
}

func TestAListedStoreNeedNotBeInstalled(t *testing.T) {
	t.Setenv("PATH", t.TempDir())
	missing := withServers(func(s *install.Server) { s.Cache = t.TempDir() })
	s := directoryWith(t, missing, "", "services: {documents: {image: mongo}}").Survey(t.Context(), target.Stated{}, func([]string) string { return "" })
	if len(s.Stores) > 0 || !strings.Contains(strings.Join(s.Lines, ""), "matters only if the service connects to it") {
		t.Errorf("%+v", s)
	}
}

// RabbitMQ's script starts the broker whatever its arguments are.
func TestOnlyAServerThatTellsItsVersionIsRunToAskForIt(t *testing.T) {
	for image, asked := range map[string]bool{"rabbitmq": false, "redis": true} {
		program := filepath.Join(t.TempDir(), "server")
		if err := os.WriteFile(program, []byte("#!/bin/sh\n: >\"$0.ran\"\n"), 0o755); err != nil {
			t.Fatal(err)
		}
		installed := withServers(func(s *install.Server) { s.Locate = func() string { return program } })
		d := directoryWith(t, installed, "", "services: {store: {image: "+image+"}}")
		s := d.Survey(t.Context(), target.Stated{}, func([]string) string { return "" })
		if _, err := os.Stat(program + ".ran"); (err == nil) != asked || len(s.Lines) == 0 {
			t.Errorf("%s: %v, after %q", image, err, s.Lines)
		}
	}
}
