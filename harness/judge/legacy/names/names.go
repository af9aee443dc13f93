// Package names says what the name of a place sounds like. Only target files of version 1 are judged by that.
//
// The lists are frozen. A wrong guess is corrected by a declaration in the target file, never by another word here.
package names

import (
	"regexp"
	"strings"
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
func Bookkeeping(table, column string, inRedis bool) bool {
	name := separators.Replace(column)
	if inRedis {
		name = separators.Replace(strings.TrimSuffix(table+"."+column, "."))
	} else if notEffects.MatchString(separators.Replace(capital.ReplaceAllString(table, "${1}_$2"))) {
		return true
	}
	return notAmounts.MatchString(name) || counters.MatchString(name) || namesRow.MatchString(column)
}
