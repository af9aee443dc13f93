//go:build live

package testbed

import (
	"context"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/idemstorm/idemstorm/harness/store"
	"github.com/idemstorm/idemstorm/harness/target"
	"github.com/idemstorm/idemstorm/harness/testbed/userdata"
)

func TestAReloadTakesAStateThatWasSavedBesideABroker(t *testing.T) {
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	ctx, file := t.Context(), filepath.Join(t.TempDir(), "idemstorm.yaml")
	const text = "version: 6\nstart: {command: ['true']}\nrequest: {path: /pay}\nstores: {'localhost:9092': kafka}\n"
	must(os.WriteFile(file, []byte(text), 0o600))
	service, err := target.Load(file)
	must(err)
	b, err := Prepare(ctx, Options{Target: service, Dir: t.TempDir(), Lazy: true})
	must(err)
	defer func() { must(b.Close(ctx)) }()
	state, err := b.State(ctx)
	must(err)
	reloader, err := NewReloader(ctx, b)
	must(err)
	must(reloader.Reload(ctx, service, state))
	if len(reloader.brokers) != 1 || !reloader.Usable() {
		t.Errorf("%d brokers go back, usable = %v", len(reloader.brokers), reloader.Usable())
	}
}

func TestAStateCarriesFilesDatabasesAndObjectsToAnotherTestbed(t *testing.T) {
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	ctx, project, own := t.Context(), t.TempDir(), &fstest.MapFile{Data: []byte("mine\n")}
	must(os.CopyFS(project, fstest.MapFS{"changed": own, "gone": own, "inbox/a": own, "outbox/a": own, "idemstorm.yaml": {Data: []byte(`version: 6
start: {command: ['true', '{{data_dir}}']}
request: {path: /pay}
calls: {STRIPE_URL: {simulate: stripe}}
`)}}))
	service, err := target.Load(filepath.Join(project, "idemstorm.yaml"))
	must(err)
	prepare := func(state *userdata.State) *Testbed {
		b, err := Prepare(ctx, Options{Target: service, Dir: t.TempDir(), Lazy: true, recorded: state})
		must(err)
		t.Cleanup(func() { must(b.Close(context.Background())) })
		return b
	}
	run := func(b *Testbed, script string) {
		t.Helper()
		const sql = `sql() { python3 -c 'import sqlite3, sys; print(*sqlite3.connect("db/shop.db", isolation_level=None).execute(sys.argv[1]))' "$1"; }; `
		b.Target.Commands = map[string][]string{"script": {"sh", "-exc", sql + script, "sh", "{{data_dir}}"}}
		must(b.Run(ctx, "script", nil))
	}
	customers := func(b *Testbed, method string) string {
		w := httptest.NewRecorder()
		stripe := store.As[store.Simulator](b.attached.FindService("STRIPE_URL")).Handler()
		stripe.ServeHTTP(w, httptest.NewRequest(method, "/v1/customers", nil))
		return w.Body.String()
	}

	first := prepare(nil)
	saver := NewSaver(first)
	defer saver.Close(ctx)
	run(first, `echo a >early; echo one >same-size; mkdir db; sql 'CREATE TABLE orders (n)'`)
	early, err := saver.Save(ctx)
	must(err)
	run(first, `rm -r early gone inbox outbox; mkdir outbox empty; echo two >same-size; echo more >>changed; touch lock
		echo kept >"$1/file"; sql 'INSERT INTO orders VALUES (7)'`)
	customers(first, "POST")
	state, err := saver.Save(ctx)
	must(err)
	run(first, `touch late; sql 'DELETE FROM orders'`)

	second := prepare(state)
	run(second, `test "$(echo * outbox/*)" = "changed db empty idemstorm.yaml lock outbox same-size outbox/*"
		test "$(cat changed same-size "$1/file" | xargs)" = "mine more two kept"
		test "$(sql 'SELECT n FROM orders')" = "(7,)"`)
	if got := customers(second, "GET"); !strings.Contains(got, "cus_") || got != customers(first, "GET") {
		t.Errorf("the customers are %s", got)
	}

	running := prepare(early)
	reloader, err := NewReloader(ctx, running)
	must(err)
	run(running, `touch left-over; sql 'INSERT INTO orders VALUES (1)'`)
	must(reloader.Reload(ctx, service, state))
	run(running, `for name in left-over early gone outbox/a inbox/a; do test ! -e $name; done
		test "$(cat changed same-size "$1/file" | xargs)" = "mine more two kept"
		test "$(sql 'SELECT n FROM orders')" = "(7,)"`)
	if got := customers(running, "GET"); got != customers(first, "GET") {
		t.Errorf("after a load, the customers are %s", got)
	}
	must(reloader.Reload(ctx, service, early))
	run(running, `test ! -e lock; test "$(cat changed same-size early gone inbox/a | xargs)" = "mine one a mine mine"
		test -z "$(sql 'SELECT n FROM orders')"`)
	if got := customers(running, "GET"); strings.Contains(got, "cus_") {
		t.Errorf("the earlier state has the customers %s", got)
	}

	service.Allow = []string{"./inbox", "./outbox"}
	prepare(state)
	for _, name := range []string{"inbox/a", "outbox/a"} { // these folders are real now
		_, err := os.Stat(filepath.Join(project, name))
		must(err)
	}
	text, _ := os.ReadFile(filepath.Join(project, "changed"))
	if entries, _ := os.ReadDir(project); len(entries) != 5 || string(text) != "mine\n" {
		t.Errorf("the real folder has %v, and its file has %q", entries, text)
	}
}
