package selftest

import (
	"fmt"
	"os"
	"strings"
	"testing"

	"github.com/idemstorm/idemstorm/harness/trials"
	"github.com/idemstorm/idemstorm/target/zoo"
)

// The track record is generated. Generate it again after a change of a variant.
func TestTheTrackRecordIsNotStale(t *testing.T) {
	data, err := os.ReadFile("../../../cmd/bench/results/track-record.md")
	if err != nil {
		t.Fatal(err)
	}
	variants := map[string]int{"all": len(zoo.All)}
	for _, v := range zoo.All {
		variants[v.Invariant]++
	}
	for invariant, n := range variants {
		if line := fmt.Sprintf("\n| %s | %d |", invariant, n); !strings.Contains(string(data), line) {
			t.Errorf("cmd/bench/results/track-record.md lacks %q; generate it again with the command that it names", line)
		}
	}
}

func TestTheShortRecordOfAListSaysTheRaceInWords(t *testing.T) {
	line := trials.RaceLine{Name: "lib-1.0", Runs: 2, Good: 2, Because: "a/b#7: both insert", Counterexample: "REQUEST 1"}
	var page strings.Builder
	if err := writeShortRaces(trials.Races{Lines: []trials.RaceLine{line}}, &page); err != nil {
		t.Fatal(err)
	}
	const want = "| [a/b#7](https://github.com/a/b/issues/7): both insert. |\n"
	if !strings.HasSuffix(page.String(), want) || strings.Contains(page.String(), line.Counterexample) {
		t.Error(page.String())
	}
}
