package model

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/idemstorm/idemstorm/harness/bench"
	"github.com/idemstorm/idemstorm/harness/facts/result"
	"github.com/idemstorm/idemstorm/harness/facts/verdict"
	"github.com/idemstorm/idemstorm/reports/wording"
)

// ServiceFinding is one line of the result of a benchmark of services.
type ServiceFinding struct {
	Status result.Status
	Text   string
}

// ServiceFindings are the lines that decide the exit code.
func ServiceFindings(r bench.Result) (out []ServiceFinding) {
	for _, route := range r.Routes() {
		for _, f := range findingsOfRoute(route.Service) {
			out = append(out, ServiceFinding{f.Status, ofRoute(r, route, f.Text)})
		}
	}
	for _, why := range r.Missed {
		out = append(out, ServiceFinding{result.Inconclusive, why + "."})
	}
	return out
}

func findingsOfRoute(s *bench.Service) (out []ServiceFinding) {
	for _, m := range s.Targets {
		name, once := "", m.Once
		if len(s.Targets) > 1 {
			name = m.File + ": "
		}
		switch once.Status {
		case result.Held:
			out = append(out, ServiceFinding{once.Status, fmt.Sprintf("%sAt most one execution for each of %s. Checked after each stage: %s.",
				name, wording.Plural(int64(once.Keys), "key", "keys"), strings.Join(once.By, ", and "))})
		case result.Violated:
			out = append(out, ServiceFinding{once.Status, fmt.Sprintf("%s%s. A service that executes twice gets no figures; idemstorm test shows the cause.",
				name, strings.TrimSuffix(once.Why, "."))})
		default:
			out = append(out, ServiceFinding{result.Inconclusive, name + "At most one execution is not proven: " + cmp.Or(once.Why, "nothing was checked") + "."})
		}
		for _, kind := range []bench.RequestKind{bench.FirstRequest, bench.ReplayRequest} {
			if l, _ := m.Find(kind); l.Unreliable() {
				out = append(out, ServiceFinding{result.Inconclusive, name + wording.Capitalize(RequestWords[kind]) + ": " + failureText(l) + "."})
			}
		}
	}
	if s.Exit() == verdict.ExitViolated {
		return out
	}
	return append(out, GateFindings(s.Changes(), "typical latency")...)
}

func GateFindings(changes []bench.RequestChange, figure string) (out []ServiceFinding) {
	for _, c := range changes {
		what, limit := "The "+figure+" of a "+RequestWords[c.Kind], MeanText(100*c.Gate.Limit)+" %"
		switch c.Gate.Status {
		case result.Held:
			out = append(out, ServiceFinding{result.Held, what + " is within " + limit + " of the baseline."})
		case result.Violated:
			out = append(out, ServiceFinding{result.Violated, what + " is more than " + limit + " above the baseline."})
		case result.Inconclusive:
			out = append(out, ServiceFinding{result.Inconclusive, what + " cannot be judged: " + c.Gate.Why + ". Try a longer --time, or a lower --rate."})
		}
	}
	return out
}

// ServiceNotes are the limits of a result.
func ServiceNotes(r bench.Result) (out []string) {
	if r.Interrupted {
		out = append(out, "It was interrupted: the figures are those of the stages that had ended.")
	}
	for _, n := range r.Notes {
		out = append(out, n+".")
	}
	var all []bench.Measured
	for _, route := range r.Routes() {
		all = append(all, route.Service.Targets...)
	}
	for _, m := range all {
		notes := slices.Clone(m.Notes)
		for _, what := range m.Once.NotChecked {
			if m.Once.Status != result.Violated {
				notes = append(notes, "Not checked: "+what)
			}
		}
		for _, n := range notes {
			if n = strings.TrimSuffix(n, ".") + "."; !slices.Contains(out, n) {
				out = append(out, n)
			}
		}
	}
	return out
}

const ServiceLegend = "Latencies count from when a request was due. Changes are those of the typical latency (the geometric mean), " +
	"paired by round, with their 95 % interval. ≈: within the noise; ?: fewer than 6 rounds; –: too few samples (p90 takes 36, p99 368)."

func ServiceHead(r bench.Result) string {
	m := r.Service.Targets[0]
	return wording.Sentence(" · ", m.Name, m.File, CommitText(r.Service.Origin), "seed "+strconv.FormatUint(r.Seed, 10), "took "+wording.Duration(r.Took))
}
