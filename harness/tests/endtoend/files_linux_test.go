//go:build live

package endtoend

import (
	"bytes"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
)

// developer is a user who is not root, with a home folder and a project whose service writes to both.
type developer struct {
	*belongings
	top, dir string
	user     *syscall.Credential // nil if the tests do not run as root
}

const ownFiles = `mkdir -p home shop/api/uploads shop/api/signs shop/data bin; cp "$1" shop/api/app.py; cp "$2" bin/idemstorm
echo mine > home/notes.txt; cd shop/api; echo KEY=mine > .env; echo mine | tee uploads/2.txt old.txt parcels.txt > backup.sql
python3 -c 'import sqlite3; sqlite3.connect("dev.db").executescript("CREATE TABLE orders (id integer PRIMARY KEY, key text); INSERT INTO orders VALUES (1, 0)")'
cp dev.db ../data/dev.db
cat > Procfile <<'END'
web: python3 app.py
release: echo KEY= > .env; echo migrated
worker: echo > backup.sql
console: sh
backup: echo > backup.sql
END`

func newDeveloper(t *testing.T) developer {
	t.Helper()
	d := developer{belongings: newBelongings(t), top: newBelongings(t).temp}
	d.dir = filepath.Join(d.top, "shop", "api")
	app, _ := filepath.Abs("testdata/files/app.py")
	script := ownFiles
	if os.Geteuid() == 0 {
		d.user, script = &syscall.Credential{Uid: 65534, Gid: 65534}, script+"\nchown -R 65534:65534 ../.. "+d.temp
	}
	setUp := exec.Command("sh", "-ec", script, "sh", app, program(t))
	setUp.Dir = d.top
	if out, err := setUp.CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	return d
}

// test prepares idemstorm test. The first call needs a curl line.
func (d developer) test(t *testing.T, env string, args ...string) (*exec.Cmd, *bytes.Buffer) {
	cmd := exec.CommandContext(t.Context(), filepath.Join(d.top, "bin", "idemstorm"), append([]string{"test"}, args...)...)
	var out bytes.Buffer
	cmd.Dir, cmd.Stdout, cmd.Stderr, cmd.SysProcAttr = d.dir, &out, &out, &syscall.SysProcAttr{Credential: d.user}
	cmd.Env = append(strings.Fields(env), "HOME="+filepath.Join(d.top, "home"), "TMPDIR="+d.temp, "PATH="+d.mark+":/usr/bin:/bin")
	return cmd, &out
}

func (d developer) expect(t *testing.T, env string, args []string, exit int, texts ...string) {
	t.Helper()
	cmd, out := d.test(t, env, args...)
	_ = cmd.Run() // the exit code tells
	for _, text := range texts {
		if cmd.ProcessState.ExitCode() != exit || !strings.Contains(strings.Join(strings.Fields(out.String()), " "), text) {
			t.Fatalf("%s %v: exit code %d, want %d and %q:\n%s", env, args, cmd.ProcessState.ExitCode(), exit, text, out)
		}
	}
}

