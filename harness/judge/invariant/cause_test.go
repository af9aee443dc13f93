package invariant

import (
	"testing"

	"github.com/idemstorm/idemstorm/harness/facts/verdict"
)

func TestAFindingWhoseKeysAWorseOneAccusesNamesItAsItsCause(t *testing.T) {
	findings := []verdict.Finding{{Invariant: "a"}, {Invariant: "b"}, {Invariant: "c"}, {Invariant: "d"}, {Invariant: "e"}}
	groupByCause(findings, [][]uint64{{3, 1, 2}, {2, 2, 1}, {2, 4}, nil, {4}})
	for i, want := range []string{"", "a", "", "", "c"} {
		if findings[i].Cause != want {
			t.Errorf("%s: cause %q, not %q", findings[i].Invariant, findings[i].Cause, want)
		}
	}
}
