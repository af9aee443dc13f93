package variation

import (
	"context"
	"strings"

	"github.com/idemstorm/idemstorm/harness/engine/operation"
	"github.com/idemstorm/idemstorm/harness/engine/service"
	"github.com/idemstorm/idemstorm/harness/facts/contract"
	"github.com/idemstorm/idemstorm/harness/judge/effect"
	"github.com/idemstorm/idemstorm/harness/target"
)

// newKey begins an operation.
func (r *runner) newKey(ctx context.Context) (key string, err error) {
	err = r.ops.Begin(ctx, operation.Trial, r.prepare(&key))
	return key, err
}

func (r *runner) prepare(key *string) func(context.Context) error {
	return func(ctx context.Context) (err error) {
		*key, err = r.PrepareKey(ctx, r.user)
		return err
	}
}

// render makes the request under a key, with the generated and saved values of the key of.
func (r *runner) render(key, of string) request {
	values := target.Values{Key: key, Seed: of, Saved: r.Bed.Saved(target.Sender{Key: of, User: r.user.ID})}
	filled, header := r.Target.Sent(r.endpoint, target.Usual, key, values, r.user.Headers)
	return request{filled.Path, header, string(filled.Body)}
}

// plain is the usual request under a new key.
func (r *runner) plain() operation.Operation {
	var key string
	return operation.Operation{Prepare: r.prepare(&key), Send: func(ctx context.Context) (operation.Sent, error) {
		_, sent, err := r.ask(ctx, sample{request: r.render(key, key)})
		return sent, err
	}}
}

// send gives one request a window of its own. Only a success keeps its changes.
func (r *runner) send(ctx context.Context, s sample) (a attempt, err error) {
	var sent operation.Sent
	ended, err := r.ops.Run(ctx, operation.Operation{Purpose: operation.Trial, Send: func(ctx context.Context) (_ operation.Sent, err error) {
		a, sent, err = r.ask(ctx, s)
		return sent, err
	}})
	if err != nil {
		return attempt{}, err
	}
	if sent.Executed {
		a.Changes = ended.Window
	}
	return a, nil
}

// ask sends a request. The judge needs to see no more than one execution of a success.
func (r *runner) ask(ctx context.Context, s sample) (attempt, operation.Sent, error) {
	url := strings.TrimSuffix(r.Bed.URLs()[0], "/") + s.path
	answer, err := r.Send(ctx, r.endpoint.Method, url, []byte(s.body), s.header.Clone())
	sent := operation.Sent{Executed: err == nil && contract.Success(answer.Status), Answer: "answered " + answer.String()}
	sent.Enough = func(w effect.Window) bool { return !sent.Executed || r.judge.all(w) }
	if err != nil {
		return attempt{}, sent, r.ReviveFirst(ctx)
	}
	answer.Received.Route = r.endpoint.Name()
	success := contract.Success(r.Contract.Read(answer.Received).Status)
	return attempt{Status: answer.Received.Status, Success: success, Value: s.value}, sent, nil
}

type runner struct {
	*service.Client
	endpoint *target.Endpoint
	user     target.Account
	ops      operation.Runner
	judge    judge
	earlier  []effect.Window // the controls of the check, if the testbed may still have their keys
	hurried  bool            // it repeats its first requests only if no work follows their answers

	recorded map[string][]string // see recordedValues
}
