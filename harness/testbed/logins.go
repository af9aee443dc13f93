package testbed

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/idemstorm/idemstorm/harness/provider/browser"
	"github.com/idemstorm/idemstorm/harness/target"
)

// loginID tells the setup requests of one user, or of the run, from others.
type loginID struct {
	steps string
	user  int64
	ofRun bool
}

// login is what some setup requests have saved.
type login struct {
	of      *target.Target // which has those requests
	key     string
	account target.Account
	values  map[string]string // as at first
	gave    map[int][]string  // the names of the tokens and cookies among them, by the place of their request
	tried   time.Time         // when it was last sent
	away    time.Time         // since when it has failed without a refusal; zero if it has not

	ofKey    bool
	recorded *target.Relogin // nil if the testbed has sent it
}

// Logins gets new tokens for those that have expired. Requests are planned with the first ones, and Current replaces
// those. All methods of a nil *Logins leave the tokens as they are.
type Logins struct {
	bed     *Testbed
	current atomic.Pointer[strings.Replacer] // nil before the first renewal
	off     atomic.Bool
	late    atomic.Bool // a request has met an expiry since Refresh
	wasAway atomic.Bool // see WasAway

	mu     sync.Mutex // guards the following
	all    []*login
	newest map[string]string // by each earlier token
}

func newLogins(b *Testbed) *Logins {
	l := &Logins{bed: b}
	l.forget()
	return l
}

const (
	// shortestToken is for how long a token is taken to last at least. An earlier 401 has another cause.
	shortestToken = time.Second
	// longestAway is for how long requests wait for a log-in that fails.
	longestAway = 30 * time.Second
	// keysWithLogin bounds the log-ins of single keys that are kept, the latest ones.
	keysWithLogin = 32
)

