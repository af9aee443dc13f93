package rig

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/idemstorm/idemstorm/harness/base/linger"
	"github.com/idemstorm/idemstorm/harness/base/redact"
	"github.com/idemstorm/idemstorm/harness/base/tempdir"
	"github.com/idemstorm/idemstorm/harness/engine/explore"
	"github.com/idemstorm/idemstorm/harness/engine/service"
	"github.com/idemstorm/idemstorm/harness/facts/evidence"
	"github.com/idemstorm/idemstorm/harness/facts/journal"
	"github.com/idemstorm/idemstorm/harness/facts/schedule"
	"github.com/idemstorm/idemstorm/harness/judge/effect"
	"github.com/idemstorm/idemstorm/harness/judge/invariant"
	"github.com/idemstorm/idemstorm/harness/target"
	"github.com/idemstorm/idemstorm/harness/testbed"
)

// testbeds counts the explorations of this process.
var testbeds atomic.Int64

// recorder gathers the facts that no single schedule shows, and saves all facts.
type recorder struct {
	*system
	Facts        invariant.ExplorationFacts
	Opening      []evidence.Account
	Logs         atomic.Pointer[service.LogMarks] // at the beginning of the latest schedule
	awaitsLog    sync.Once                        // only the first finding is shown
	Testbed      int64                            // tells its facts from those of other explorations in the same file
	closeJournal func(context.Context) error      // nil if it could not be opened
}

func (x *recorder) openJournal(context.Context) (err error) {
	x.closeJournal, err = x.Opts.openJournal()
	return err
}

// openJournal begins the file of facts for all explorations with these options, unless another one has. The file stays
// in a private folder until all of its secrets are known.
func (o *Options) openJournal() (closeJournal func(context.Context) error, err error) {
	if o.FactsDir == "" || o.journal != nil {
		return func(context.Context) error { return nil }, nil
	}
	earlier := filepath.Join(o.FactsDir, FileFacts)
	if err := errors.Join(os.MkdirAll(o.FactsDir, 0o755), os.RemoveAll(earlier)); err != nil {
		return nil, fmt.Errorf("create the directory for the result: %w", err)
	}
	private, err := tempdir.New("idemstorm-facts-")
	if err != nil {
		return nil, err
	}
	w, err := journal.Create(filepath.Join(private.Path, FileFacts))
	if err != nil {
		return nil, errors.Join(err, private.Remove())
	}
	o.journal = w
	return func(ctx context.Context) error {
		err := w.Close()
		if err == nil {
			err = publishFacts(ctx, o.Target.Redactor().Fork(), private.Path, o.FactsDir)
		}
		return errors.Join(err, private.Remove())
	}, nil
}

// Record saves facts, and notes their secrets, which the result may quote.
func (x *recorder) Record(e Entry) {
	x.Opts.journal.Add(e)
	secrets := x.Opts.Target.Redactor()
	secrets.Learn(e)
	if s := e.Schedule; s != nil {
		secrets.Keep(s.Key, target.Token(s.Key))
	}
}

// newClient makes the client of a server process, from 0. It notes the secrets of all answers, which rows may repeat.
func (x *sender) newClient(n int) *explore.Client {
	client := explore.NewClient(func() string { return x.Bed.URLs()[n] }, n+1, x.Contract)
	client.Limit = &x.Limit
	client.Saw = func(body []byte) { x.Opts.Target.Redactor().Learn(body) }
	explore.HearHeaders(client, testbed.Sessions(x.Bed).Hear)
	explore.SendLoggedIn(client, x.Bed.Logins.Send)
	return client
}

// publishFacts copies the facts without their secrets. If the copy leads to another verdict, it says so. It
// also does if an interruption leaves no time to find out.
func publishFacts(ctx context.Context, secrets *redact.Redactor, from, to string) error {
	changed := false
	write := func(tooRedacted bool) error {
		return journal.Copy(filepath.Join(from, FileFacts), filepath.Join(to, FileFacts), func(e Entry) Entry {
			out := redact.Value(secrets, e)
			changed = changed || !reflect.DeepEqual(out, e)
			out.TooRedacted = tooRedacted
			return out
		})
	}
	if err := write(false); err != nil || !changed || haveSameVerdict(ctx, from, to) {
		return err
	}
	return write(true)
}

func haveSameVerdict(ctx context.Context, dir, other string) bool {
	ctx, end := linger.Reading(ctx, longestRejudge)
	defer end()
	var a Rejudged
	var judging sync.WaitGroup
	judging.Go(func() { a = rejudge(ctx, dir, func(*effect.Declared) {}) })
	b := rejudge(ctx, other, func(*effect.Declared) {})
	judging.Wait()
	return ctx.Err() == nil && slices.EqualFunc(a.searches, b.searches, sameVerdict)
}

const longestRejudge = 10 * time.Minute

func sameVerdict(a, b rejudgedSearch) bool {
	sameRule := func(v, w schedule.Violation) bool { return v.Invariant == w.Invariant }
	return slices.EqualFunc(a.Violated, b.Violated, sameRule) && (len(a.Open) > 0) == (len(b.Open) > 0)
}
