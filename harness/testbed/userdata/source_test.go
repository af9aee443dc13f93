package userdata

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/idemstorm/idemstorm/harness/target"
)

// The sources are only listed: nothing connects to these addresses.
func TestSourcesFollowTheSettingsOfTheProject(t *testing.T) {
	const compose = `services:
  db: {image: postgres, ports: ["15432:5432"], environment: {POSTGRES_USER: me, POSTGRES_PASSWORD: hunter2, POSTGRES_DB: shop}}
  hidden: {image: postgres}`
	for _, c := range []struct{ data, dotenv, want string }{
		{"[]", "DATABASE_URL=postgres://localhost/shop", ""},
		{"dev", "", "postgres //me:hunter2@localhost:15432/shop"},
		{"dev", "DATABASE_URL=postgres://ann@db/own", "postgres postgres://ann@localhost:15432/own"},
		{"dev", "A_TEST_URL=postgres://localhost/a\nDB_HOST=localhost\nDB_PORT=5432\nDB_NAME=b", "postgres //localhost:5432/b"},
		{"dev", "DATABASE_URL=postgres://localhost/a?host=far.example", "postgres postgres://localhost:5432/a"},
		{"dev", "DATABASE_URL=postgres://me:hunter2@far.example/a", "left out"},
		{"dev", "DATABASE_URL=postgres://hidden/a", "left out"},
		{"[dev, dump]", "A=redis://localhost:1\nB=redis://localhost:2", "postgres <nil>, redis redis://localhost:1/, redis redis://localhost:2/"},
		{"'jdbc:mysql://far.example/a'", "", "mysql jdbc:mysql://far.example:3306/a"},
		{"dev", "DS_URL=jdbc:postgresql://localhost/a\nDS_USERNAME=ann\nDS_PASSWORD=b", "postgres jdbc:postgresql://ann:b@localhost:5432/a"},
		{"[dev, 'postgres://me@localhost:15432/own']", "", "postgres postgres://me:hunter2@localhost:15432/own"},
		{"[dev, 'postgres://me@far.example:15432/own']", "", "postgres postgres://me@far.example:15432/own"},
		{"[dump, dump]", "", "dump is the second source for PostgreSQL"},
		{"'amqp://me:hunter2@far.example'", "", "amqp://… is no URL of a store that can be copied"},
		{"compose.yaml", "", "compose.yaml is no dump that Idemstorm reads"},
		{"prod", "", "prod is no file"},
	} {
		got := sourcesIn(t, fstest.MapFS{
			".env": {Data: []byte(c.dotenv)}, ".env.production": {Data: []byte("MAIN=postgres://localhost/real")},
			"compose.yaml": {Data: []byte(compose)}, "dump": {Data: []byte("PGDMP")},
			"idemstorm.yaml": {Data: []byte("version: 6\nstart: {command: [server]}\nrequest: {path: /}\n" +
				"stores: {'db:5432': postgres, 'cache:6379': redis}\ndata: " + c.data)},
		})
		if got != c.want {
			t.Errorf("%s with %q: %q, want %q", c.data, c.dotenv, got, c.want)
		}
	}
}

func TestTheCommandAndTheDevelopersOwnFileComeBeforeAContainer(t *testing.T) {
	const compose = `services:
  db: {image: postgres}
  api: {build: ., environment: {DATABASE_URL: "postgres://db/inside"}}`
	for command, want := range map[string]string{
		"[server]":                     "postgres //localhost:5432/own",
		"[env, DB_NAME=other, server]": "postgres //localhost:5432/other",
		"[env, 'DATABASE_URL=postgres://localhost/given', server]": "postgres postgres://localhost:5432/given",
	} {
		got := sourcesIn(t, fstest.MapFS{
			".env": {Data: []byte("DB_HOST=localhost\nDB_PORT=5432\nDB_NAME=own")}, "compose.yaml": {Data: []byte(compose)},
			"idemstorm.yaml": {Data: []byte("version: 6\nstart: {command: " + command + "}\nrequest: {path: /}\nstores: {'db:5432': postgres}\ndata: dev")},
		})
		if got != want {
			t.Errorf("%s: %q, want %q", command, got, want)
		}
	}
}

