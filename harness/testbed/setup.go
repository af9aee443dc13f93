package testbed

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strconv"
	"sync"
	"sync/atomic"
	"time"

	"golang.org/x/sync/errgroup"
	"golang.org/x/time/rate"

	"github.com/idemstorm/idemstorm/harness/base/answerlimit"
	"github.com/idemstorm/idemstorm/harness/base/throttle"
	"github.com/idemstorm/idemstorm/harness/facts/contract"
	"github.com/idemstorm/idemstorm/harness/provider/browser"
	"github.com/idemstorm/idemstorm/harness/sandbox/seal"
	"github.com/idemstorm/idemstorm/harness/target"
)

const (
	setupWithin  = 10 * time.Second // bound on a setup request that runs alone
	setupClients = 16               // setup requests at a time, at most
)

// setup is what the setup requests of a testbed have saved.
type setup struct {
	mu     sync.Mutex
	logins map[loginID]map[string]string // what they have saved; nil before the first request
	keys   target.Saved
	took   time.Duration // see SetupTook

	atFirst atomic.Bool // the requests go to the first server, whose files are being watched
}

// SetupTook is the shortest time that the setup requests of one key have taken alone; 0 if there were none.
func (b *Testbed) SetupTook() time.Duration {
	b.setup.mu.Lock()
	defer b.setup.mu.Unlock()
	return b.setup.took
}

// ForgetSetup is for the harness itself. After a rewind, all setup requests must be sent again.
func (b *Testbed) ForgetSetup() {
	b.setup.mu.Lock()
	defer b.setup.mu.Unlock()
	b.setup.logins = nil
	b.Logins.forget()
}

// Saved is what the setup requests have saved for a sender.
func (b *Testbed) Saved(s target.Sender) map[string]string {
	b.setup.mu.Lock()
	defer b.setup.mu.Unlock()
	return b.Logins.renew(b.setup.keys[s])
}

// SetUp sends the setup requests of the target file for senders that have not had theirs yet. limit delays the requests; nil does not. sent is called
// after each sender; it may be nil. An error says which field of the target file to correct.
func (b *Testbed) SetUp(ctx context.Context, senders []target.Sender, limit *rate.Limiter, sent func()) error {
	if b.Logins.Refresh(ctx); len(b.Target.Setup) == 0 {
		return nil
	}
	s := &b.setup
	s.mu.Lock()
	defer s.mu.Unlock()
	client := newSetupClient()
	defer client.CloseIdleConnections()
	users := map[int64]target.Account{}
	for _, user := range b.Accounts.Users {
		users[user.ID] = user
	}

	clients := 1 // a service may answer them one after the other, so each may take as long as all

	// send sends some requests, one after the other, and returns the values with those known before.
	send := func(ctx context.Context, places []int, sender target.Sender, known map[string]string) (map[string]string, error) {
		values, gave := maps.Clone(known), map[int]map[string]string{}
		for _, place := range places {
			if limit != nil {
				if err := limit.Wait(ctx); err != nil {
					return nil, err
				}
			}
			var saved map[string]string
			var err error
			gaveUp := throttle.Do(ctx, func() (bool, string) {
				within, cancel := context.WithTimeout(ctx, time.Duration(clients)*setupWithin)
				defer cancel()
				for range 2 { // again with a new token, if the old one has expired
					v := target.Values{Key: sender.Key, Saved: b.Logins.renew(values)}
					saved, err = b.sendSetup(within, client, place, users[sender.User].Headers, v)
					if refused, _ := errors.AsType[refusedStep](err); refused.status != http.StatusUnauthorized || !b.Logins.Renew(within, fmt.Sprint(v.Saved)) {
						break
					}
				}
				if err == nil && len(b.Replicas) > 0 {
					b.Attached().Served.Add(b.Replicas[len(b.Replicas)-1].Process())
				}
				var limited limitedError
				return errors.As(err, &limited), limited.retryAfter
			})
			if errors.As(gaveUp, new(throttle.Error)) {
				return nil, refusedStep{error: gaveUp, place: place}
			}
			if err = cmp.Or(gaveUp, err); err != nil {
				return nil, err
			}
			gave[place] = saved
			maps.Copy(values, saved)
		}
		ofKey := len(places) > 0 && slices.Equal(places, b.Target.StepsOf(sender, target.SetupForKey))
		b.Logins.add(&login{of: &b.Target, key: sender.Key, account: users[sender.User], values: values, ofKey: ofKey}, gave)
		return values, nil
	}
	name := func(user int64) string {
		if n := int(user) - 1; n >= 0 && n < len(b.Target.Users) && b.Target.Users[n].Name != "" {
			return b.Target.Users[n].Name
		}
		return strconv.FormatInt(user, 10)
	}
	if s.logins == nil {
		s.logins, s.keys = map[loginID]map[string]string{}, target.Saved{}
	}

	// logIn sends the requests of a user or of the run, unless that was done, and returns their values.
	logIn := func(id loginID, places []int, user int64, known map[string]string) (map[string]string, error) {
		if s.logins[id] == nil {
			known[target.UserField] = name(user)
			values, err := send(ctx, places, target.Sender{Key: b.Target.Key.NewKey(), User: user}, known)
			if err != nil {
				return nil, err
			}
			s.logins[id] = values
		}
		return s.logins[id], nil
	}
	first, ofUsers := b.Accounts.Users[0].ID, target.Saved{}
	for _, sender := range senders {
		if sender.Key = ""; ofUsers[sender] != nil {
			continue
		}
		ofRun, ofUser := b.Target.StepsOf(sender, target.SetupForRun), b.Target.StepsOf(sender, target.SetupForUser)
		known, err := logIn(loginID{steps: fmt.Sprint(ofRun), ofRun: true}, ofRun, first, map[string]string{})
		if err != nil {
			return err
		}
		if known = maps.Clone(known); sender.User != first { // the session of the run is that of the first user
			browser.Jar(known).Forget()
		}
		if ofUsers[sender], err = logIn(loginID{steps: fmt.Sprint(ofRun, ofUser), user: sender.User}, ofUser, sender.User, known); err != nil {
			return err
		}
	}
	var saving sync.Mutex // guards keys
	forKey := func(ctx context.Context, sender target.Sender) error {
		known := ofUsers[target.Sender{User: sender.User, Setup: sender.Setup}]
		values, err := send(ctx, b.Target.StepsOf(sender, target.SetupForKey), sender, known)
		if err != nil {
			return err
		}
		saving.Lock()
		defer saving.Unlock()
		s.keys[sender] = values
		if sent != nil {
			sent()
		}
		return nil
	}
	left := slices.DeleteFunc(slices.Clone(senders), func(sender target.Sender) bool { return s.keys[sender] != nil })
	if len(left) == 0 {
		return nil
	}
	stepsOf := func(sender target.Sender) int { return len(b.Target.StepsOf(sender, target.SetupForKey)) }
	timed := max(0, slices.IndexFunc(left, func(sender target.Sender) bool { return stepsOf(sender) > 0 }))
	left[0], left[timed] = left[timed], left[0]
	began := time.Now()
	if err := forKey(ctx, left[0]); err != nil {
		return err
	}
	took, requests := time.Since(began), stepsOf(left[0])
	if requests > 0 && (s.took == 0 || took < s.took) {
		s.took = took
	}
	if !b.Target.SavesFromCalls() { // otherwise only its time tells which request has made a call
		clients = fitClients(took, requests)
	}
	group, sending := errgroup.WithContext(ctx)
	group.SetLimit(clients)
	for _, sender := range left[1:] {
		group.Go(func() error { return forKey(sending, sender) })
	}
	return group.Wait()
}

