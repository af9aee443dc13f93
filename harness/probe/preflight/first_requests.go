package preflight

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"golang.org/x/sync/errgroup"

	"github.com/idemstorm/idemstorm/harness/engine/operation"
	"github.com/idemstorm/idemstorm/harness/engine/service"
	"github.com/idemstorm/idemstorm/harness/engine/wait"
	"github.com/idemstorm/idemstorm/harness/facts/contract"
	"github.com/idemstorm/idemstorm/harness/facts/result"
	"github.com/idemstorm/idemstorm/harness/target"
	"github.com/idemstorm/idemstorm/harness/testbed"
)

// This file sends requests under new keys, and looks for their executions.

// sendFirst sends one request to each process, and looks for the first of them in the evidence. A single process that the
// test has started gets two, since a request may work only once.
func (c *targetCheck) sendFirst(ctx context.Context) error {
	bases := c.Bed.URLs()
	if len(bases) == 1 && !c.Target.Running() && !c.Target.Consumes() {
		bases = append(bases, bases[0])
	}
	if c.ops.Traits().Exclusive { // only the last request stays, and its repetition goes to the first process
		slices.Reverse(bases)
	}
	if c.ops.Traits().Exclusive && c.reloaded { // the controls reach the others, which have worked before
		bases = bases[len(bases)-1:]
	}
	for n, base := range bases {
		key, a, refused := c.sendFresh(ctx, base, n > 0)
		if refused != nil {
			return c.noteRefusal(ctx, refused)
		}
		if n == 0 || c.ops.Traits().Exclusive {
			c.key, c.answer = key, a
			if steps := len(c.Target.Setup); steps > 0 && n == 0 {
				c.addSuccess("setup: %d request(s) were answered, and have every value that is saved", steps)
			}
		}
		if c.Target.Consumes() {
			c.addSuccess("message: it was %s by process %d", a, n+1)
			continue
		}
		c.addSuccess("request: %s %s at %s was answered %s", c.endpoint.Method, c.endpoint.Path, base, a)
	}
	counts, late, err := c.CountExecutions(ctx, c.endpoint, c.key, true)
	if err != nil {
		return err
	}
	if why := c.CheckCounts(ctx, c.endpoint, counts, c.key); why != "" {
		doubled, err := c.ExplainExtraRows(ctx, c.endpoint, c.key)
		if !doubled {
			c.addFailure("%s", why)
		}
		return err
	}
	if late > 0 {
		c.ops.Adopt(wait.Timing{LateEvidence: true})
		if late, err = c.measureLateness(ctx, late); err != nil {
			return err
		}
		if c.calibrates {
			c.ops.Expect(operation.WaitsFor(c.ops.Testbed().Target, late))
		}
		if why := operation.CheckLateness(c.ops, late); why != "" {
			c.ask(CheckNote{Fails, why}, result.Question{
				Kind: result.LateWork, Text: fmt.Sprintf("The execution appeared %v after the %s.", late, c.Target.Words().Answer),
				Fixes: []result.Fix{{If: "a queue or a job does the work", Field: "effects_within", Value: late.Enough().String()}},
			})
			return nil
		}
		c.addSuccess("effects_within: the executions of several requests appeared up to %v after their answers", late)
	}
	for _, name := range c.Target.Evidence.Sources() {
		c.addSuccess("evidence.%s: shows the one execution", name)
	}
	return nil
}

// acceptsUnquotedKeys tells whether a request succeeds as soon as its key has no quotation marks.
func (c *targetCheck) acceptsUnquotedKeys(ctx context.Context, base string) bool {
	if c.Target.Key.Format != target.KeyQuoted {
		return false
	}
	defer func(usual target.KeyFormat) { c.Target.Key.Format = usual }(c.Target.Key.Format)
	c.Target.Key.Format = target.KeyUUID4
	key, err := c.NewKey(ctx, c.Bed.Accounts.Users[0])
	if err != nil {
		return false
	}
	a, err := c.Ask(ctx, base, c.endpoint, target.Usual, c.Bed.Accounts.Users[0], key)
	return err == nil && contract.Success(a.Status)
}

// measureLateness sends more requests at once, and returns how late the latest execution was.
func (c *targetCheck) measureLateness(ctx context.Context, longest service.Lateness) (service.Lateness, error) {
	const requests = 5
	late := make([]service.Lateness, requests)
	group, ctx := errgroup.WithContext(ctx)
	if c.ops.Traits().Exclusive {
		group.SetLimit(1)
	}
	for i := range late {
		group.Go(func() error {
			key, err := c.NewKey(ctx, c.Bed.Accounts.Users[0])
			if err != nil {
				return err
			}
			if _, err := c.Ask(ctx, c.Bed.URLs()[0], c.endpoint, target.Usual, c.Bed.Accounts.Users[0], key); err != nil {
				return fmt.Errorf("%w: %w", testbed.ErrUnreachable, err)
			}
			_, found, err := c.CountExecutions(ctx, c.endpoint, key, true)
			late[i] = found
			return err
		})
	}
	err := group.Wait()
	return max(longest, slices.Max(late)), err
}

// sendForEachUser sends one request for each user but the first.
func (c *targetCheck) sendForEachUser(ctx context.Context) error {
	for n, user := range c.Bed.Accounts.Users {
		if n == 0 {
			continue
		}
		key, err := c.NewKey(ctx, user)
		if err != nil {
			return err
		}
		a, err := c.Ask(ctx, c.Bed.URLs()[0], c.endpoint, target.Usual, user, key)
		if err != nil {
			return fmt.Errorf("%w: users[%d]: %w", testbed.ErrUnreachable, n, err)
		}
		name := fmt.Sprintf("user %d", user.ID)
		if n < len(c.Target.Users) {
			name = cmp.Or(c.Target.Users[n].Name, name)
		}
		if !contract.Success(a.Status) {
			c.addFailure("users[%d].headers: the service refused %s: %s", n, name, a)
			return nil
		}
		c.addSuccess("users[%d]: %s is let in", n, name)
	}
	return nil
}
