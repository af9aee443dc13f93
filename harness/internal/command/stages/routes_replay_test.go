package stages

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/idemstorm/idemstorm/harness/internal/probe/record"
	"github.com/idemstorm/idemstorm/harness/internal/target"
)

func TestTheFileOfARouteGetsTheSettingsOfTheTests(t *testing.T) {
	const odd = "a \"b\": ${C}, {d}\n#e"
	for _, start := range []string{
		"start:\n  command: [sh]   # gets PORT\n", "start:\n  command: [sh]\n  env:\n    OWN: a\n", "start: {command: [sh], env: {OWN: a}}\n",
		"start:\n  command: [sh]\n  port_env: AT\n  env: {OWN: a}\n",
	} {
		dir := t.TempDir()
		turn := &routeTurn{file: filepath.Join(dir, "idemstorm.yaml"), own: filepath.Join(dir, "route.yaml"), parent: &Test{}}
		turn.of = &route{kept: &record.Kept{}}
		turn.of.Name = "POST /orders"
		turn.way = replayWay{
			fields: "request: {path: /orders}\n", settings: []record.Setting{{Name: "FIRST", Value: odd}, {Name: "SECOND", Value: odd}},
			session: record.Session{{}}, inMemory: true,
		}
		err := os.WriteFile(turn.file, []byte("version: 4\n"+start+"record: npm test\n"), 0o600)
		if err == nil {
			turn.parent.o.Target, err = target.Load(turn.file)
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
