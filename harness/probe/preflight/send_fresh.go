package preflight

import (
	"cmp"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"syscall"
	"time"

	"github.com/idemstorm/idemstorm/harness/base/process"
	"github.com/idemstorm/idemstorm/harness/engine/controls"
	"github.com/idemstorm/idemstorm/harness/engine/renew"
	"github.com/idemstorm/idemstorm/harness/engine/service"
	"github.com/idemstorm/idemstorm/harness/engine/wait"
	"github.com/idemstorm/idemstorm/harness/judge/effect"
	"github.com/idemstorm/idemstorm/harness/sandbox/launch"
	"github.com/idemstorm/idemstorm/harness/sandbox/seal"
	"github.com/idemstorm/idemstorm/harness/store"
	"github.com/idemstorm/idemstorm/harness/target"
	"github.com/idemstorm/idemstorm/harness/target/renewal"
	"github.com/idemstorm/idemstorm/harness/testbed"
	httpwire "github.com/idemstorm/idemstorm/harness/wire/http"
)

// This file sends a request under a new key, and examines the service if that is refused.

// examineWithin bounds each look at the service or its store after a refusal.
const examineWithin = 3 * time.Second

// sendFresh sends the request under a new key, after its setup. The refusal is nil if it has succeeded.
func (c *targetCheck) sendFresh(ctx context.Context, base string, afterSuccess bool) (key string, a service.Answer, _ *refusal) {
	var sent sentSQL
	release, _ := c.Bed.Attached().Control(sent.follow) // a path that cannot be followed only leaves the message shorter
	logs, calls, user := service.MarkLogs(c.Bed), c.Bed.Ledger.Follow(), c.Bed.Accounts.Users[0]
	key, err := c.NewKey(ctx, user)
	inSetup := err != nil
	if !inSetup {
		a, err = c.Ask(ctx, base, c.endpoint, target.Usual, user, key)
	}
	_ = release() // as above
	if err == nil && a.Refusal(c.Target) == "" {
		c.noteInVain(&sent, afterSuccess)
		c.noteReached(nil, &sent)
		return key, a, nil
	}
	r := &refusal{target: c.Target, base: base, answer: a, err: err, inSetup: inSetup, afterSuccess: afterSuccess}
	r.gotInventedAnswer = slices.ContainsFunc(calls(), func(call httpwire.Write) bool { return call.Undeclared })
	c.examine(ctx, r, key, &sent)
	isOurs := !c.Target.Running() && !c.Target.Consumes()
	if isOurs {
		wait.ForLog()
	}
	r.logged = logs.LastError() // before the server logs an error about our handshake
	if isOurs {
		c.examineServer(ctx, r)
	}
	c.noteReached(r, &sent)
	return key, a, r
}

// sendPlain sends the request under a new key. If that is refused, it tries the user's own key.
func (c *targetCheck) sendPlain(ctx context.Context, base string) (key string, _ *refusal) {
	key, _, refused := c.sendFresh(ctx, base, false)
	if refused == nil || refused.err != nil || c.Target.Key.Value == "" || !c.Target.MayRewind() {
		return key, refused
	}
	defer func(usual target.Target) { c.Target = usual }(c.Target)
	c.Target = c.Target.RenewedBy(renewal.Way{Identical: true})
	if _, _, again := c.sendFresh(ctx, base, false); again == nil {
		return c.Target.Key.Value, nil
	}
	return key, refused
}

// noteRefusal fails the check. It returns an error if the request got no answer.
func (c *targetCheck) noteRefusal(ctx context.Context, r *refusal) (err error) {
	c.refused, c.failed = r, true
	c.whyRefused, err = c.explain(ctx, r)
	c.compareRefusal(r)
	return err
}

// noteRefusedSetup fails the check if an error is that of a setup request which has worked for the first key.
func (c *targetCheck) noteRefusedSetup(err error) (noted bool) {
	r := &refusal{target: c.Target, err: err, inSetup: true, afterSuccess: c.key != "" && c.refused == nil}
	place, found := r.refusedStep()
	if found {
		c.failed, c.refused = true, r
		c.whyRefused = fmt.Sprintf("setup[%d]: it has worked for other keys%s. Now: %v", place, c.adviseOnce(), err)
	}
	return found
}

// adviseOnce is the advice for a setup request that works only once. The user cannot edit that of a recorded route.
func (c *targetCheck) adviseOnce() string {
	if c.replay != nil {
		return ""
	}
	return "; if once is enough, write for: run"
}

