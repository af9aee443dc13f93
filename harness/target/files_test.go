package target

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/idemstorm/idemstorm/harness/sandbox/seal"
)

func withStart(start string) (Target, error) {
	return Parse("a.yaml", []byte("version: 6\nrequest: {path: /}\nstart: "+start))
}

func TestEachProcessGetsItsOwnFilesAndTheVariablesOfTheService(t *testing.T) {
	file, err := withStart(`{command: [x, "{{files}}/conf/a.yml"], env: {DB: "{{database_name}}"}, files: {conf/a.yml: "{{replica}} {{redis_addr}}"}}`)
	if err != nil || !file.UsesRedis() {
		t.Fatal(err, file.UsesRedis())
	}
	a := Addresses{Database: "postgres://u@127.0.0.1:1/shop", Redis: "127.0.0.1:2", FilesDir: t.TempDir()}
	var paths []string
	for n, port := range []string{"7001", "7002"} {
		spec, err := file.Replica(n+1, a, t.TempDir()).processSpec(seal.Process{}, port)
		if err != nil {
			t.Fatal(err)
		}
		paths = append(paths, spec.Args[0])
	}
	for n, want := range []string{"1 127.0.0.1:2", "2 127.0.0.1:2"} {
		if got, err := os.ReadFile(paths[n]); string(got) != want || !strings.HasPrefix(paths[n], a.FilesDir+string(filepath.Separator)) {
			t.Errorf("%s: %q, %v", paths[n], got, err)
		}
	}
	got, err := file.runCommand(t.Context(), a, []string{"sh", "-c", `echo $DB $(cat "$0")`, "{{files}}/conf/a.yml"}, nil)
	if string(got) != "shop 0 127.0.0.1:2\n" {
		t.Errorf("a migration gets %q, %v", got, err)
	}
}

func TestFilesCannotLeaveTheirFolder(t *testing.T) {
	for start, want := range map[string]string{
		`{command: [x, "{{files}}"], files: {../a: b}}`:     "is no file inside",
		`{command: [x, "{{files}}"], files: {/a: b}}`:       "is no file inside",
		`{command: [x, "{{files}}"], files: {a: "{{no}}"}}`: "start.files.a: ",
		`{command: [x, "{{files}}"]}`:                       "start.files: missing",
		`{command: [x], files: {a: b}}`:                     "write {{files}}/a",
	} {
		if _, err := withStart(start); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v", start, err)
		}
	}
}
