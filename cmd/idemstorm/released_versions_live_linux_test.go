//go:build live

package main

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/idemstorm/idemstorm/harness/facts/verdict"
	"github.com/idemstorm/idemstorm/harness/target"
)

// The service deletes a file of the user before it starts.
const racingShop = `start:
  command: [sh, -c, "rm upload.txt; exec node server.js"]
  env: {CLAIM: check}
schema: {file: schema.sql}
request: {path: /orders, body: {item: book, quantity: 1}}
`

func TestAFileOfEachVersionIsSealedAndCatchesARace(t *testing.T) {
	t.Parallel()
	for version := range target.Version + 1 {
		t.Run(fmt.Sprint(version), func(t *testing.T) {
			t.Parallel()
			dir, file := t.TempDir(), racingShop
			if version > 0 {
				file = fmt.Sprintf("version: %d\n%s", version, file)
			}
			schema, err := os.ReadFile(filepath.Join(released, "d562e7f3", "schema.sql"))
			err = errors.Join(err, os.CopyFS(dir, os.DirFS("testdata/node")))
			for name, text := range map[string]string{"idemstorm.yaml": file, "schema.sql": string(schema), "upload.txt": "mine"} {
				err = errors.Join(err, os.WriteFile(filepath.Join(dir, name), []byte(text), 0o644))
			}
			if err != nil {
				t.Fatal(err)
			}
			out, exit := runIn(t, dir, nil, "test", "--out", "out")
			page, _ := os.ReadFile(filepath.Join(dir, "out", "report.html")) // then it lacks the line
			if exit != verdict.ExitViolated || !strings.Contains(out, "saved 2 times in orders") || !strings.Contains(string(page), "Network: sealed") {
				t.Errorf("exit code %d: %s", exit, out)
			}
			if kept, _ := os.ReadFile(filepath.Join(dir, "idemstorm.yaml")); !strings.HasPrefix(string(kept), file) {
				t.Errorf("the file has become:\n%s", kept)
			}
			if _, err := os.Stat(filepath.Join(dir, "upload.txt")); err != nil {
				t.Error(err)
			}
		})
	}
}
