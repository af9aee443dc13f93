package service

import (
	"regexp"
	"slices"

	"github.com/idemstorm/idemstorm/harness/facts/result"
	"github.com/idemstorm/idemstorm/harness/testbed"
)

// word is a part of a call that may be another form of a name.
var word = regexp.MustCompile(`[0-9A-Za-z_-]{12,}`)

// Identify returns a function that finds the name of the request to which a text of a call belongs. The text contains the name as it is, hashed or without
// hyphens.
func (o Owners) Identify() func(text string) string {
	lengths, other := o.lengths(), o.newKeyMatcher()
	return func(text string) string {
		if name := o.find(text, lengths); o[name] != nil {
			return name
		}
		for _, w := range word.FindAllString(text, -1) {
			if name := other.names[w]; name != "" {
				return name
			}
		}
		return ""
	}
}

// CalledCompanions counts the companions that another process has called so far.
func CalledCompanions(bed *testbed.Testbed) (n int) {
	for _, c := range bed.Target.Companions {
		if slices.ContainsFunc(bed.CallPaths, func(p testbed.CallPath) bool { return p.Service == c.Name && p.Proxy.Calls() > 0 }) {
			n++
		}
	}
	return n
}

// UnjudgedCalls lists the calls that may be repeated unseen, because their service has no once. Where effects are
// compared, the ledger asks about a repeated call by itself.
func UnjudgedCalls(bed *testbed.Testbed, comparesEffects bool) []string {
	if comparesEffects {
		return nil
	}
	return bed.Ledger.Uncounted()
}

// Assumed says what a verdict takes for granted about other services, drafted rows, processes, and the addresses of stores.
func Assumed(bed *testbed.Testbed) []string {
	lines := bed.Ledger.Assumed()
	if bed.Target.Reset.Drafted {
		lines = append(lines, result.DraftedRows)
	}
	if bed.Target.Start.OneProcess {
		lines = append(lines, "the service runs as one process (start.one_process); duplicates at two processes are not tested")
	}
	return append(lines, bed.Attached().Assumed()...)
}
