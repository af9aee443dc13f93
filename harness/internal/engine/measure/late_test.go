package measure

import (
	"testing"

	"github.com/idemstorm/idemstorm/harness/internal/judge/effect"
)

func TestWorkThatFallsIntoTheNextControlIsLate(t *testing.T) {
	row := []byte("{}")
	queued, sent := effect.Change{Table: "outbox", New: row}, effect.Change{Table: "outbox", Old: row, New: row}
	logged := effect.Change{Table: "duplicates", New: row}
	fresh := func(c ...effect.Change) effect.Window { return effect.Window{Kind: effect.Fresh, Changes: c} }
	again := func(c ...effect.Change) effect.Window { return effect.Window{Kind: effect.Repetition, Changes: c} }
	for name, c := range map[string]struct {
		controls []effect.Window
		want     bool
	}{
		"a relay that is late once":      {[]effect.Window{fresh(queued), again(sent), fresh(queued, sent)}, true},
		"late during the next key":       {[]effect.Window{fresh(queued, sent), again(), fresh(queued), fresh(sent, queued, sent)}, true},
		"a relay that is in time":        {[]effect.Window{fresh(queued, sent), again(), fresh(queued, sent)}, false},
		"a log of duplicates":            {[]effect.Window{fresh(queued), again(logged), fresh(queued)}, false},
		"an insert, and then its update": {[]effect.Window{fresh(queued), again(), fresh(sent), fresh(sent)}, false},
	} {
		if got := hasSlipped(c.controls); got != c.want {
			t.Errorf("%s: %v, want %v", name, got, c.want)
		}
	}
}
