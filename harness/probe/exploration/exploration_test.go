package exploration

import (
	"go/build"
	"path"
	"slices"
	"strings"
	"testing"
)

func TestNoKindOfTrialCanReachTheStateOfAnother(t *testing.T) {
	for name, want := range map[string][]string{"rig": nil, "search": {"rig"}, "crashes": {"rig"}, "pairs": {"rig", "search"}} {
		p, err := build.ImportDir(name, 0)
		if err != nil {
			t.Fatal(err)
		}
		var got []string
		for _, imported := range p.Imports {
			if strings.Contains(imported, "/probe/exploration") {
				got = append(got, path.Base(imported))
			}
		}
		if !slices.Equal(got, want) {
			t.Errorf("%s imports %v, want %v", name, got, want)
		}
	}
}
