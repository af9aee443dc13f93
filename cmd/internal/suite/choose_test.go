package suite

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/idemstorm/idemstorm/cmd/internal/exitcode"
	"github.com/idemstorm/idemstorm/harness/facts/verdict"
	"github.com/idemstorm/idemstorm/harness/target"
	"github.com/idemstorm/idemstorm/target/orderserver"
)

// Scripts read the folders of these scenarios, so a service keeps each one that it can run.
func TestTheQuickSuiteGivesEachServiceAnOutage(t *testing.T) {
	const shop = "start: {command: [./shop]}\nrequest: {path: /orders}\nevidence: {executions: SELECT key FROM orders}\n"
	for file, outage := range map[string]string{shop: "outage", string(orderserver.TargetFile): "store-outage"} {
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
	chosen, err := f.choose(nil)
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
