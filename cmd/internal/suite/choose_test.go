package suite

import (
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/idemstorm/idemstorm/cmd/internal/exitcode"
	"github.com/idemstorm/idemstorm/harness/facts/verdict"
	"github.com/idemstorm/idemstorm/harness/stages"
	"github.com/idemstorm/idemstorm/harness/target"
	"github.com/idemstorm/idemstorm/target/orderserver"
)

// Scripts read the folders of these scenarios, so a service keeps each one that it can run.
func TestTheQuickSuiteGivesEachServiceAnOutage(t *testing.T) {
	const shop = "start: {command: [./shop]}\nrequest: {path: /orders}\nevidence: {executions: SELECT key FROM orders}\n"
	const inFile = "version: 6\nstart: {command: [./shop]}\nrequest: {path: /orders}\nstores: {DATABASE: sqlite}\n"
	for file, outage := range map[string]string{shop: "outage", inFile: "crash", string(orderserver.TargetFile): "store-outage"} {
		described, err := target.Embedded("service", []byte(file))
		if err != nil {
			t.Fatal(err)
		}
		suite, err := suiteFor("quick", described)
		var names []string
		for _, s := range suite {
			names = append(names, s.Name)
		}
		if want := []string{"body-mismatch", "duplicate-key-race", "retry-storm", outage}; err != nil || !slices.Equal(names, want) {
			t.Errorf("%v, want %v; %v", names, want, err)
		}
	}
}

func TestAScenarioOfASuiteThatCannotRunIsInconclusiveInEachFormat(t *testing.T) {
	described, err := target.Parse("shop.yaml", []byte("url: [http://127.0.0.1:1]\nrequest: {path: /orders}\nevidence: {http: {path: /orders, key: key}}\n"))
	if err != nil {
		t.Fatal(err)
	}
	f := Options{Suite: "quick", Out: t.TempDir(), Quiet: true}
	f.File, f.Target = "shop.yaml", described
	chosen, err := f.choose(nil, []stages.Load{{Target: described}})
	if err != nil || len(chosen) != 4 || chosen[3].unfit == nil {
		t.Fatalf("%v, %+v", err, chosen)
	}
	var shown strings.Builder
	err = f.runScenarios(t.Context(), newOutput(&shown, f), chosen[3:])
	if exitcode.Of(err) != verdict.ExitInconclusive || !strings.Contains(shown.String(), "outage: INCONCLUSIVE") {
		t.Errorf("%v: %s", err, &shown)
	}
	for _, name := range []string{"junit.xml", "summary.md", "index.html", "outage/run.json"} {
		if text, _ := os.ReadFile(filepath.Join(f.Out, name)); !strings.Contains(strings.ToLower(string(text)), "not run: the target file lacks") {
			t.Errorf("%s does not say why:\n%s", name, text)
		}
	}
}

func TestEachRouteGetsTheScenariosThatNameNone(t *testing.T) {
	const file = `version: 6
start: {command: [./shop]}
schema: {sql: CREATE TABLE orders ()}
redis: {env: REDIS_URL}
untested: [spare]
endpoints:
  balance: {method: GET, path: /balance, no_key: true, effect: {none: true}}
  buy: {path: /orders}
  hook: {path: /events, key: {header: Event-Id}}
  pay: {path: /payments}
  spare: {path: /spare}
`
	f := Options{Suite: "quick", Arrivals: 100, Gates: Gates{p99: time.Second}}
	f.File = filepath.Join(t.TempDir(), "shop.yaml")
	if err := errors.Join(os.WriteFile(f.File, []byte(file), 0o644), load(&f)); err != nil {
		t.Fatal(err)
	}
	loads, _, err := f.loads(t.Context(), "")
	if err != nil {
		t.Fatal(err)
	}
	chosen, err := f.choose(nil, loads)
	routes := map[string]string{}
	for _, c := range chosen {
		routes[c.Name] = strings.Join(c.Routes(), " ")
	}
	for name, want := range map[string]string{
		"retry-storm": "buy pay", "redis-outage": "balance buy pay", "steady": "balance buy pay", "retry-storm-hook": "hook", "steady-hook": "hook",
	} {
		if routes[name] != want {
			t.Errorf("%s: %q, want %q; %v", name, routes[name], want, err)
		}
	}
}

func load(f *Options) (err error) {
	f.Target, err = target.Load(f.File)
	return err
}
