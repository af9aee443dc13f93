package preflight

import (
	"context"
	"errors"
	"io"
	"net/http"
	"strings"

	"github.com/idemstorm/idemstorm/harness/engine/calibration"
	"github.com/idemstorm/idemstorm/harness/engine/operation"
	"github.com/idemstorm/idemstorm/harness/engine/service"
	"github.com/idemstorm/idemstorm/harness/engine/wait"
	"github.com/idemstorm/idemstorm/harness/facts/result"
	"github.com/idemstorm/idemstorm/harness/target"
	"github.com/idemstorm/idemstorm/harness/testbed"
)

// The only process of a service may keep its sessions in memory. A kill then ends the plain request, so the test takes
// its kills back. But that process may keep its keys there too, which neither a kill nor a second process then shows.
// So this file retries one completed request after a restart.

const withoutKills = "kills of the server do no harm. They are not tested, since they end what the setup has made, such as a session"

// tryRestart reports whether it has restarted the server, after which the testbed is of no further use.
func (c *targetCheck) tryRestart(ctx context.Context) (restarted bool, _ error) {
	t := c.Target
	lacksCrashPoints := len(c.Bed.Attached().Unordered()) > 0
	if !t.Start.OneProcess || t.Running() || t.Consumes() || c.model == nil || len(t.Setup) == 0 && !lacksCrashPoints {
		return false, nil
	}
	defer c.ops.Observe(ctx, c.started).Close()
	c.Bed.Logins.Stop()
	r := restart{targetCheck: c, user: c.Bed.Accounts.Users[0]}
	served, err := r.execute(ctx)
	if err != nil || !served || r.refusal == 0 && !lacksCrashPoints {
		return true, err
	}
	if r.refusal != 0 {
		c.learn(calibration.Calibration{LosesSetup: true, Assumed: []string{withoutKills}})
	}
	forgets, err := r.forgetsKey(ctx)
	if forgets {
		s := suspicionOf("at-most-once", "a retry after a restart did the work again. The service may keep its keys in memory; keep them in its database")
		s.Fault = true
		c.suspect(s)
	}
	return true, err
}

// restart is one operation with restarts between its attempts.
type restart struct {
	*targetCheck
	user    target.Account
	key     string
	refusal int // the status of a request whose setup came before a restart; 0 if that does no harm
}

// execute sends a new operation, with a restart between its setup and its request.
func (r *restart) execute(ctx context.Context) (served bool, err error) {
	r.key, err = r.NewKey(ctx, r.user)
	if err == nil && len(r.Target.Setup) > 0 {
		err = r.restartServer(ctx)
	}
	if err != nil {
		return false, err
	}
	a, works, err := r.attempt(ctx)
	if errors.Is(err, io.EOF) && len(r.Target.Setup) > 0 { // the handler has panicked over its lost session
		r.refusal = http.StatusInternalServerError
		a, _, err = r.attemptAfterSetup(ctx, keepsNone)
		return a.Refusal(r.Target) == "", err
	}
	succeeded := a.Refusal(r.Target) == ""
	if err != nil || succeeded && (works || len(r.Target.Setup) == 0) || a.Status == http.StatusServiceUnavailable { // it may be loading
		return err == nil && succeeded, err
	}
	r.refusal = a.Status
	a, works, err = r.attemptAfterSetup(ctx, keepsNone)
	if succeeded && !works { // otherwise that success was a refusal, such as a redirect to the log-in
		r.refusal = 0
		return err == nil, err
	}
	return a.Refusal(r.Target) == "", err
}

// forgetsKey reports whether only a restart makes a retry do the work again.
func (r *restart) forgetsKey(ctx context.Context) (bool, error) {
	_, repeats, err := r.attempt(ctx)
	if err != nil || repeats { // the controls have seen that
		return false, err
	}
	if err := r.restartServer(ctx); err != nil {
		return false, err
	}
	a, works, err := r.attemptAfterSetup(ctx, r.namesOperation)
	if err == nil && !works && a.Refusal(r.Target) != "" && r.Target.ClientsChooseKeys() { // its body may have a token of the session
		a, works, err = r.attemptAfterSetup(ctx, r.isInPath)
	}
	if err == nil && !works && r.refusal != 0 && keptOut(a.Status, r.refusal) {
		q := result.Question{Kind: result.Unfinished, Text: "a retry after a restart and a new setup got " + a.String() +
			", so nothing shows that the service still knows its key. Let the setup work twice, or keep sessions in a store"}
		r.ask(CheckNote{Conflicts, q.Text}, q)
	}
	return works, err
}

// keptOut reports whether an answer is an error of the server, or the refusal of a request without its setup.
func keptOut(status, withoutSetup int) bool {
	return status >= http.StatusInternalServerError || status == http.StatusTooManyRequests || status == withoutSetup && status >= http.StatusBadRequest
}

func keepsNone(string) bool { return false }

func (r *restart) isInPath(saved string) bool {
	return strings.Contains(r.endpoint.Path, "{{"+saved+"}}")
}

func (r *restart) namesOperation(saved string) bool {
	return r.isInPath(saved) || strings.Contains(r.endpoint.Body.Text, "{{"+saved+"}}")
}

func (r *restart) restartServer(ctx context.Context) error {
	return errors.Join(r.ops.Await(ctx, wait.Settled()), r.ops.Keeper().Replace(ctx, 1))
}

// attemptAfterSetup first renews a setup that a restart has ended, apart from some of its values.
func (r *restart) attemptAfterSetup(ctx context.Context, keeps func(saved string) bool) (a service.Answer, works bool, _ error) {
	if r.refusal != 0 {
		if err := testbed.SetUpAgain(ctx, r.Bed, r.key, r.user, keeps); err != nil {
			return a, false, err
		}
	}
	return r.attempt(ctx)
}

// attempt sends the request, and reports whether it has done the work of an execution.
func (r *restart) attempt(ctx context.Context) (a service.Answer, works bool, _ error) {
	ended, err := r.ops.Run(ctx, operation.Operation{
		Purpose: operation.Experiment,
		Send: func(ctx context.Context) (_ operation.Sent, err error) {
			a, err = r.Ask(ctx, r.Bed.URLs()[0], r.endpoint, target.Usual, r.user, r.key)
			return operation.Sent{}, err
		},
	})
	return a, err == nil && len(r.model.Work(ended.Window)) > 0, err
}
