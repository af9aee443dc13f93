package stages

import (
	"slices"

	"github.com/idemstorm/idemstorm/harness/base/specfile"
	"github.com/idemstorm/idemstorm/harness/facts/result"
	"github.com/idemstorm/idemstorm/harness/facts/verdict"
	"github.com/idemstorm/idemstorm/harness/judge/combined"
	"github.com/idemstorm/idemstorm/harness/probe"
)

// This file judges a saved test with the harms that its target file accepts now. The entries that accept whole checks
// stay a part of the file's digest, as saved tests have it.

// takeHarms removes the entries of accept that name harms.
func takeHarms(file map[string]any) {
	entries, _ := file["accept"].([]any)
	entries = slices.DeleteFunc(entries, func(entry any) bool {
		fields, _ := entry.(map[string]any)
		return fields["harms"] != nil
	})
	delete(file, "accept")
	if len(entries) > 0 {
		file["accept"] = entries
	}
}

// acceptAs takes the entries of a file. A stage that has stopped at a finding does not pass once that is accepted.
func (r *Rejudged) acceptAs(file string) error {
	data, err := specfile.Read(file)
	if err != nil {
		return err
	}
	var now struct {
		Accept []result.Accepted `yaml:"accept"`
	}
	if err := specfile.Peek(file, data, &now); err != nil {
		return err
	}
	then := r.Accept
	harms := slices.DeleteFunc(now.Accept, func(a result.Accepted) bool { return !combined.HasHarms(a) })
	r.Accept = append(slices.DeleteFunc(slices.Clone(then), combined.HasHarms), harms...)
	for i := range r.Stages {
		s, before, after := &r.Stages[i], then, r.Accept
		if route, found := r.routeOf(*s); found {
			before, after = combined.AcceptedAt(before, route), combined.AcceptedAt(after, route)
		}
		wentOn := result.AcceptsIn(before, s.Name) && slices.ContainsFunc(before, combined.HasHarms)
		stopped := probe.Outcome{Stage: *s}.StopsAtFinding() && !wentOn && s.Exit(before) == verdict.ExitViolated
		if stopped && s.Exit(after) != verdict.ExitViolated {
			text := "its finding is accepted, but the stage had stopped there. Test again: " + probe.TestCommand(file)
			s.Ask(result.Question{Kind: result.NeedsRun, Text: text})
		}
	}
	return nil
}
