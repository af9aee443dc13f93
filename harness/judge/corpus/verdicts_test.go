package corpus

import (
	"flag"
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"
)

const verdictsFile = "testdata/verdicts.txt"

var pin = flag.Bool("pin", false, "write the verdicts into "+verdictsFile)

// exactVerdict is the line of a service in verdictsFile.
func (s service) exactVerdict() string {
	var checks []string
	for _, v := range s.judge().Violated {
		checks = append(checks, v.Invariant)
	}
	slices.Sort(checks)
	return fmt.Sprintf("%s: %s; violates %v\n", s.Name, s.summary(), slices.Compact(checks))
}

func TestEachServiceHasItsExactVerdict(t *testing.T) {
	all, err := load()
	if err != nil {
		t.Fatal(err)
	}
	var got []string
	for _, s := range all {
		got = append(got, s.exactVerdict())
	}
	slices.Sort(got)
	if *pin {
		if err := os.WriteFile(verdictsFile, []byte(strings.Join(got, "")), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	text, err := os.ReadFile(verdictsFile)
	if err != nil {
		t.Fatal(err)
	}
	want := slices.Collect(strings.Lines(string(text)))
	for _, line := range want {
		if !slices.Contains(got, line) {
			t.Errorf("no service gets this line of %s:\n%s", verdictsFile, line)
		}
	}
	for _, line := range got {
		if !slices.Contains(want, line) {
			t.Errorf("this verdict is new; if it is right, run the test with -pin:\n%s", line)
		}
	}
}