// files describes all files but the target file, the results, and those that the test lets through.
func (d developer) files(t *testing.T) map[string]string {
	t.Helper()
	all := map[string]string{}
	err := filepath.WalkDir(d.top, func(path string, e fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case e.Name() == "runs", e.Name() == "signs", e.Name() == "bin", e.Name() == ".cache":
			return fs.SkipDir
		case e.Name() == "idemstorm.yaml":
			return nil
		case e.IsDir():
			all[path] = "folder"
			return nil
		}
		content, err := os.ReadFile(path)
		info, _ := e.Info()
		all[path] = fmt.Sprint(info.Mode(), info.ModTime(), string(content))
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	return all
}

func firstLine(more ...string) []string {
	return append(more, "--curl", "curl localhost:3000/orders -H Idempotency-Key:1 --json {}", "--downloads=false", "--", "python3", "app.py")
}

func TestASealedTestChangesNoFileOfTheUser(t *testing.T) {
	t.Parallel()
	d := newDeveloper(t)
	before := d.files(t)
	unchanged := func(after string) {
		t.Helper()
		d.awaitNothingLeft(t)
		if diff := cmp.Diff(before, d.files(t)); diff != "" {
			t.Fatalf("after %s (-before +after):\n%s", after, diff)
		}
	}
	const beside = "DB=../data/dev.db"
	d.expect(t, beside, firstLine("--only", "race", "--allow", "./signs"), 0,
		"Files: protected", "(release in Procfile)", "the companion worker ends by itself",
		"console in Procfile, which is not run", "backup in Procfile, which is not run", "Checked: orders.")
	unchanged("a pass")
	brief := []string{"--only", "answers", "--time", "1h"}
	d.expect(t, beside+" BROKEN=1", brief, 1, "orders")
	unchanged("a failure")
	d.expect(t, beside+" REPEATS=1", brief, 5, "file parcels.txt")
	unchanged("a question")

	served := filepath.Join(d.dir, "signs", "served")
	for _, signal := range []syscall.Signal{syscall.SIGINT, syscall.SIGTERM, syscall.SIGHUP, syscall.SIGKILL} {
		_ = os.Remove(served) // an earlier test has made it
		cmd, out := d.test(t, beside)
		if err := cmd.Start(); err != nil {
			t.Fatal(err)
		}
		awaitEvery(t, 20*time.Millisecond, "the first request", 2*time.Minute, func() bool { _, err := os.Stat(served); return err == nil })
		if err := cmd.Process.Signal(signal); err != nil || cmd.Wait() == nil {
			t.Errorf("%v: %v: the test has passed:\n%s", signal, err, out)
		}
		unchanged(signal.String())
	}
}

func TestABuildInTheStartCommandIsPaidOnce(t *testing.T) {
	t.Parallel()
	d := newDeveloper(t)
	file := "version: 6\nstart: {command: [python3, app.py]}\nstores: {./dev.db: sqlite}\nallow: [./signs]\nrequest: {path: /orders}\n"
	if err := os.WriteFile(filepath.Join(d.dir, "idemstorm.yaml"), []byte(file), 0o644); err != nil {
		t.Fatal(err)
	}
	d.expect(t, "DB=dev.db BROKEN=1", []string{"--only", "race,storm", "--all"}, 1, "orders")
	if builds, _ := os.ReadFile(filepath.Join(d.dir, "signs", "builds")); string(builds) != "build\n" {
		t.Errorf("the builds are %q", builds)
	}
}

func TestWithoutAViewNoFoundCommandRunsAndNoDatabaseChanges(t *testing.T) {
	t.Parallel()
	d := newDeveloper(t)
	before := d.files(t)
	const unsealed = "IDEMSTORM_NO_SECCOMP=1 DB=dev.db WAIT=0 NOTES=notes.txt"
	d.expect(t, unsealed, firstLine("--only", "race", "--unguarded"), 2,
		"release in Procfile is not run", "worker in Procfile is not run", "The service tried to write to dev.db")
	after := d.files(t)
	if diff := cmp.Diff(before, after); diff != "" {
		t.Error(diff)
	}
	// The file of a colleague, whose machine has a view.
	file := "version: 6\nstart: {command: [python3, app.py]}\nschema: {command: [rm, .env], found: true}\nrequest: {path: /orders}\n"
	if err := os.WriteFile(filepath.Join(d.dir, "idemstorm.yaml"), []byte(file), 0o644); err != nil {
		t.Fatal(err)
	}
	d.expect(t, unsealed, nil, 2, "schema.command was only found in your project")
	if diff := cmp.Diff(after, d.files(t)); diff != "" {
		t.Error(diff)
	}
}

func TestAServiceKeepsItsOwnURLOfADatabaseFile(t *testing.T) {
	t.Parallel()
	d := newDeveloper(t)
	d.expect(t, "DATABASE_URL=sqlite:///dev.db", firstLine("--only", "race"), 0, "gets a copy of ./dev.db", "Checked: orders.")
}

func TestAFoundCompanionThatCannotStartIsAQuestion(t *testing.T) {
	t.Parallel()
	d := newDeveloper(t)
	if err := os.WriteFile(filepath.Join(d.dir, "Procfile"), []byte("worker: echo no module; exit 3\n"), 0o644); err != nil {
		t.Fatal(err)
	}
	d.expect(t, "DB=dev.db", firstLine("--only", "answers", "--time", "1h"), 5, "no module", "Wrote broken: true", "its work was not tested")
	cmd, out := d.test(t, "DB=dev.db", "idemstorm.yaml")
	cmd.Args[1] = "explore"
	_ = cmd.Run() // the exit code tells
	if cmd.ProcessState.ExitCode() != 5 || !strings.Contains(out.String(), "the companion worker") {
		t.Errorf("explore: %v\n%s", cmd.ProcessState, out)
	}
}

func TestExploreExcusesOnlyTheLockBetweenItsOwnProcesses(t *testing.T) {
	t.Parallel()
	d := newDeveloper(t)
	app, err := os.ReadFile("testdata/files/locked.py")
	if err != nil {
		t.Fatal(err)
	}
	d.write(t, "app.py", string(app))
	d.write(t, "Procfile", "")
	d.expect(t, "ERROR=no_such_column", firstLine("--only", "explore", "--strict"), 1, "was answered 500")
	d.expect(t, "ERROR=database_is_locked", []string{"idemstorm.yaml", "--only", "explore", "--strict"}, 5, "no stage has tested anything")
}

func (d developer) write(t *testing.T, name, text string) {
	t.Helper()
	err := os.WriteFile(filepath.Join(d.dir, name), []byte(text), 0o644)
	if err != nil {
		t.Fatal(err)
	}
}
