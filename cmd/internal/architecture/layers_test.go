package architecture

import (
	"encoding/json"
	"io"
	"os/exec"
	"slices"
	"strings"
	"testing"

	"github.com/idemstorm/idemstorm/cmd/internal/testcache"
)

const module = "github.com/idemstorm/idemstorm/"

const harnessFolder = "harness/"

// layers are the folders of harness, from the bottom to the top. A package imports from its own layer and from
// lower ones.
var layers = []string{
	"base", "facts", "sandbox", "provider", "wire", "target", "judge", "store", "testbed", "engine", "probe", "stages",
}

// aboveLayers are the other folders of harness. No layer imports them.
var aboveLayers = []string{"bench", "idemtest", "tests", "trials", "workers"}

// layersOutside gives a layer to the packages that the layers depend on, and whose folders are fixed.
var layersOutside = map[string]string{"harness/bench": "facts", "reports": "judge", "scenarios": "engine"}

// firstBelow returns the name that follows parent in a folder's path, or "".
func firstBelow(parent, folder string) string {
	rest, below := strings.CutPrefix(folder, parent)
	if !below {
		return ""
	}
	name, _, _ := strings.Cut(rest, "/")
	return name
}

// layerOf returns the index of a package's layer, or -1.
func layerOf(folder string) int {
	if strings.HasPrefix(folder, "reports/") {
		folder = "reports"
	}
	if layer, ok := layersOutside[folder]; ok {
		return slices.Index(layers, layer)
	}
	return slices.Index(layers, firstBelow(harnessFolder, folder))
}

// storeRank orders the folders of the layer store. A new folder counts as a driver.
func storeRank(name string) int {
	switch name {
	case "", "broker", "capture", "dialled", "draft", "notify", "server", "statement", "step":
		return 0 // what drivers share
	case "calls", "other":
		return 1 // general drivers, on which others build
	case "drivers":
		return 3 // the list of all
	}
	return 2
}

// importFault says why a package of a layer must not import another package of this module, or returns "".
func importFault(from, to string) string {
	const stores = harnessFolder + "store/"
	own, other := firstBelow(stores, from), firstBelow(stores, to)
	switch {
	case layerOf(to) < 0:
		return "which is in no layer"
	case layerOf(to) > layerOf(from):
		return "which is in a higher layer"
	case layerOf(to) == layerOf(from) && own != other && storeRank(other) > 0 && storeRank(other) >= storeRank(own):
		return "which is a store driver"
	}
	return ""
}

// Imports point in one direction, so that each layer can be read without those above it.
func TestImportsPointDown(t *testing.T) {
	for _, p := range listPackages(t) {
		from := strings.TrimPrefix(p.ImportPath, module)
		if layerOf(from) < 0 {
			if strings.HasPrefix(from, "harness") && !slices.Contains(aboveLayers, firstBelow(harnessFolder, from)) {
				t.Errorf("%s is in no layer; move it into one of %v", from, layers)
			}
			continue
		}
		for _, to := range ourFolders(p.Imports) {
			if fault := importFault(from, to); fault != "" {
				t.Errorf("%s imports %s, %s", from, to, fault)
			}
		}
	}
}

func TestWrongImportsAreFound(t *testing.T) {
	for _, c := range []struct{ from, to, want string }{
		{"engine/explore", "facts/history", ""},
		{"engine/pool", "engine/observe", ""},
		{"store/mysql", "store/mysql/binlog", ""},
		{"store/drivers", "store/mysql", ""},
		{"facts/history", "engine/explore", "higher layer"},
		{"stages", "thirteenth/x", "no layer"},
		{"engine/explore", "history", "no layer"},
		{"store/mysql", "store/postgres", "driver"},
		{"store/added", "store/mysql/binlog", "driver"},
		{"store/capture", "store/added", "driver"},
		{"store", "store/calls", "driver"},
	} {
		got := importFault(harnessFolder+c.from, "harness/"+c.to)
		if !strings.Contains(got, c.want) || c.want == "" && got != "" {
			t.Errorf("%s imports %s: got %q, want %q", c.from, c.to, got, c.want)
		}
	}
}

// ourFolders returns the folders of the imports that are in this module.
func ourFolders(imports []string) (folders []string) {
	for _, imported := range imports {
		if folder, ours := strings.CutPrefix(imported, module); ours {
			folders = append(folders, folder)
		}
	}
	return folders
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
				strings.HasPrefix(from, "target") && strings.HasPrefix(to, "harness") && to != "harness/store/server/postgres":
				t.Errorf("%s imports %s", from, to)
			}
		}
	}
}

type listed struct {
	ImportPath                         string
	GoFiles                            []string
	Imports, TestImports, XTestImports []string
}

func listPackages(t *testing.T) []listed {
	t.Helper()
	if err := testcache.DependOnCode("../../.."); err != nil {
		t.Fatal(err)
	}
	out, err := exec.Command("go", "list", "-tags=live", "-json=ImportPath,GoFiles,Imports,TestImports,XTestImports", module+"...").Output()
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
