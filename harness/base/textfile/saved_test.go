package textfile_test

import (
	"encoding/binary"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"unicode/utf16"

	"github.com/idemstorm/idemstorm/harness/base/openapi"
	"github.com/idemstorm/idemstorm/harness/target"
	"github.com/idemstorm/idemstorm/harness/target/sqlschema"
	"github.com/idemstorm/idemstorm/scenarios"
)

const service = "url: http://127.0.0.1:1\nevidence: {http: {path: /orders, key: key}}\n"

// kinds are the kinds of files, each with a clean sample and its reader.
var kinds = map[string]struct {
	text string
	read func(path string) (any, error)
}{
	"target": {
		service + "request:\n  # a comment\n  body: |\n    café\n    2\n  path: /orders\n",
		func(path string) (any, error) { return target.Load(path) },
	},
	"scenario": {
		"name: mine\nsummary: >\n  A café\n  race.\ninvariants: [at-most-once]\nworkload:\n  phases:\n" +
			"    - {name: race, shape: race, keys: 3, duplicates: 2, deadline: 1s}\n",
		func(path string) (any, error) { return scenarios.Load(path) },
	},
	"openapi": {
		"openapi: 3.0.0\ninfo:\n  title: café\npaths:\n  /orders:\n    post: {}\n",
		func(path string) (any, error) { return openapi.ReadFile(path, "") },
	},
	"env": {"# a comment\nSAVED_ITEM=café\n", func(path string) (any, error) {
		return target.Parse(path, []byte(service+"env_file: saved\nrequest: {path: /${SAVED_ITEM}}"))
	}},
	"body": {`{"item": "café"}`, func(path string) (any, error) {
		t, err := target.Parse(path, []byte(service+"request: {path: /, body: {file: saved}}"))
		if len(t.Warnings()) > 0 {
			err = fmt.Errorf("warning: %s", t.Warnings())
		}
		return t, err
	}},
	"schema": {"-- +goose Up\nCREATE TABLE café (\n  a int);\n-- +goose Down\nDROP TABLE café;\n", func(path string) (any, error) {
		scripts, err := sqlschema.Read(path)
		if err != nil {
			return nil, err
		}
		return strings.TrimRight(scripts[0].SQL, "\n"), nil
	}},
}

func encoded(order binary.ByteOrder, units any) string {
	data, _ := binary.Append(nil, order, units)
	return string(data)
}

func TestASavedFileGivesTheCleanResultOrNamesTheCause(t *testing.T) {
	path := filepath.Join(t.TempDir(), "saved")
	for name, kind := range kinds {
		read := func(text string) (string, error) {
			if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
				t.Fatal(err)
			}
			value, err := kind.read(path)
			shown, _ := json.Marshal(value)
			return string(shown), err
		}
		clean, err := read(kind.text)
		if err != nil || !strings.Contains(clean, "café") {
			t.Fatalf("%s: %s, %v", name, clean, err)
		}
		windows := strings.ReplaceAll(kind.text, "\n", "\r\n")
		for way, text := range map[string]string{
			"CRLF":              windows,
			"CR":                strings.ReplaceAll(kind.text, "\n", "\r"),
			"mixed endings":     strings.Replace(kind.text, "\n", "\r\n", 1),
			"no last line feed": strings.TrimSuffix(kind.text, "\n"),
			"BOM":               "\uFEFF" + windows,
			"UTF-16LE":          encoded(binary.LittleEndian, utf16.Encode([]rune("\uFEFF"+windows))),
			"UTF-16BE":          encoded(binary.BigEndian, utf16.Encode([]rune("\uFEFF"+windows))),
		} {
			if got, err := read(text); err != nil || got != clean {
				t.Errorf("%s with %s: %v\n%s\nwant %s", name, way, err, got, clean)
			}
		}
		for _, c := range []struct{ way, kinds, text, cause string }{
			// A dump may declare its encoding, so the database judges it. A body may be binary.
			{"Windows-1252", "target scenario openapi env body", strings.ReplaceAll(windows, "é", "\xe9"), "not UTF-8"},
			{"UTF-16 without BOM", "target scenario openapi env schema", encoded(binary.LittleEndian, utf16.Encode([]rune(windows))), "save it as UTF-8"},
			{"UTF-32", "target scenario openapi env schema", encoded(binary.LittleEndian, []rune("\uFEFF"+windows)), "save it as UTF-8"},
			{"tabs", "target scenario openapi", regexp.MustCompile(`(?m)^ +`).ReplaceAllString(kind.text, "\t"), "tab"},
		} {
			if _, err := read(c.text); strings.Contains(c.kinds, name) && !strings.Contains(fmt.Sprint(err), c.cause) {
				t.Errorf("%s with %s: %v, want %s", name, c.way, err, c.cause)
			}
		}
	}
}