func TestAStoreThatOnlyTheComposeFileHasMayBeUnused(t *testing.T) {
	for dotenv, isNamed := range map[string]bool{"": false, "DATABASE_URL=postgres://spare/a": true} {
		_, leftOut, err := NewCopies().Sources(t.Context(), targetIn(t, fstest.MapFS{
			".env": {Data: []byte(dotenv)}, "compose.yaml": {Data: []byte("services: {spare: {image: postgres}}")},
			"idemstorm.yaml": {Data: []byte("version: 6\nstart: {command: [server]}\nrequest: {path: /}\nstores: {'spare:5432': postgres}\ndata: dev")},
		}))
		if err != nil || len(leftOut) != 1 || leftOut[0].IsNamed != isNamed {
			t.Errorf("with %q: %+v, %v", dotenv, leftOut, err)
		}
	}
}

func TestAnAddressWithoutASchemeNamesItsDatabase(t *testing.T) {
	sources, _, err := NewCopies().Sources(t.Context(), targetIn(t, fstest.MapFS{
		".env":           {Data: []byte("STORAGE_URL=localhost:5432/shop\nSTORAGE_USER=ann")},
		"idemstorm.yaml": {Data: []byte("version: 6\nstart: {command: [server]}\nrequest: {path: /}\nstores: {'localhost:5432': postgres}\ndata: dev")},
	}))
	if err != nil || len(sources) != 1 || sources[0].Database != "shop" || sources[0].SeemsUnused(errNoAnswer) {
		t.Errorf("%+v, %v", sources, err)
	}
}

func TestAStoreOfTheComposeFileThatDoesNotRunSeemsUnused(t *testing.T) {
	sources, _, err := NewCopies().Sources(t.Context(), targetIn(t, fstest.MapFS{
		"compose.yaml":   {Data: []byte("services: {db: {image: postgres, ports: ['5432:5432']}}")},
		"idemstorm.yaml": {Data: []byte("version: 6\nstart: {command: [server]}\nrequest: {path: /}\nstores: {'db:5432': postgres}\ndata: dev")},
	}))
	if err != nil || len(sources) != 1 || !sources[0].SeemsUnused(errNoAnswer) || sources[0].SeemsUnused(os.ErrPermission) {
		t.Errorf("%+v, %v", sources, err)
	}
}

func targetIn(t *testing.T, files fstest.MapFS) target.Target {
	t.Helper()
	for _, variable := range os.Environ() { // the shell may name stores too
		if name, value, _ := strings.Cut(variable, "="); strings.Contains(value, "://") || strings.Contains(name, "HOST") {
			t.Setenv(name, "")
		}
	}
	dir := t.TempDir()
	copyErr := os.CopyFS(dir, files)
	loaded, err := target.Load(filepath.Join(dir, "idemstorm.yaml"))
	if err = errors.Join(copyErr, err); err != nil {
		t.Fatal(err)
	}
	return loaded
}

func sourcesIn(t *testing.T, files fstest.MapFS) string {
	t.Helper()
	list, leftOut, err := NewCopies().Sources(t.Context(), targetIn(t, files))
	if strings.Contains(fmt.Sprint(leftOut, err), "hunter2") {
		t.Errorf("a password is in %v, %v", leftOut, err)
	}
	if err != nil {
		return strings.Split(err.Error(), ";")[0]
	}
	found := slices.Repeat([]string{"left out"}, len(leftOut))
	for _, s := range list {
		found = append(found, fmt.Sprint(s.Driver.Name, " ", s.origin.URL))
	}
	return strings.Join(found, ", ")
}
