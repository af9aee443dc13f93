// Package notify finds the channels that SQL texts send notifications on. PostgreSQL cannot listen on all channels, so
// whoever wants to hear a NOTIFY statement must know its channel before it commits.
package notify

import (
	"maps"
	"regexp"
	"slices"
	"strings"
	"sync"
)

// Builtin is the name of PostgreSQL's own pg_notify while the capture has put a function in its place.
const Builtin = "idemstorm_capture_notify"

// Use is a place in SQL that sends a notification.
type Use struct {
	Channel string // "" if it is computed
	Call    bool   // by the name pg_notify, and not by the statement NOTIFY
}

const gap = `(?:\s|/\*.*?\*/|--[^\n]*\n)*`

var (
	statement = regexp.MustCompile(`(?is)\bnotify\b` + gap + `(?:"((?:[^"]|"")+)"|([\pL_][\pL\d_$]*?))` + gap +
		`(?:[,;')]|\$\w*\$|--[^\n]*$|$)`)
	// composed is the beginning of a statement that is put together from texts.
	composed = regexp.MustCompile(`(?i)(?:'|\$)\s*notify\s+"?\w*(?:'\s*(?:\|\||,)|%)`)
	call     = regexp.MustCompile(`(?i)\b(pg_notify|` + Builtin + `)"?\s*\(\s*(?:'((?:[^']|'')+)'(?:::\w+)?\s*,)?`)
)

// Find lists the uses in a text, also those in comments and strings: listening on a wrong channel does no harm.
func Find(sql string) (uses []Use) {
	if !strings.Contains(strings.ToLower(sql), "notify") {
		return nil
	}
	for _, m := range statement.FindAllStringSubmatch(sql, -1) {
		uses = append(uses, Use{Channel: strings.ReplaceAll(m[1], `""`, `"`) + lowerASCII(m[2])})
	}
	if composed.MatchString(sql) {
		uses = append(uses, Use{})
	}
	for _, m := range call.FindAllStringSubmatch(sql, -1) {
		uses = append(uses, Use{Channel: strings.ReplaceAll(m[2], "''", "'"), Call: m[1] != Builtin})
	}
	return uses
}

// lowerASCII folds a name as PostgreSQL does.
func lowerASCII(name string) string {
	return strings.Map(func(r rune) rune {
		if r >= 'A' && r <= 'Z' {
			return r - 'A' + 'a'
		}
		return r
	}, name)
}

// MostChannels bounds the channels that are kept, and listened on. Further ones count as computed.
const MostChannels = 10_000

// Uses keeps the uses in the statements of a service, since one that was prepared early runs later without its text.
// The zero value is ready, and its methods may be called from several goroutines.
type Uses struct {
	mu      sync.Mutex
	seen    map[Use]bool
	watcher func([]Use)
}

// ReadSQL takes the text of a statement before the database gets it, and returns when the watcher has.
func (u *Uses) ReadSQL(sql string) {
	uses := Find(sql)
	if len(uses) == 0 {
		return
	}
	u.mu.Lock()
	if u.seen == nil {
		u.seen = map[Use]bool{}
	}
	for _, use := range uses {
		if !u.seen[use] && len(u.seen) >= MostChannels {
			use.Channel = ""
		}
		u.seen[use] = true
	}
	watcher := u.watcher
	u.mu.Unlock()
	if watcher != nil {
		watcher(uses)
	}
}

// Watch gives the uses of each later statement to a function, or to none (nil).
func (u *Uses) Watch(watcher func([]Use)) {
	u.mu.Lock()
	defer u.mu.Unlock()
	u.watcher = watcher
}

// Seen lists the uses so far.
func (u *Uses) Seen() []Use {
	u.mu.Lock()
	defer u.mu.Unlock()
	return slices.Collect(maps.Keys(u.seen))
}
