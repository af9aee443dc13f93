package reports

import (
	"encoding/xml"
	"strings"
	"testing"

	joshdk "github.com/joshdk/go-junit"

	"github.com/idemstorm/idemstorm/harness/facts/result"
	"github.com/idemstorm/idemstorm/harness/facts/verdict"
	"github.com/idemstorm/idemstorm/reports/junit"
)

// reading is what a parser made of a JUnit file: the status of each test case, by suite and name.
type reading map[string]result.Status

// parsers are a lenient one of another project, and a strict one: what both agree on, a CI server will read too.
var parsers = map[string]func(text string) (reading, string, error){
	"joshdk/go-junit": func(text string) (reading, string, error) {
		suites, err := joshdk.Ingest([]byte(text))
		out, failures := reading{}, ""
		for _, s := range suites {
			for _, c := range s.Tests {
				out[s.Name+"/"+c.Name] = map[joshdk.Status]result.Status{
					joshdk.StatusPassed: result.Held, joshdk.StatusFailed: result.Violated, joshdk.StatusError: result.Inconclusive,
				}[c.Status]
				if c.Status == joshdk.StatusFailed && c.Error != nil {
					failures += c.Error.Error()
				}
			}
		}
		return out, failures, err
	},
	"encoding/xml": func(text string) (reading, string, error) {
		var suites struct {
			XMLName xml.Name `xml:"testsuites"`
			Suites  []struct {
				Name      string `xml:"name,attr"`
				Testcases []struct {
					Name    string  `xml:"name,attr"`
					Failure *string `xml:"failure"`
					Error   *string `xml:"error"`
					Skipped *string `xml:"skipped"`
				} `xml:"testcase"`
			} `xml:"testsuite"`
		}
		err := xml.Unmarshal([]byte(text), &suites)
		out, failures := reading{}, ""
		for _, s := range suites.Suites {
			for _, c := range s.Testcases {
				status := result.Held
				switch {
				case c.Failure != nil:
					status = result.Violated
					failures += *c.Failure
				case c.Error != nil:
					status = result.Inconclusive
				case c.Skipped != nil:
					status = result.NotJudged
				}
				out[s.Name+"/"+c.Name] = status
			}
		}
		return out, failures, err
	},
}

func TestTwoParsersReadEveryInvariantAndGateOfEveryScenario(t *testing.T) {
	runs := []verdict.Run{violatedRun(), cleanRun(), inconclusiveRun(), gateRun(), outageRun()}
	for i := range runs {
		runs[i].Scenario = string(rune('a'+i)) + "-" + runs[i].Scenario
	}
	var text strings.Builder
	if err := junit.WriteJUnit(&text, runs...); err != nil {
		t.Fatal(err)
	}
	for name, parse := range parsers {
		got, failures, err := parse(text.String())
		if err != nil {
			t.Fatalf("%s: %v", name, err)
		}
		cases := 0
		for _, r := range runs {
			cases += 1 + len(applicable(r)) + len(r.Verdict.Gates)
			for _, f := range applicable(r) {
				if status, there := got[r.Scenario+"/"+f.Invariant]; !there || status != f.Status {
					t.Errorf("%s reads %s of %s as %v, %v; it is %v", name, f.Invariant, r.Scenario, status, there, f.Status)
				}
			}
			for _, g := range r.Verdict.Gates {
				if status, there := got[r.Scenario+"/gate: "+g.Name]; !there || status != g.Status {
					t.Errorf("%s reads gate %s of %s as %v, %v; it is %v", name, g.Name, r.Scenario, status, there, g.Status)
				}
			}
		}
		if len(got) != cases {
			t.Errorf("%s reads %d cases, and there are %d", name, len(got), cases)
		}
		for _, want := range []string{sampleKey, "expected", "seen", "reproduce: idemstorm run duplicate-key-race --variant select-then-insert"} {
			if !strings.Contains(strings.Join(strings.Fields(failures), " "), want) {
				t.Errorf("%s: the failures' text lacks %q", name, want)
			}
		}
	}
}
