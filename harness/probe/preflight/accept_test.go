package preflight

import (
	"strings"
	"testing"

	"github.com/idemstorm/idemstorm/harness/facts/result"
)

func TestAcceptingKeepsCommentsAndLineEnds(t *testing.T) {
	const entry = `{harms: ["doubled a #1"], reason: "b: c"}`
	for before, after := range map[string]string{
		"# ours\nversion: 6 # new":                       "# ours\nversion: 6 # new\naccept:\n  - @\n",
		"accept: # none\nversion: 6\n":                   "accept: # none\n  - @\nversion: 6\n",
		"\uFEFFaccept:\n# why\n- reason: a\n":            "\uFEFFaccept:\n- @\n# why\n- reason: a\n",
		"accept:\n\n    -   reason: a\n# end\nname: a\n": "accept:\n    - @\n\n    -   reason: a\n# end\nname: a\n",
		"accept: [{reason: a}] # why\n":                  "accept: [@, {reason: a}] # why\n",
	} {
		for _, newline := range []string{"\n", "\r\n"} {
			spell := strings.NewReplacer("\n", newline, "@", entry).Replace
			got, done := withDeclaration(spell(before), result.Fix{Field: fieldAccept, Value: entry, List: true})
			if !done || got != spell(after) {
				t.Errorf("%q became %q, done: %v", spell(before), got, done)
			}
		}
	}
}