// notingRefusals fails the check if the setup of a control is refused, as by a rate limit, or if the control without a
// key gets no answer. Such a request ends some services. After a refused fresh control the data go back, and if they
// do so already, the processes too.
func (c *targetCheck) notingRefusals(prepare controls.Prepare) controls.Prepare {
	return func(ctx context.Context, kind effect.Kind, n int) (controls.Request, error) {
		request, err := prepare(ctx, kind, n)
		c.noteRefusedSetup(err)
		if send := request.Send; kind == effect.Fresh {
			repeated := false
			request.Send = func(ctx context.Context) (int, []byte, error) {
				status, answer, err := send(ctx)
				if !repeated && err == nil && status/100 == 4 && renew.MayHelp(c.Target, status) {
					c.noteRanOut(renew.Refuses)
				}
				repeated = true
				return status, answer, err
			}
		} else if kind == effect.Keyless {
			request.Send = func(ctx context.Context) (int, []byte, error) {
				status, answer, err := send(ctx)
				if errors.Is(err, io.EOF) || errors.Is(err, syscall.ECONNRESET) {
					c.failed, c.refused = true, &refusal{target: c.Target, err: err, keyless: true}
					c.whyRefused = "contract.missing_key: the service drops a request without a key; to send none, write contract: " + noKeyless
				}
				return status, answer, err
			}
		}
		return request, err
	}
}

func (c *targetCheck) examine(ctx context.Context, r *refusal, key string, sent *sentSQL) {
	sent.mu.Lock()
	steps := sent.steps
	r.storeError, r.failedSQL = sent.lastError, sent.failedSQL
	sent.mu.Unlock()
	if database := store.As[store.Drafter](c.Bed.Attached().Seeded(ctx, c.Bed.SQLStore())); database != nil && !r.afterSuccess {
		looking, cancel := context.WithTimeout(ctx, examineWithin)
		defer cancel()
		namesKey := func(sql string) bool {
			return key != "" && (strings.Contains(sql, key) || strings.Contains(sql, target.Token(key)))
		}
		r.missing = database.MissingRow(looking, store.Refused{Steps: steps, Path: c.Target.Request.Path, Fields: fixedFields(c.Target), NamesKey: namesKey})
		r.missing = withReferences(c.Target, r.missing)
	}
	if !c.Target.HasSchema() && !c.tableless {
		looking, cancel := context.WithTimeout(ctx, examineWithin)
		defer cancel()
		if r.storeError != "" {
			c.tableless = c.Bed.LacksTables(looking)
		} else if len(steps) > 0 && !r.afterSuccess {
			c.tableless = store.AwaitsMigrations(looking, store.As[store.TableLister](c.Bed.SQLStore()))
		}
	}
}

// examineServer asks a server that the test has started why it may not have answered.
func (c *targetCheck) examineServer(ctx context.Context, r *refusal) {
	if r.err != nil || r.answer.Status == http.StatusBadRequest {
		r.servesTLS = servesTLS(ctx, r.base)
	}
	if c.Target.Start.Ready == launch.ReadyByPort && !r.servesTLS {
		unavailable := r.answer.Status == http.StatusServiceUnavailable && !beginsToAnswer(ctx, r.base, examineWithin/3)
		r.wasLoading = (unavailable || errors.Is(r.err, context.DeadlineExceeded)) && beginsToAnswer(ctx, r.base, service.AskWithin)
	}
}

// servesTLS reports whether a service that the test has started completes a TLS handshake.
func servesTLS(ctx context.Context, base string) bool {
	u, err := url.Parse(base)
	if err != nil {
		return false
	}
	ctx, cancel := context.WithTimeout(ctx, examineWithin)
	defer cancel()
	conn, err := seal.DialContext(ctx, "tcp", u.Host)
	if err != nil {
		return false
	}
	defer conn.Close()
	return tls.Client(conn, &tls.Config{InsecureSkipVerify: true}).HandshakeContext(ctx) == nil // nothing is sent on it
}

func beginsToAnswer(ctx context.Context, base string, within time.Duration) bool {
	ctx, cancel := context.WithTimeout(ctx, within)
	defer cancel()
	return process.Poll(ctx, nil, func() bool { return launch.Answers(ctx, base) }) == nil
}

// noteReached keeps how far a request has got. Its refusal may be nil.
func (c *targetCheck) noteReached(r *refusal, sent *sentSQL) {
	sent.mu.Lock()
	defer sent.mu.Unlock()
	c.reached = Reached{Progress: Refused, UsesServer: len(sent.steps) > 0, UsesFile: testbed.UsesDatabaseFile(c.Bed), PortClash: hasPortClash(c.Bed)}
	if r != nil {
		c.reached.LastError, c.reached.Missing = cmp.Or(r.storeError, r.logged), MissingTable(r.allWords())
	}
	switch {
	case r == nil:
		c.reached.Progress = Served
	case c.tableless, r.lacksTable(), c.Bed.SchemaDoubt() != "":
		c.reached.Progress = LacksTables
	case r.isUnanswered():
		c.reached.Progress = Unanswered
	}
}
