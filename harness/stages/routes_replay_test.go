package stages

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/idemstorm/idemstorm/harness/facts/contract"
	"github.com/idemstorm/idemstorm/harness/probe/record"
	"github.com/idemstorm/idemstorm/harness/target"
	"github.com/idemstorm/idemstorm/harness/testbed/userdata"
)

func TestTheFileOfARouteGetsTheSettingsOfTheTests(t *testing.T) {
	const odd = "a \"b\": ${C}, {d}\n#e"
	for _, start := range []string{
		"start:\n  command: [sh]   # gets PORT\n", "start:\n  command: [sh]\n  env:\n    OWN: a\n", "start: {command: [sh], env: {OWN: a}}\n",
		"start:\n  command: [sh]\n  port_env: AT\n  env: {OWN: a}\n",
	} {
		dir := t.TempDir()
		turn := &routeFile{file: filepath.Join(dir, "idemstorm.yaml"), own: filepath.Join(dir, "route.yaml"), found: &foundFiles{}}
		turn.of = &route{kept: &record.Kept{}}
		turn.of.Name = "POST /orders"
		turn.way = replayWay{
			fields: "request: {path: /orders}\n", settings: []record.Setting{{Name: "FIRST", Value: odd}, {Name: "SECOND", Value: odd}},
			session: record.Session{{}}, inMemory: true,
		}
		err := os.WriteFile(turn.file, []byte("version: 6\n"+start+"record: npm test\n"), 0o600)
		if err == nil {
			turn.whole, err = target.Load(turn.file)
		}
		if err != nil {
			t.Fatal(err)
		}
		own, err := turn.prepare()
		if env := own.Start.Env; err != nil || env["FIRST"] != odd || env["SECOND"] != odd || !own.Start.OneProcess {
			t.Errorf("%q: %q, %v", start, env, err)
		}
	}
}

func TestALaterRouteBeginsWithTheDatabaseFileThatAnotherHasFound(t *testing.T) {
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	file := filepath.Join(t.TempDir(), "idemstorm.yaml")
	must(os.WriteFile(file, []byte("version: 6\nstart: {command: [sh]}\nrecord: npm test\n"), 0o600))
	whole, err := target.Load(file)
	must(err)
	found := &foundFiles{}
	begin := func(path string) *setup {
		turn := &routeFile{file: file, own: filepath.Join(t.TempDir(), "route.yaml"), whole: whole, found: found}
		turn.of = &route{kept: &record.Kept{}, state: &userdata.State{}}
		turn.of.Name, turn.way.fields = "POST "+path, "request: {path: "+path+"}\n"
		own, err := turn.prepare()
		must(err)
		return &setup{o: Options{Target: own, File: turn.own}, route: turn, plan: &plan{}}
	}
	first := begin("/orders")
	first.o.Target.NoteFound(target.Found{Addr: "./shop.db", Store: target.Store{Kind: "sqlite"}})
	must(first.addLacks(nil))
	later := begin("/refunds").o.Target
	if len(later.DatabaseFiles()) != 1 || !target.SameService(first.o.Target, later) {
		t.Errorf("it has the files %q, or starts another service", later.DatabaseFiles())
	}
}

func TestAQuestionNamesNoFieldThatOnlyTheFileOfARouteHas(t *testing.T) {
	r := routeFile{own: "private.yaml", file: "idemstorm.yaml", way: replayWay{session: record.Session{{Route: "POST /login"}}}}
	got := r.inUsersTerms("private.yaml: setup[0].request: it was refused")
	if got != "idemstorm.yaml: the repeated log-in by POST /login: it was refused" {
		t.Error(got)
	}
}

func TestARecordedRedirectIsASuccessOnlyToItsPage(t *testing.T) {
	way := replayWay{redirect: redirectOf(&record.Kept{Status: 307, Redirect: "/orders/*"})}
	own, err := target.Parse("a.yaml", []byte("version: 6\nstart: {command: [sh]}\nrequest: {path: /orders}\n"+way.lines()[0].Line()+"\n"))
	if err != nil {
		t.Fatal(err)
	}
	stated := own.StatedContract()
	for page, want := range map[string]bool{"/orders/7": true, "/moved": false} {
		read := stated.Read(contract.Received{Status: 307, Headers: []string{"Location: " + page}})
		if contract.Success(read.Status) != want {
			t.Errorf("a redirect to %s is read as %d", page, read.Status)
		}
	}
}
