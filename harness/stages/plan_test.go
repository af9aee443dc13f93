package stages

import (
	"strings"
	"testing"

	"github.com/idemstorm/idemstorm/harness/judge/combined"
	"github.com/idemstorm/idemstorm/harness/probe"
	"github.com/idemstorm/idemstorm/harness/target"
)

const (
	server   = "start: {command: [serve]}\nrequest: {path: /pay}\n"
	consumer = "start: {command: [sh]}\nschema: {command: [sh]}\nstores: {AMQP_URL: rabbitmq}\nmessage: {queue: in, body: '{{key}}'}\n"

	shortStages = "check explore crash-points compete all-orders fail-open kills variations answers race"
	longStages  = "in-flight storm errors outage crash"
)

func testOf(t *testing.T, file string, o Options) *Test {
	t.Helper()
	var err error
	if o.Target, err = target.Parse("idemstorm.yaml", []byte(file)); err != nil {
		t.Fatal(err)
	}
	test, err := New(o)
	if err != nil {
		t.Fatal(err)
	}
	return test
}

func partsOf(plan []probe.Stage) string {
	var names []string
	for _, s := range plan {
		if s.LeftOut == "" {
			names = append(names, s.Name)
		}
	}
	return strings.Join(names, " ")
}

func TestOnlyTheDefaultIsShort(t *testing.T) {
	const traffic = " variations answers race "
	for name, c := range map[string]struct {
		file  string
		o     Options
		depth combined.Depth
		want  string
	}{
		"the default":    {"version: 6\n" + server, Options{}, combined.Short, shortStages},
		"--thorough":     {"version: 6\n" + server, Options{Thorough: true}, combined.Thorough, "check explore crash-points compete fail-open" + traffic + longStages + " timers"},
		"version 3":      {"version: 3\n" + server, Options{}, combined.Short, shortStages},
		"--only":         {"version: 6\n" + server, Options{Only: []string{"storm"}}, "", "check storm"},
		"--skip":         {"version: 6\n" + server, Options{Skip: []string{"crash-points"}}, "", "check explore compete" + traffic + longStages},
		"a consumer":     {"version: 6\n" + consumer, Options{}, combined.Short, "check explore crash-points all-orders kills race outage"},
		"a claim":        {"version: 6\nlock_lifetime: 9s\n" + server, Options{}, combined.Short, "check explore crash-points compete all-orders fail-open kills stalled-worker variations answers race"},
		"stated answers": {"version: 6\ncontract: {profile: adr0138}\n" + server, Options{}, combined.Short, shortStages + " in-flight"},
	} {
		if test := testOf(t, c.file, c.o); partsOf(test.setup.plan.stages) != c.want || test.setup.o.depth() != c.depth {
			t.Errorf("%s: %q with %s", name, test.setup.o.depth(), partsOf(test.setup.plan.stages))
		}
	}
}

func TestTheLongStagesJoinUnlessTheCrashPointsHaveReachedAllWork(t *testing.T) {
	r := &round{plan: testOf(t, "version: 6\n"+server, Options{}).setup.plan}
	r.admit(&turn{Turn: probe.Turn{StageName: combined.Kills}})
	if got := partsOf(r.stages); got != shortStages+" "+longStages {
		t.Error(got)
	}
}

func TestAPartOfAStageIsChosenByTheWholeOne(t *testing.T) {
	test := testOf(t, "version: 6\n"+server, Options{Only: []string{combined.Kills}})
	if got := partsOf(test.setup.plan.stages); got != "check crash-points" {
		t.Error(got)
	}
}
