package main

import (
	"encoding/json"
	"io"
	"os/exec"
	"path"
	"slices"
	"strings"
	"testing"
)

const module = "github.com/idemstorm/idemstorm/"

// layers lists the packages from the bottom to the top. A package may import only from lower layers.
var layers = [][]string{
	{"harness/internal/trigger/answerlimit", "harness/internal/rule/legacy/names", "harness/internal/target/textfile", "harness/internal/trigger/throttle"},
	{"harness/internal/target/renewal", "harness/internal/target/openapi", "harness/internal/target/variables", "harness/internal/target/habit"},
	{"harness/internal/store/aws", "harness/internal/testbed/callkey", "harness/internal/step/durable", "harness/internal/change/notify", "harness/internal/testbed/selfsigned"},
	{"harness/internal/trigger/browser", "harness/internal/testbed/trust", "harness/internal/trigger/webhook"},
	{"harness/internal/testbed/tracker", "harness/internal/store/mysql/binlog", "harness/conda", "harness/loopback"},
	{"harness/internal/testbed/collector", "harness/internal/testbed/sample", "harness/internal/testbed/mailbox", "harness/internal/testbed/stripe"},
	{
		"harness/contract", "harness/openapi", "harness/payment", "harness/wire", "harness/pile",
		"harness/process", "harness/tempdir", "harness/specfile", "harness/stats", "harness/atomicfile",
	},
	{"harness/internal/result/redact", "harness/internal/probe/linger", "harness/internal/testbed/netwatch", "harness/internal/testbed/userns"},
	{"harness/internal/testbed/view", "harness/internal/testbed/joblib", "harness/internal/testbed/install"},
	{"harness/internal/testbed/seal", "harness/internal/testbed/confine"},
	{"harness/internal/target/sqlschema"},
	{"harness/internal/trigger/http1", "harness/internal/testbed/launch"},
	{"harness/history", "harness/postgres", "harness/redis", "harness/mysql", "harness/wire/postgres", "harness/wire/redis", "harness/wire/http", "harness/wire/mysql", "harness/wire/turn"},
	{"harness/internal/result"},
	{"harness/evidence", "harness/queue", "harness/verdict"},
	{"harness/internal/testbed/peer"},
	{"harness/internal/target/project"},
	{"harness/bench", "harness/internal/rule/effect", "harness/internal/result/journal", "harness/schedule", "harness/target"},
	{"harness/internal/step"},
	{"harness/internal/store"},
	{"harness/internal/testbed/dialled", "harness/internal/store/broker", "harness/internal/store/draft", "harness/internal/trigger"},
	{"harness/combined", "harness/internal/rule/legacy", "harness/serial", "harness/internal/testbed/unnamed"},
	{"harness/internal/rule/decide"},
	{"harness/invariant"},
	{"cmd/internal/recorded", "reports/internal/cause"},
	{"harness/internal/change/capture", "harness/statement"},
	{"harness/internal/store/other", "harness/internal/store/calls"},
	{anyDriver},
	{"harness/internal/store/drivers"},
	{"harness/internal/testbed/userdata", "harness/explore", "harness/fault", "harness/snapshot", "harness/workload", "reports"},
	{"harness/loadgen", "harness/testbed", "scenarios"},
	{"harness/internal/testbed/checkpoint"},
	{"harness/internal/testbed/rewinder"},
	{"harness/internal/probe/service", "harness/bench/internal/trace"},
	{"harness/internal/change/observe"},
	{"harness/internal/testbed/pool", "harness/internal/probe/renew"},
	{"harness/internal/record", "harness/internal/probe/run", "harness/internal/probe/exploration", "harness/bench/internal/measure"},
	{"harness/internal/probe/preflight", "harness/internal/probe/variation"},
	{"harness", "harness/internal/probe"},
	{"harness/stages"},
	{"harness/subject", "harness/bench/claim", "harness/conformance", "harness/idemtest", "harness/trials", "harness/workers"},
	{"cmd/idemstorm", "harness/internal/growth", "harness/internal/rule/corpus", "harness/internal/live", "harness/internal/quick"},
}

// anyDriver stands for each folder below harness/internal/store that has no layer of its own. So no driver imports another.
const anyDriver = "harness/internal/store/*"

// layerOf returns the layer of a package; ok is false if it has none.
func layerOf(folder string) (layer int, ok bool) {
	layer = slices.IndexFunc(layers, func(folders []string) bool { return slices.Contains(folders, folder) })
	if layer < 0 && path.Dir(folder) == path.Dir(anyDriver) {
		return layerOf(anyDriver)
	}
	return layer, layer >= 0
}

// Imports point in one direction, so that each stage of a run can be used alone.
func TestImportsPointDown(t *testing.T) {
	for _, p := range listPackages(t) {
		from := strings.TrimPrefix(p.ImportPath, module)
		layer, known := layerOf(from)
		if !known {
			if strings.HasPrefix(from, "harness") && !strings.Contains(from, "/testdata/") {
				t.Errorf("%s is in no layer; add it to layers", from)
			}
			continue
		}
		for _, imported := range p.Imports {
			to := strings.TrimPrefix(imported, module)
			if below, ours := layerOf(to); ours && below >= layer {
				t.Errorf("%s imports %s, which is not below it", from, to)
			}
		}
	}
}

// Shared code could hide the same mistake in the harness and the target. Tests of the target may start a database.
func TestHarnessAndTargetShareNothing(t *testing.T) {
	for _, p := range listPackages(t) {
		from := strings.TrimPrefix(p.ImportPath, module)
		for _, imported := range slices.Concat(p.Imports, p.TestImports, p.XTestImports) {
			to, ours := strings.CutPrefix(imported, module)
			switch {
			case !ours:
			case strings.HasPrefix(from, "harness") && strings.HasPrefix(to, "target"),
				strings.HasPrefix(from, "target") && strings.HasPrefix(to, "harness") && to != "harness/postgres":
				t.Errorf("%s imports %s", from, to)
			}
		}
	}
}

type listed struct {
	ImportPath                         string
	Imports, TestImports, XTestImports []string
}

func listPackages(t *testing.T) []listed {
	t.Helper()
	out, err := exec.Command("go", "list", "-tags=live", "-json=ImportPath,Imports,TestImports,XTestImports", module+"...").Output()
	if err != nil {
		t.Fatalf("go list: %v", err)
	}
	var all []listed
	for dec := json.NewDecoder(strings.NewReader(string(out))); ; {
		var p listed
		if err := dec.Decode(&p); err == io.EOF {
			return all
		} else if err != nil {
			t.Fatalf("read what go list printed: %v", err)
		}
		all = append(all, p)
	}
}
