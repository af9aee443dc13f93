package controls

import (
	"context"
	"slices"

	"github.com/idemstorm/idemstorm/harness/engine/operation"
	"github.com/idemstorm/idemstorm/harness/engine/service"
	"github.com/idemstorm/idemstorm/harness/facts/contract"
	"github.com/idemstorm/idemstorm/harness/judge/effect"
	"github.com/idemstorm/idemstorm/harness/target"
)

// WithClient prepares controls for the main endpoint. The server processes take turns.
func WithClient(c *service.Client) Prepare {
	endpoint, _ := c.Target.Endpoint(contract.ServiceRoute)
	return at(c, Asked{endpoint, target.Usual}, c.Bed.Accounts.Users[0])
}

func at(c *service.Client, asked Asked, user target.Account) Prepare {
	endpoint := asked.Endpoint
	return func(ctx context.Context, kind effect.Kind, n int) (Request, error) {
		key, err := c.PrepareKeyAt(ctx, endpoint, user)
		body, sent, urls := asked.Kind, key, c.Bed.URLs()
		switch kind {
		case effect.Refusal:
			body = target.Refused
		case effect.Keyless:
			sent = ""
		case effect.Other:
			other := endpoint.OtherRequests[n%len(endpoint.OtherRequests)]
			return Request{Key: key, Send: func(ctx context.Context) (int, []byte, error) {
				a, err := c.AskOther(ctx, urls[n%len(urls)], endpoint, other, user, key)
				return a.Status, a.Body, err
			}}, err
		}
		filled := endpoint.Render(body, target.Values{Key: key, Saved: c.Bed.Saved(endpoint.Sender(key, user.ID))})
		headers := new(string)
		return Request{Key: key, Path: filled.Path, Body: string(filled.Body), headers: headers, Send: func(ctx context.Context) (int, []byte, error) {
			a, err := c.AskAs(ctx, urls[n%len(urls)], endpoint, body, user, key, sent)
			*headers = a.HeaderText()
			return a.Status, a.Body, err
		}}, err
	}
}

// Further lists the other controls that the target file has requests for.
func Further(ops operation.Runner, t target.Target, keyless bool) (kinds []effect.Kind) {
	if t.Evidence.By == target.ByOperation { // its rows show what such requests do
		return nil
	}
	endpoint, _ := t.Endpoint(contract.ServiceRoute)
	if endpoint.Has(target.Refused) {
		kinds = append(kinds, effect.Refusal)
	}
	if len(t.Evidence.Sources()) == 0 { // they may leave their rows in another table than the witness
		kinds = append(kinds, slices.Repeat([]effect.Kind{effect.Other}, len(endpoint.OtherRequests))...)
	}
	// Without a key, equal requests may mean the same payment.
	body := func() string { return string(endpoint.Render(target.Usual, target.Values{Key: t.Key.NewKey()}).Body) }
	one, other := body(), body()
	keyless = keyless && !ops.Traits().Exclusive && t.ClientsChooseKeys() && t.Contract.MissingKey.Does != "anything"
	if keyless && one != other && t.Key.In != target.KeyInPath && !endpoint.NoKey {
		kinds = append(kinds, effect.Keyless)
	}
	return kinds
}

// Fresh is the n-th request of the controls, as an operation whose changes nobody compares.
func Fresh(prepare Prepare, n int) operation.Operation {
	var request Request
	return operation.Operation{
		Prepare: prepare.into(&request, effect.Fresh, n),
		Send: func(ctx context.Context) (operation.Sent, error) {
			status, _, err := request.Send(ctx)
			return operation.Sent{Executed: contract.Success(status)}, err
		},
	}
}

// into implements operation.Operation.Prepare.
func (p Prepare) into(request *Request, kind effect.Kind, n int) func(context.Context) error {
	return func(ctx context.Context) (err error) {
		*request, err = p(ctx, kind, n)
		return err
	}
}
