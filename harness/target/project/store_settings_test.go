package project

import (
	"fmt"
	"os"
	"testing"
	"testing/fstest"
)

func projectOfFiles(t *testing.T, files map[string]string) string {
	dir, tree := t.TempDir(), fstest.MapFS{".git/HEAD": {}}
	for name, text := range files {
		tree[name] = &fstest.MapFile{Data: []byte(text)}
	}
	if err := os.CopyFS(dir, tree); err != nil {
		t.Fatal(err)
	}
	return dir
}

func TestTheSettingsOfAStoreAreReadInEachForm(t *testing.T) {
	for fields, want := range map[string]string{
		`command: --a-b=X --switch --c 2`:                                     "a_b:X c:2 switch:",
		`command: [postgres, -c, "a=b c", -cD=1]`:                             "a:b c d:1",
		`command: "postgres -c a='b c'"`:                                      "a:b c",
		`command: [sh, -c, "cd / && exec serve --a=$$A"], environment: [A=1]`: "a:1",
		`environment: [MYSQL_EXTRA_FLAGS=--a=1]`:                              "a:1",
		`volumes: ["./conf:/etc/mysql/conf.d"], command: --b=3`:               "a:1 b:3",
		`volumes: ["./conf/own.conf:/x.conf"], command: serve /x.conf`:        "level:b c",
	} {
		dir := projectOfFiles(t, map[string]string{
			"compose.yaml":  "services: {db: {image: store, " + fields + "}}",
			"conf/own.cnf":  "[client]\nz=1\n[mysqld]\r\na = 1 # why\nb=2\n;c=3",
			"conf/own.conf": "level = 'b c'",
		})
		s, err := Read(dir, nil).Service("db")
		if got := fmt.Sprint(s.Settings()); err != nil || got != "map["+want+"]" {
			t.Errorf("%s: got %s, %v", fields, got, err)
		}
	}
}
