package renew

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/idemstorm/idemstorm/harness/judge/effect"
	"github.com/idemstorm/idemstorm/harness/target/renewal"
)

func changed(row string, was, is any) []effect.Change {
	return []effect.Change{{Table: "t", Row: row, Old: fmt.Appendf(nil, `{"v": %v}`, was), New: fmt.Appendf(nil, `{"v": %v}`, is)}}
}

func TestANumberIsScarceIfOperationsShareItAndUseItUp(t *testing.T) {
	for name, c := range map[string]struct {
		first, second []effect.Change
		want          string
	}{
		"a small balance":      {changed("1", 100, 95), changed("1", 95, 90), "t.v"},
		"one that is a text":   {changed("1", `"10.50"`, `"9.50"`), changed("1", `"9.50"`, `"8.50"`), "t.v"},
		"a large one":          {changed("1", 1e9, 1e9-5), changed("1", 1e9-5, 1e9-10), ""},
		"one for each":         {changed("1", 100, 95), changed("2", 100, 95), ""},
		"one that grows":       {changed("1", 0, 5), changed("1", 5, 10), ""},
		"one without an end":   {changed("1", 0, -5), changed("1", -5, -10), ""},
		"two writes of one go": {append(changed("1", 100, 95), changed("1", 95, 90)...), nil, ""},
	} {
		if got := Scarce(c.first, c.second); got != c.want {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}

func TestMarksTellAnotherAmountButNotAnotherTime(t *testing.T) {
	first, stale := marksOf(changed("1", 100, 95)), marksOf(changed("1", 100, 90))
	if stale.covers(first) || !stale.covers(first.places()) {
		t.Errorf("%v and %v must differ in their amounts alone", first, stale)
	}
	if touched := marksOf(changed("1", 1, time.Now().Unix())); len(touched) > 0 {
		t.Errorf("a time that was touched has the marks %v", touched)
	}
	if paid := marksOf(changed("1", "null", time.Now().Unix())); !slices.Equal(paid.tables(), []string{"t"}) {
		t.Errorf("a time that was set has the marks %v", paid)
	}
}

func TestANewKeyIsTriedBeforeARestart(t *testing.T) {
	type way = renewal.Way
	for want, ways := range map[string][]way{
		"new same new+ same+ ": candidates(way{}, true),
		"new new+ ":            candidates(way{}, false),
		"same same+ ":          candidates(way{Identical: true}, true),
		"new+ same+ ":          candidates(way{Restarts: true}, true),
	} {
		got := ""
		for _, w := range ways {
			got += map[bool]string{false: "new", true: "same"}[w.Identical] + map[bool]string{false: " ", true: "+ "}[w.Restarts]
		}
		if got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
