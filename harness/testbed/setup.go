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
	mu    sync.Mutex
	run   map[string]string // nil before the requests for the run were sent
	users map[int64]map[string]string
	keys  target.Saved
	took  time.Duration // see SetupTook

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
	b.setup.run = nil
}

// Saved is what the setup requests have saved for a sender.
func (b *Testbed) Saved(s target.Sender) map[string]string {
	b.setup.mu.Lock()
	defer b.setup.mu.Unlock()
	return b.setup.keys[s]
}

// SetUp sends the setup requests of the target file for senders that have not had theirs yet. limit delays the requests; nil does not. sent is called
// after each sender; it may be nil. An error says which field of the target file to correct.
func (b *Testbed) SetUp(ctx context.Context, senders []target.Sender, limit *rate.Limiter, sent func()) error {
	if len(b.Target.Setup) == 0 {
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

	// send sends the requests of a scope, one after the other, and returns the values with those known before.
	send := func(ctx context.Context, scope target.SetupFor, key string, user int64, known map[string]string) (map[string]string, error) {
		values := maps.Clone(known)
		for _, place := range b.Target.Steps(scope) {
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
				saved, err = b.sendSetup(within, client, place, users[user].Headers, target.Values{Key: key, Saved: values})
				if err == nil && len(b.Replicas) > 0 {
					b.Attached().Served.Add(b.Replicas[len(b.Replicas)-1].Process())
				}
				var limited limitedError
				return errors.As(err, &limited), limited.retryAfter
			})
			if errors.As(gaveUp, new(throttle.Error)) {
				return nil, refusedStep{gaveUp, place}
			}
			if err = cmp.Or(gaveUp, err); err != nil {
				return nil, err
			}
			maps.Copy(values, saved)
		}
		return values, nil
	}
	name := func(user int64) string {
		if n := int(user) - 1; n >= 0 && n < len(b.Target.Users) && b.Target.Users[n].Name != "" {
			return b.Target.Users[n].Name
		}
		return strconv.FormatInt(user, 10)
	}
	var err error
	if s.run == nil {
		first := b.Accounts.Users[0].ID
		if s.run, err = send(ctx, target.SetupForRun, b.Target.Key.NewKey(), first, map[string]string{target.UserField: name(first)}); err != nil {
			return err
		}
		s.users, s.keys = map[int64]map[string]string{}, target.Saved{}
	}
	for _, sender := range senders {
		if s.users[sender.User] != nil {
			continue
		}
		known := maps.Clone(s.run)
		if sender.User != b.Accounts.Users[0].ID { // the session of the run is that of the first user
			browser.Jar(known).Forget()
		}
		known[target.UserField] = name(sender.User)
		if s.users[sender.User], err = send(ctx, target.SetupForUser, b.Target.Key.NewKey(), sender.User, known); err != nil {
			delete(s.users, sender.User)
			return err
		}
	}
	var saving sync.Mutex // guards keys
	forKey := func(ctx context.Context, sender target.Sender) error {
		values, err := send(ctx, target.SetupForKey, sender.Key, sender.User, s.users[sender.User])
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
	began := time.Now()
	if err := forKey(ctx, left[0]); err != nil {
		return err
	}
	took, requests := time.Since(began), len(b.Target.Steps(target.SetupForKey))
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
	urls := b.URLs()
	if b.setup.atFirst.Load() {
		urls = urls[:1]
	}
	req, err := b.Target.SetupRequest(place, urls[len(urls)-1], user, v)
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
	saved, err := b.Target.ReadSetup(place, resp, body)
	if err == nil {
		err = b.Target.ReadSetupCalls(place, calls.Take(), saved)
	}
	if err != nil {
		return nil, refusedStep{fmt.Errorf("%s: %w", b.Target.File(), b.withCallTrouble(err)), place}
	}
	return saved, nil
}

// refusedStep is the error of a setup request whose answer is of no use.
type refusedStep struct {
	error
	place int
}

func (e refusedStep) Unwrap() error { return e.error }

// SetupStep is the place of the request in the target file.
func (e refusedStep) SetupStep() int { return e.place }
