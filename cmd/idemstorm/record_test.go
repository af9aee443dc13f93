package main

import (
	"fmt"
	"os"
	"strings"
	"testing"

	"github.com/idemstorm/idemstorm/target/zoo"
)

// The track record is generated. Generate it again after a change of a variant.
func TestTheTrackRecordIsNotStale(t *testing.T) {
	data, err := os.ReadFile("../../docs/results/track-record.md")
	if err != nil {
		t.Fatal(err)
	}
	variants := map[string]int{"all": len(zoo.All)}
	for _, v := range zoo.All {
		variants[v.Invariant]++
	}
	for invariant, n := range variants {
		if line := fmt.Sprintf("\n| %s | %d |", invariant, n); !strings.Contains(string(data), line) {
			t.Errorf("docs/results/track-record.md lacks %q; generate it again with the command that it names", line)
		}
	}
}
