package observe

import (
	"net/http"
	"testing"

	"github.com/idemstorm/idemstorm/harness/judge/effect"
	"github.com/idemstorm/idemstorm/harness/testbed"
)

func TestALongIDAloneMakesNoSession(t *testing.T) {
	const named, unnamed = "k3J9x2LmQ8w7Zr5TnB4", "voucher-7Zr5TnB4k3J9"
	write := func(id string) effect.Change {
		return effect.Change{Store: effect.Redis, Table: "Redis", Row: "app:" + id, New: []byte(`{"value": {"n": 7}}`), Expires: true}
	}
	session, other, removal := write(named), write(unnamed), write(unnamed)
	removal.Old, removal.New = removal.New, nil
	for name, c := range map[string]struct {
		controls [][]effect.Change
		once     []string
		open     int
	}{
		"only sessions":      {[][]effect.Change{{session}, {session}}, nil, 0},
		"another record":     {[][]effect.Change{{session, other}, {other}}, nil, 1},
		"under once":         {[][]effect.Change{{session, other}, {other}}, []string{"Redis.app:**"}, 0},
		"a health check":     {[][]effect.Change{{session, other}, {session}}, nil, 0},
		"a replaced session": {[][]effect.Change{{other, removal, session}, {other, removal, session}}, nil, 0},
	} {
		o := Observer{bed: &testbed.Testbed{}}
		o.facts.Declared.Once = c.once
		testbed.Sessions(o.bed).Hear(http.Header{"Cookie": {"c=" + named}}, nil)
		for _, changes := range c.controls {
			o.pending = changes
			o.noteSessions()
			o.AddControl(effect.Window{Kind: effect.Fresh, Changes: changes})
		}
		if len(o.facts.Open) != c.open {
			t.Errorf("%s: %+v, want %d open places", name, o.facts.Open, c.open)
		}
	}
}

func TestARecordThatNoCookieNamesMustLookLikeASession(t *testing.T) {
	const named, alike, other = "k3J9x2LmQ8w7Zr5TnB4", "Zr5TnB4k3J9x2LmQ8w7", "voucher-7Zr5TnB4k3J9"
	write := func(id, value string) effect.Change {
		return effect.Change{Store: effect.Redis, Table: "Redis", Row: "app:" + id, New: []byte(`{"value":` + value + `}`), Expires: true}
	}
	for name, c := range map[string]struct {
		record             effect.Change
		inRace, afterFault int
	}{
		"a named session":       {write(named, `{"cents":5}`), 0, 0},
		"a lost session":        {write(alike, `{"user":8,"cart":{"pen":1}}`), 0, 0},
		"an empty one":          {write(alike, `{}`), 0, 0},
		"one with a message":    {write(alike, `{"user":8,"error":"Try again"}`), 1, 0},
		"other members":         {write(alike, `{"cents":5}`), 1, 1},
		"another id and member": {write(other, `{"user":7,"cents":5}`), 1, 1},
		"another id and a text": {write(other, `"cents|i:5;"`), 1, 1},
	} {
		for allHeard, want := range map[bool]int{true: c.inRace, false: c.afterFault} {
			o := Observer{bed: &testbed.Testbed{}}
			testbed.Sessions(o.bed).Hear(http.Header{"Cookie": {"c=" + named}}, nil)
			o.pending = []effect.Change{write(named, `{"user":7,"cart":{"book":1}}`), c.record}
			o.NoteForeignRecords(o.window(t.Context(), effect.Tested), allHeard)
			if len(o.facts.Open) != want {
				t.Errorf("%s, all answers heard: %v: %+v, want %d open places", name, allHeard, o.facts.Open, want)
			}
		}
	}
}