func newSetupClient() *http.Client {
	return &http.Client{Transport: seal.Transport(&http.Transport{MaxIdleConnsPerHost: setupClients}), CheckRedirect: contract.NoRedirects}
}

// SetUpAgain repeats all setup requests of a key. A request that is refused now, such as a sign-up, leaves its earlier
// values. keeps names further values that stay.
func SetUpAgain(ctx context.Context, b *Testbed, key string, user target.Account, keeps func(name string) bool) error {
	b.setup.mu.Lock()
	defer b.setup.mu.Unlock()
	client := newSetupClient()
	defer client.CloseIdleConnections()
	client.Timeout = setupWithin
	sender, t := target.Sender{Key: key, User: user.ID}, b.Target
	values := maps.Clone(b.setup.keys[sender])
	for _, place := range slices.Concat(t.Steps(target.SetupForRun), t.Steps(target.SetupForUser), t.Steps(target.SetupForKey)) {
		saved, err := b.sendSetup(ctx, client, place, user.Headers, target.Values{Key: key, Saved: values})
		if errors.Is(err, ErrUnreachable) {
			return err
		}
		maps.DeleteFunc(saved, func(name, _ string) bool { return keeps(name) })
		maps.Copy(values, saved)
		b.setup.keys[sender] = values
	}
	return nil
}

// fitClients is how many setup requests to send at a time, after some took so long one after the other. Their queue
// stays well below the time limits that the service may have itself.
func fitClients(took time.Duration, requests int) int {
	each := max(time.Millisecond, took/time.Duration(max(1, requests)))
	return min(max(1, int(setupWithin/4/each)), setupClients)
}

// limitedError is a 429 to a setup request.
type limitedError struct{ retryAfter string }

func (limitedError) Error() string { return throttle.TooLittle }

// sendSetup sends one setup request, to the last server process, and reads the values from its answer.
func (b *Testbed) sendSetup(ctx context.Context, client *http.Client, place int, user map[string]string, v target.Values) (map[string]string, error) {
	return b.sendSetupOf(ctx, &b.Target, client, place, user, v)
}

func (b *Testbed) sendSetupOf(
	ctx context.Context, t *target.Target, client *http.Client, place int, user map[string]string, v target.Values,
) (map[string]string, error) {
	urls := b.URLs()
	if b.setup.atFirst.Load() {
		urls = urls[:1]
	}
	req, err := t.SetupRequest(place, urls[len(urls)-1], user, v)
	if err != nil {
		return nil, err
	}
	calls := b.Ledger.Record()
	defer calls.Stop()
	resp, err := client.Do(req.WithContext(ctx))
	if err != nil {
		return nil, fmt.Errorf("%w: %s: setup[%d].request: %w", ErrUnreachable, b.Target.File(), place, err)
	}
	defer resp.Body.Close()
	body, err := answerlimit.Read(resp.Body)
	if err != nil {
		return nil, fmt.Errorf("%w: %s: setup[%d].request: %w", ErrUnreachable, b.Target.File(), place, err)
	}
	if resp.StatusCode == http.StatusTooManyRequests {
		return nil, limitedError{resp.Header.Get("Retry-After")}
	}
	saved, err := t.ReadSetup(place, resp, body)
	if err == nil {
		err = t.ReadSetupCalls(place, calls.Take(), saved)
	}
	if err != nil {
		return nil, refusedStep{fmt.Errorf("%s: %w", b.Target.File(), b.withCallTrouble(err)), place, resp.StatusCode}
	}
	return saved, nil
}

// refusedStep is the error of a setup request whose answer is of no use.
type refusedStep struct {
	error
	place  int
	status int
}

func (e refusedStep) Unwrap() error { return e.error }

// SetupStep is the place of the request in the target file.
func (e refusedStep) SetupStep() int { return e.place }
