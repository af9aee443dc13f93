package effect

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/idemstorm/idemstorm/harness/facts/delta"
)

// A record is the session of a client if a cookie has its unguessable identity, if it expires, and if it holds nothing
// but times and one document. A framework saves such a document as a whole, and the last write wins. A cart, a wallet
// or a user has further columns, or does not expire. Only the record of a visit needs no deadline.

// Session says where a service keeps such records.
type Session struct {
	Table  string `json:"table"`
	Prefix string `json:"prefix,omitempty"` // of each identity
	Keys   bool   `json:"keys,omitempty"`   // they are in a store of keys
}

// Assumption is what a result says if it has set the records aside.
func (s Session) Assumption() string {
	return fmt.Sprintf("%s holds the sessions of clients, in which a write may be lost. To compare it, write once: [%s]",
		s.Place(), s.Place().Declaration())
}

// Identity matches a text that is too long to be guessed.
var Identity = regexp.MustCompile(`[\w-]{16,}`)

func isIdentity(text string) bool { return text != "" && Identity.FindString(text) == text }

func (c Change) identity() string { return strings.Trim(c.Row, `"`) }

// NamedBy reports whether the identity of a record ends with one that a cookie has.
func (c Change) NamedBy(inCookie func(string) bool) (prefix string, named bool) {
	id := c.identity()
	for at := range id {
		if inCookie(id[at:]) {
			return id[:at], c.Store.holdsRows() && !delta.IsDecimal(id[at:])
		}
	}
	return "", false
}

// FindSession reports whether a change shows where the sessions are.
func FindSession(c Change, inCookie func(string) bool, now time.Time) (s Session, found bool) {
	prefix, named := c.NamedBy(inCookie)
	if !named || c.Store.HoldsKeys() && prefix == "" { // no name would tell them from other keys
		return s, false
	}
	if randomWord.MatchString(prefix) { // a client has many of these, as with a hold for each seat
		return s, false
	}
	s = Session{Table: c.Table, Prefix: prefix, Keys: c.Store.HoldsKeys()}
	was, is := recordsOf(c)
	return s, s.has(c) && (c.Expires || was.endsAfter(now) || is.endsAfter(now) || was.isVisit || is.isVisit)
}

func (s Session) has(c Change) bool {
	id, hasPrefix := strings.CutPrefix(c.identity(), s.Prefix)
	if c.Table != s.Table || !hasPrefix || !isIdentity(id) || s.Keys && !c.Expires {
		return false
	}
	was, is := recordsOf(c)
	if c.Old == nil || c.New == nil {
		return was.fits || is.fits
	}
	return was.fits && is.fits && len(was.times) == len(is.times) // a first time, as in paid_at, is a state
}

// SessionOf finds the sessions to which a change belongs.
func (d Declared) SessionOf(c Change) (s Session, found bool) {
	at := slices.IndexFunc(d.Sessions, func(s Session) bool { return s.has(c) })
	if at < 0 || slices.Contains(d.Counted, c.Table) {
		return s, false
	}
	return d.Sessions[at], true
}

// SetsAside reports whether a change is in a session of which once names nothing.
func (d Declared) SetsAside(c Change) bool {
	_, found := d.SessionOf(c)
	return found && !d.namesOnceIn(c.TableName())
}

// WithoutSessions drops the changes that are set aside.
func (d Declared) WithoutSessions(changes []Change) []Change {
	return slices.DeleteFunc(slices.Clone(changes), d.SetsAside)
}
