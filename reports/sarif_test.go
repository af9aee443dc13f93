package reports

import (
	"bytes"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/santhosh-tekuri/jsonschema/v6"

	"github.com/idemstorm/idemstorm/harness/facts/schedule"
	"github.com/idemstorm/idemstorm/harness/judge/combined"
	"github.com/idemstorm/idemstorm/reports/annotations"
	"github.com/idemstorm/idemstorm/reports/model"
	"github.com/idemstorm/idemstorm/reports/sarif"
)

func TestAlertsFollowTheSchemaOfSARIF(t *testing.T) {
	schema, err := jsonschema.NewCompiler().Compile("testdata/sarif-2.1.0.schema.json") // of OASIS, without its descriptions
	if err != nil {
		t.Fatal(err)
	}
	alerts := map[string][]model.Alert{"explore": model.ExplorationAlerts("./orders.yaml", schedule.Result{Violating: 1, Afterwards: []schedule.Violation{{Invariant: "at-most-once", Sentence: "2 orders"}}})}
	if a := alerts["explore"]; len(a) != 1 || a[0].File != "orders.yaml" || a[0].Text != "2 orders\n"+model.NoCause { // no steps, so no advice
		t.Errorf("%+v", a)
	}
	for name, run := range samples() {
		alerts[name] = model.RunAlerts(run)
	}
	for name, list := range alerts {
		var text bytes.Buffer
		if err := sarif.WriteSARIF(&text, "run", list); err != nil {
			t.Fatal(err)
		}
		if name == "violated" {
			compare(t, name+".sarif", text.String())
		}
		log, err := jsonschema.UnmarshalJSON(&text)
		if err == nil {
			err = schema.Validate(log)
		}
		if err != nil {
			t.Errorf("%s: %v", name, err)
		}
	}
}

func TestAnAnnotationStaysOnOneLine(t *testing.T) {
	var text strings.Builder
	if err := annotations.WriteAnnotations(&text, []model.Alert{{Invariant: "at-most-once", Text: "100 %\nagain", File: "a,b.yaml"}, {Invariant: "recovers", Text: "late"}}); err != nil {
		t.Fatal(err)
	}
	want := "::error file=a%2Cb.yaml,line=1,title=Idemstorm%3A at-most-once::100 %25%0Aagain\n::error title=Idemstorm%3A recovers::late\n"
	if text.String() != want {
		t.Errorf("got %q", text.String())
	}
}

func TestOnlyAFinishedTestIsASuccessfulAnalysis(t *testing.T) {
	twice := []schedule.Violation{{Invariant: "at-most-once", Sentence: "2 orders"}}
	passed := Stage{Name: "explore", Route: "a", Orders: &schedule.Result{Complete: true, Schedules: 9}}
	failed := Stage{Name: "explore", Route: "a", Orders: &schedule.Result{Violating: 1, Afterwards: twice}}
	interrupted := Stage{Name: "race", Route: "b", NotRun: "interrupted"}
	late := Stage{Name: "race", Route: "b", NotRun: "the time was over", OutOfTime: true}
	routes := []combined.Route{{Name: "a"}, {Name: "b"}}
	for name, c := range map[string]struct {
		stages   []Stage
		routes   []combined.Route
		finished bool
	}{
		"passed":                        {[]Stage{passed}, nil, true},
		"stopped at a finding":          {[]Stage{failed, {Name: "race", NotRun: "the test has failed"}}, nil, true},
		"a failed route":                {[]Stage{failed}, routes[:1], true},
		"interrupted":                   {[]Stage{passed, interrupted}, nil, false},
		"failed, and interrupted":       {[]Stage{failed, interrupted}, nil, false},
		"an interrupted route":          {[]Stage{passed, interrupted}, routes, false},
		"a failed and a late route":     {[]Stage{failed, late}, routes, false},
		"a failed and a stale route":    {[]Stage{failed}, []combined.Route{routes[0], {Name: "b", NotTested: "stale"}}, false},
		"a failed and a needless route": {[]Stage{failed}, []combined.Route{routes[0], {Name: "b", NotTested: "404", Needless: true}}, true},
	} {
		dir := t.TempDir()
		if err := (Combined{Stages: c.stages, Routes: c.routes}).Save(dir); err != nil {
			t.Fatal(err)
		}
		text, err := os.ReadFile(filepath.Join(dir, SARIFFile))
		if err != nil || strings.Contains(string(text), `"executionSuccessful": false`) == c.finished {
			t.Errorf("%s: %v\n%s", name, err, text)
		}
	}
}

func TestThePathOfAnAlertStartsAtTheRepository(t *testing.T) {
	const route = "backend/orders/[id]/a b.js"
	for name, c := range map[string]struct{ git, workspace, dir, file string }{
		"from a folder":         {".git", "", "backend", "orders/[id]/a b.js"},
		"from a sibling":        {".git", "", "web", "../" + route},
		"from above a checkout": {".git", "..", "..", "shop/" + route},
		"without git":           {"none", ".", "backend", "orders/[id]/a b.js"},
	} {
		t.Run(name, func(t *testing.T) {
			top := filepath.Join(t.TempDir(), "shop")
			if err := os.CopyFS(top, fstest.MapFS{c.git: {}, route: {}, "web/index.js": {}}); err != nil {
				t.Fatal(err)
			}
			t.Setenv("GITHUB_WORKSPACE", "")
			if c.workspace != "" {
				t.Setenv("GITHUB_WORKSPACE", filepath.Join(top, c.workspace))
			}
			t.Chdir(filepath.Join(top, c.dir))
			var text strings.Builder
			alerts := []model.Alert{{Invariant: "at-most-once", File: c.file}}
			if err := errors.Join(sarif.WriteSARIF(&text, "test", alerts), annotations.WriteAnnotations(&text, alerts)); err != nil {
				t.Fatal(err)
			}
			wantParts(t, text.String(), `"uri": "backend/orders/%5Bid%5D/a%20b.js"`, "file="+route+",")
		})
	}
}