// forget follows a rewind, which may have removed the sessions.
func (l *Logins) forget() {
	if l == nil {
		return
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	l.all, l.newest = nil, map[string]string{}
	l.current.Store(nil)
}

// add keeps a log-in that has just been sent. saved has what each of its requests has given.
func (l *Logins) add(done *login, saved map[int]map[string]string) {
	if l == nil {
		return
	}
	done.gave, done.tried = tokensOf(done, saved), time.Now()
	l.mu.Lock()
	defer l.mu.Unlock()
	if len(done.gave) > 0 {
		l.all = append(l.all, done)
	}
	isOfKey := func(other *login) bool { return other.ofKey }
	if oldest := slices.IndexFunc(l.all, isOfKey); oldest >= 0 && len(l.all)-oldest > keysWithLogin {
		l.all = slices.Delete(l.all, oldest, oldest+1)
	}
}

// tokensOf leaves out the cookies of a single key, since one may name its cart.
func tokensOf(done *login, saved map[int]map[string]string) map[int][]string {
	gave := map[int][]string{}
	for place, values := range saved {
		names := done.of.Credentials(place)
		if !done.ofKey {
			names = append(names, browser.Jar(values).Entries()...)
		}
		if len(names) > 0 {
			gave[place] = names
		}
	}
	return gave
}

// Stop ends the renewals, for an experiment that must see a lost session.
func (l *Logins) Stop() {
	if l != nil {
		l.off.Store(true)
	}
}

// Renewed reports whether any token was replaced.
func (l *Logins) Renewed() bool { return l != nil && l.current.Load() != nil }

// Current replaces each token in a text by its newest successor.
func (l *Logins) Current(text string) string {
	if l == nil {
		return text
	}
	if newest := l.current.Load(); newest != nil {
		return newest.Replace(text)
	}
	return text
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

// Send puts the newest tokens into the headers of a request, and calls send. After a 401 for an expired token, it does both again.
func (l *Logins) Send(ctx context.Context, headers http.Header, send func() (status int)) {
	attempt := func() int {
		if l.Renewed() {
			for name, values := range headers {
				headers[name] = nil // another request may have the same list
				for _, value := range values {
					headers[name] = append(headers[name], l.Current(value))
				}
			}
		}
		return send()
	}
	switch status := attempt(); {
	case l == nil:
	case status == http.StatusUnauthorized && l.Renew(ctx, fmt.Sprint(headers)):
		attempt()
	case status/100 == 2:
		target.ReloginOf(l.bed.Target).NoteSuccess()
	}
}

// Renew follows a 401 for a request with some headers. It reports whether one of their tokens has a successor.
func (l *Logins) Renew(ctx context.Context, headers string) bool {
	if l == nil || l.off.Load() {
		return false
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.Current(headers) != headers { // another request has met the expiry first
		return true
	}
	l.addRecorded()
	for _, done := range slices.Backward(l.all) {
		if time.Since(done.tried) >= shortestToken && l.isIn(headers, done) {
			l.logIn(ctx, done)
			done.recorded.NoteExpiry()
			l.late.Store(true)
			break
		}
	}
	return l.Current(headers) != headers
}

// IsAway reports whether the log-in for a token in some headers has lately failed without a refusal.
func (l *Logins) IsAway(headers string) bool {
	if l == nil || l.off.Load() {
		return false
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.Current(headers) != headers ||
		slices.ContainsFunc(l.all, func(done *login) bool { return time.Since(done.away) < longestAway && l.isIn(headers, done) })
}

// WasAway reports whether IsAway has ever held.
func (l *Logins) WasAway() bool { return l != nil && l.wasAway.Load() }

// addRecorded adds the log-in of a recording, once its token has worked.
func (l *Logins) addRecorded() {
	r := target.ReloginOf(l.bed.Target)
	if !r.HasWorked() || slices.ContainsFunc(l.all, func(done *login) bool { return done.recorded == r }) {
		return
	}
	done := &login{of: &r.Target, account: l.bed.Accounts.Users[0], values: map[string]string{}, recorded: r}
	for _, values := range r.Saved {
		maps.Copy(done.values, values)
	}
	done.gave = tokensOf(done, r.Saved)
	l.all = append(l.all, done)
}

func (l *Logins) isIn(headers string, done *login) bool {
	for _, names := range done.gave {
		for _, name := range names {
			if token := l.Current(done.values[name]); token != "" && strings.Contains(headers, token) {
				return true
			}
		}
	}
	return false
}

// AreDue reports whether tokens are known to expire, and one may be about to.
func (l *Logins) AreDue() bool {
	if l == nil || l.off.Load() || !l.Renewed() && !target.ReloginOf(l.bed.Target).HasExpired() {
		return false
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	l.addRecorded()
	return l.late.Load() || slices.ContainsFunc(l.all, func(done *login) bool { return !done.ofKey && time.Since(done.tried) >= shortestToken })
}

// Refresh precedes an operation. It renews tokens early, since a trial may hold the log-in.
func (l *Logins) Refresh(ctx context.Context) {
	if !l.AreDue() {
		return
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	l.late.Store(false)
	for _, done := range l.all {
		if !done.ofKey {
			l.logIn(ctx, done)
		}
	}
}

// RenewAll logs each user in again.
func (l *Logins) RenewAll(ctx context.Context) {
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, done := range l.all {
		l.logIn(ctx, done)
	}
}

// logIn repeats only the requests that have given a token, since others may do work. A refusal leaves the old token.
func (l *Logins) logIn(ctx context.Context, done *login) {
	client := newSetupClient()
	defer client.CloseIdleConnections()
	client.Timeout = setupWithin
	var away time.Time
	for _, place := range slices.Sorted(maps.Keys(done.gave)) {
		names, old := done.gave[place], l.renew(done.values)
		sent := maps.Clone(old)
		maps.DeleteFunc(sent, func(name, _ string) bool { return slices.Contains(names, name) })
		saved, err := l.bed.sendSetupOf(ctx, done.of, client, place, done.account.Headers, target.Values{Key: done.key, Saved: sent})
		if refused, _ := errors.AsType[refusedStep](err); errors.Is(err, ErrUnreachable) || refused.status >= http.StatusInternalServerError {
			away = cmp.Or(done.away, time.Now())
			l.wasAway.Store(true)
		}
		for _, name := range names {
			if err == nil && saved[name] != old[name] && saved[name] != "" && old[name] != "" {
				l.bed.Target.Redactor().Learn(http.Header{"Authorization": {saved[name]}})
				l.replace(old[name], saved[name])
			}
		}
	}
	done.tried, done.away = time.Now(), away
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

// PastFirstExpiry repeats a trial during which a token has first expired, since the log-in has taken part in it.
func PastFirstExpiry[T any](l *Logins, forget func(), trial func() (T, error)) (T, error) {
	before := l.Renewed()
	result, err := trial()
	if err != nil || before || !l.Renewed() {
		return result, err
	}
	forget()
	return trial()
}
