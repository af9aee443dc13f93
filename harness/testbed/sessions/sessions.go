// Package sessions finds where a service keeps the sessions of its clients, by the cookies that pass and the records
// that change. Package effect has the rule.
package sessions

import (
	"crypto/sha256"
	"encoding/base64"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/idemstorm/idemstorm/harness/judge/effect"
)

// mostIdentities bounds the memory. Each request brings its own again.
const mostIdentities = 1 << 14

// Finder is safe for concurrent use. The zero value is ready.
type Finder struct {
	// Keys may have encrypted the cookies. Set them before the first use.
	Keys [][]byte

	mu         sync.Mutex
	identities map[string]bool
	found      []effect.Session
	forms      map[effect.Session]*form
}

// Hear notes the cookies of a request and of its answer.
func (f *Finder) Hear(request, answer http.Header) {
	pairs := strings.Split(strings.Join(request.Values("Cookie"), ";"), ";")
	for _, line := range answer.Values("Set-Cookie") {
		pair, _, _ := strings.Cut(line, ";")
		pairs = append(pairs, pair)
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.identities == nil || len(f.identities) > mostIdentities {
		f.identities = map[string]bool{}
	}
	for _, pair := range pairs {
		_, value, _ := strings.Cut(pair, "=")
		for _, id := range identitiesIn(value, f.Keys) {
			f.identities[id] = true
		}
	}
}

// identitiesIn reads a cookie that may be escaped, signed, encrypted or in base64. A store may keep only a hash.
func identitiesIn(value string, keys [][]byte) (list []string) {
	plain, _ := url.PathUnescape(value) // what cannot be read names nothing
	decoded, _ := base64.StdEncoding.DecodeString(plain)
	for _, id := range effect.Identity.FindAllString(plain+" "+string(decoded)+" "+decrypt(decoded, keys), -1) {
		list = append(list, id, fmt.Sprintf("%x", sha256.Sum256([]byte(id))))
	}
	return list
}

func (f *Finder) inCookie(id string) bool { return f.identities[id] }

// Names reports whether a cookie has had the identity of a record.
func (f *Finder) Names(c effect.Change) bool {
	f.mu.Lock()
	defer f.mu.Unlock()
	_, named := c.NamedBy(f.inCookie)
	return named
}

// Find looks at some changes, and returns all that was found so far.
func (f *Finder) Find(changes ...effect.Change) []effect.Session {
	f.mu.Lock()
	defer f.mu.Unlock()
	if len(f.identities) == 0 {
		return slices.Clone(f.found)
	}
	now := time.Now()
	for _, c := range changes {
		s, found := effect.FindSession(c, f.inCookie, now)
		if found {
			f.learn(s, c)
		}
	}
	return slices.Clone(f.found)
}

// Shared lists the sessions among which some changes leave a record that no cookie has named, and that is less like the
// named ones than it must be.
func (f *Finder) Shared(changes []effect.Change, least Likeness) (shared []effect.Session) {
	known := effect.Declared{Sessions: f.Find()}
	seen := map[[2]string]bool{}
	for _, c := range slices.Backward(changes) {
		record := [2]string{c.Table, c.Row}
		stays := !seen[record] && c.New != nil
		seen[record] = true
		s, found := known.SessionOf(c)
		if found && stays && !f.Names(c) && !slices.Contains(shared, s) && f.likeness(s, c) < least {
			shared = append(shared, s)
		}
	}
	return shared
}
