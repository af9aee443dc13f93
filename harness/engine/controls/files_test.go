//go:build live

package controls

import (
	"context"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/idemstorm/idemstorm/harness/engine/operation"
	"github.com/idemstorm/idemstorm/harness/judge/effect"
	"github.com/idemstorm/idemstorm/harness/target"
	"github.com/idemstorm/idemstorm/harness/testbed"
)

const (
	appendingTarget = `{sealed: false, start: {command: [python3, app.py]}, request: {path: /orders, body: "{}"}}`
	appendingApp    = `
import http.server, os
class Handler(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        for name in ["access"] + ["parcels"] * (self.path == "/orders"):
            with open(name, "a") as f: f.write(self.path)
        self.send_error(404)
http.server.HTTPServer(("127.0.0.1", int(os.environ["PORT"])), Handler).serve_forever()
`
)

func TestARepetitionRecordsFilesOnlyInAFolderOfItsOwn(t *testing.T) {
	ctx, folder := t.Context(), t.TempDir()
	check := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	for name, text := range map[string]string{"t.yaml": appendingTarget, "app.py": appendingApp, "access": "", "parcels": ""} {
		check(os.WriteFile(filepath.Join(folder, name), []byte(text), 0o600))
	}
	described, err := target.Load(filepath.Join(folder, "t.yaml"))
	check(err)
	options := testbed.Options{
		Target: described, Dir: t.TempDir(), Database: &testbed.Database{}, Accounts: &target.Accounts{}, Direct: true, Replicas: 1,
	}
	bed, err := testbed.Open(ctx, options)
	check(err)
	defer func() { check(bed.Close(context.Background())) }()
	ops := operation.New(bed)
	ops.Observe(ctx, time.Now(), bed.Attached().All()...)
	o := New(ops)
	repeat := func() (rows []string) {
		before := o.beforeControl(effect.Repetition)
		get(ctx, bed.URLs()[0]+"/orders")
		for _, c := range o.filesOfControl(ctx, effect.Repetition, before) {
			rows = append(rows, c.Table+" "+string(c.New))
		}
		return rows
	}
	want := []string{`file access {"appended":"/orders","log":true}`, `file parcels {"appended":"/orders"}`}
	if got := repeat(); !slices.Equal(got, want) {
		t.Errorf("changes are %q, want %q", got, want)
	}
	other, err := testbed.Prepare(ctx, options)
	check(err)
	check(other.Close(ctx))
	if got := repeat(); len(got) > 0 || !bed.SharesWorkDir() {
		t.Errorf("beside another testbed, changes are %q", got)
	}
}
