package sleeps

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/idemstorm/idemstorm/harness/base/process"
)

func written(t *testing.T) *Preloads {
	p, err := Write()
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = p.Close() })
	return p
}

func projectWith(t *testing.T, files map[string]string) string {
	dir := t.TempDir()
	for name, text := range files {
		path := filepath.Join(dir, name)
		if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	return dir
}

func TestOnlyASleepThatRunsOnceAndAloneIsPlain(t *testing.T) {
	for name, c := range map[string]struct{ log, plain string }{
		"two in a row":              {"+a -a +b -b", "ab"},
		"a time-out around it":      {"+t +a -a", "a"},
		"a time-out that has ended": {"+t +a -t -a", ""},
		"a loop in the request":     {"+p -p +p -p", ""},
		"a polling worker beside":   {"+a -p +p -a", "a"},
		"a worker that has begun":   {"+p -p +p", ""},
	} {
		var log Log
		for word := range strings.FieldsSeq(c.log) {
			log = append(log, Event{Ends: word[0] == '-', Site: word[1:]})
		}
		got := ""
		for _, e := range log.Plain() {
			got += e.Site
		}
		if got != c.plain {
			t.Errorf("%s: got %q, want %q", name, got, c.plain)
		}
	}
}

func TestAPreloadDisplacesNoOptionOfTheUser(t *testing.T) {
	t.Setenv("NODE_OPTIONS", "")
	p := written(t)
	ours := "--require=" + p.path(nodeFile)
	for name, c := range map[string]struct {
		files     map[string]string
		env, want string
	}{
		"none":           {want: ours},
		"a variable":     {env: "NODE_OPTIONS=-r ./trace.js", want: ours + " -r ./trace.js"},
		"an env file":    {files: map[string]string{".env": "NODE_OPTIONS=--import=tsx"}},
		"a named file":   {files: map[string]string{"package.json": `{"scripts": {"start": "node --env-file=conf/dev a.js"}}`, "conf/dev": "NODE_OPTIONS=-r x"}},
		"no permissions": {files: map[string]string{"package.json": `{"scripts": {"start": "npm run a", "a": "node --permission a.js"}}`}},
		"an assignment":  {want: ours, files: map[string]string{"package.json": `{"scripts": {"start": "NODE_OPTIONS=-r=x node a.js"}}`}},
		"another script": {want: ours, files: map[string]string{
			"package.json": `{"scripts": {"start": "node a.js", "test": "NODE_OPTIONS=-r=x node --env-file=.env.test --permission t.js"}}`,
			".env.test":    "NODE_OPTIONS=--import=tsx",
		}},
	} {
		added := p.Variables(process.Spec{Path: "npm", Args: []string{"start"}, Dir: projectWith(t, c.files), Env: []string{c.env}})
		if got := lastValue(added, "NODE_OPTIONS"); got != c.want {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}
