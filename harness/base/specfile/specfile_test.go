package specfile

import (
	"slices"
	"strings"
	"testing"
)

func TestATextWithAColonIsATextInEveryList(t *testing.T) {
	for list, want := range map[string][]string{
		"[bin/rails, db:migrate]":        {"bin/rails", "db:migrate"},
		"[db:migrate:up, -p, 8080:80]":   {"db:migrate:up", "-p", "8080:80"},
		"[http://a:1/b, 'a:b', \"c:d\"]": {"http://a:1/b", "a:b", "c:d"},
		"[--user=1000:1000, x]":          {"--user=1000:1000", "x"},
		"\n    - db:migrate":             {"db:migrate"},
	} {
		for _, text := range []string{"schema: {command: LIST}", "schema:\n  command: LIST"} {
			if strings.HasPrefix(list, "\n") && strings.Contains(text, "{") {
				continue
			}
			var into struct {
				Schema struct {
					Command []string `yaml:"command"`
				} `yaml:"schema"`
			}
			text = strings.Replace(text, "LIST", list, 1)
			if err := Decode("t.yaml", []byte(text), &into); err != nil || !slices.Equal(into.Schema.Command, want) {
				t.Errorf("%s: %q, %v", text, into.Schema.Command, err)
			}
		}
	}
}

// A mapping in a list stays one.
func TestAMappingInAListNeedsASpaceAfterTheColon(t *testing.T) {
	var into struct {
		Users []map[string]map[string]string `yaml:"users"`
	}
	if err := Decode("t.yaml", []byte("users: [{headers: {A: a:b}}, headers: {B: b}]"), &into); err != nil || len(into.Users) != 2 || into.Users[0]["headers"]["A"] != "a:b" {
		t.Errorf("%v, %v", into.Users, err)
	}
}
