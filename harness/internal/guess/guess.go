// Package guess is the migration of target files of version 1. Those releases decided by names whether a place is an
// effect, so the files lack the declarations. The guesses apply to ambiguous places only.
//
// The lists are frozen. A wrong guess is corrected by a declaration in the target file, never by another word here.
package guess

import (
	"regexp"
	"slices"
	"strings"

	"github.com/idemstorm/idemstorm/harness/evidence"
	"github.com/idemstorm/idemstorm/harness/internal/effect"
)

var (
	notAmounts = regexp.MustCompile(`(?i:(^|_)(status|code|version|times?|timestamp|duration|activity|seen|beat|epoch|expires|expiry|next_val|sequence|fence|fencing|nonce)(_|$))|(?i:_ms|_at)$|(At|Ms)$`)
	counters   = regexp.MustCompile(`(?i:(^|_)(attempts?|hits|misses|requests|calls|replays?|retries|duplicates|conflicts|collisions|waits|errors|failures|visits|views|logins?|bytes)(_|$))|(?i:(file|body|response)_size)`)
	notEffects = regexp.MustCompile(`(?i)(^|_)(logs?|audits?|trails?|requests?|access|history|attempts?|hits?|visits?|sessions?|metrics?|stats?|activit(y|ies)|calls?|traces?|replays?|retr(y|ies)|responses?|nonces?|idempotency|cache|limits?|limiters?|throttles?|buckets?)(_|$)`)
	capital    = regexp.MustCompile(`([a-z])([A-Z])`)
	namesRow   = regexp.MustCompile(`(^|[_.])[iI][dD]$|I[dD]$`)
	separators = strings.NewReplacer(":", "_", ".", "_", " ", "_")
)

// Bookkeeping reports whether the name of a place sounds like a log, a counter, a time or an id.
func Bookkeeping(p effect.Place, store effect.Store) bool {
	name := separators.Replace(p.Column)
	if store == effect.Redis {
		name = separators.Replace(p.String())
	} else if notEffects.MatchString(separators.Replace(capital.ReplaceAllString(p.Table, "${1}_$2"))) {
		return true
	}
	return notAmounts.MatchString(name) || counters.MatchString(name) || namesRow.MatchString(p.Column)
}

// Harmless reports whether the releases with version 1 let an ambiguous difference pass.
func Harmless(d effect.Difference) bool {
	isAmount := func(column string) bool { return !Bookkeeping(effect.Place{Column: column}, d.Store) }
	inJSON := strings.Contains(d.Column, ".") && !strings.HasSuffix(d.Column, evidence.Length)
	switch {
	case d.Class != effect.Ambiguous:
		return false
	case d.During == effect.Tested && (!d.Existing || d.Queue || d.Usual):
		return true
	case d.During != effect.Tested && !d.Steady, d.During == effect.Repetition && !d.Usual && (d.Sum || !d.Existing):
		return true
	case d.Store == effect.Redis && (!d.Sum || d.ByOne && !d.Taken), inJSON && d.ByOne:
		return true
	}
	return Bookkeeping(d.Place, d.Store) && !slices.ContainsFunc(d.Amounts, isAmount)
}
