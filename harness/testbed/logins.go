package testbed

import (
	"context"
	"maps"
	"net/http"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/idemstorm/idemstorm/harness/target"
)

// loginID tells the setup requests of one user, or of the run, from others.
type loginID struct {
	steps string
	user  int64
	ofRun bool
}

// login is what those requests have saved.
type login struct {
	loginID
	places  []int
	key     string
	account target.Account
	values  map[string]string // as at first
}

// Logins gets new tokens for those that have expired. Requests are planned with the first ones, and Current replaces
// those. All methods of a nil *Logins leave the tokens as they are.
type Logins struct {
	bed     *Testbed
	current atomic.Pointer[strings.Replacer] // nil before the first renewal

	mu     sync.Mutex // guards the following
	all    []*login
	newest map[string]string   // by each earlier token
	tried  map[int64]time.Time // when each user has last logged in
	gotNew map[int64]time.Time // and got a new token
}

// NewLogins returns those for Testbed.Logins.
func NewLogins(b *Testbed) *Logins {
	return &Logins{bed: b, newest: map[string]string{}, tried: map[int64]time.Time{}, gotNew: map[int64]time.Time{}}
}

// shortestToken is for how long a token is taken to last at least. An earlier 401 has another cause.
const shortestToken = time.Second

func (l *Logins) add(done *login) {
	if l == nil {
		return
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	l.all, l.tried[done.user] = append(l.all, done), time.Now()
}

// Renewed reports whether any token was replaced.
func (l *Logins) Renewed() bool { return l != nil && l.current.Load() != nil }

// Current replaces each token in a text by its newest successor.
func (l *Logins) Current(text string) string {
	if !l.Renewed() {
		return text
	}
	return l.current.Load().Replace(text)
}

func (l *Logins) renew(values map[string]string) map[string]string {
	if !l.Renewed() {
		return values
	}
	values = maps.Clone(values)
	for name, value := range values {
		values[name] = l.Current(value)
	}
	return values
}

// Send calls send, and once more if that has got a 401 and the user has a newer token.
func (l *Logins) Send(ctx context.Context, user int64, send func() (status int)) {
	if sent := time.Now(); send() == http.StatusUnauthorized && l.Renew(ctx, user, sent) {
		send()
	}
}

// Renew follows a 401. It reports whether the user has a token that is newer than the request.
func (l *Logins) Renew(ctx context.Context, user int64, sent time.Time) bool {
	if l == nil {
		return false
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, of := range []int64{user, 0} { // 0 stands for the run
		if l.gotNew[of].Before(sent) && time.Since(l.tried[of]) >= shortestToken {
			l.logIn(ctx, func(done *login) bool { return done.user == of })
		}
		if l.gotNew[of].After(sent) {
			return true
		}
	}
	return false
}

// RenewAll logs each user in again.
func (l *Logins) RenewAll(ctx context.Context) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.logIn(ctx, func(*login) bool { return true })
}

// logIn repeats only the requests that have given a token, since others may do work. A refusal leaves the old token.
func (l *Logins) logIn(ctx context.Context, chosen func(*login) bool) {
	client := newSetupClient()
	defer client.CloseIdleConnections()
	client.Timeout = setupWithin
	for _, done := range l.all {
		for _, place := range done.places {
			names := l.bed.Target.Credentials(place)
			if len(names) == 0 || !chosen(done) {
				continue
			}
			old := l.renew(done.values)
			sent := maps.Clone(old)
			maps.DeleteFunc(sent, func(name, _ string) bool { return slices.Contains(names, name) })
			saved, err := l.bed.sendSetup(ctx, client, place, done.account.Headers, target.Values{Key: done.key, Saved: sent})
			l.tried[done.user] = time.Now()
			for _, name := range names {
				if err == nil && saved[name] != old[name] {
					l.replace(old[name], saved[name])
					l.gotNew[done.user] = time.Now()
				}
			}
		}
	}
}

func (l *Logins) replace(old, now string) {
	l.newest[old] = now
	var pairs []string
	for earlier, successor := range l.newest {
		if successor == old {
			l.newest[earlier] = now
		}
		pairs = append(pairs, earlier, l.newest[earlier])
	}
	l.current.Store(strings.NewReplacer(pairs...))
}
