// Package payment simulates the payment provider behind the billing route: an
// outside effect that can be counted. It keeps its own durable ledger, and it
// deduplicates by the key that the server under test forwards. So a charge that was
// made twice shows even when the server's own rows look right.
//
// The protocol is HTTP and JSON:
//
//	POST /v1/charges    {"amount_cents", "plan", "user_id", "operation_id"}, header
//	                    Idempotency-Key optional: 201 and the charge. The same key and
//	                    request: the same answer with Idempotency-Replayed: true; the key
//	                    with another request: 422; while the first is under way: 409.
//	                    Without a key every call is a charge.
//	GET  /v1/charges    the ledger, an array of charges, oldest first
//	PUT  /v1/behaviour  a Behaviour, effective on the next call
//	GET  /healthz       204
//
// Errors are answered as {"error": "..."}.
package payment

import (
	"context"
	"errors"
	"fmt"

	"github.com/idemstorm/idemstorm/harness/base/loopback"
)

// Options says where the provider keeps its ledger and how it behaves at first.
// Only Dir is required.
type Options struct {
	Dir       string    // folder of ledger.jsonl, created if missing; one provider at a time
	Addr      string    // host:port to listen on; empty: a free loopback port
	Behaviour Behaviour // the zero value answers at once and never fails
}

// Provider is a running provider: a Handler behind a server that can be taken down. Its URL stays the same over Down and Up.
type Provider struct {
	*Handler
	loopback.Server
}

// Start opens the ledger and listens. The context bounds the start only; Close ends the provider.
func Start(ctx context.Context, options Options) (*Provider, error) {
	handler, err := NewHandler(options.Dir, options.Behaviour)
	if err != nil {
		return nil, err
	}
	p := &Provider{Handler: handler, Server: loopback.Server{Addr: options.Addr, Handler: handler}}
	if err := p.Up(ctx); err != nil {
		return nil, errors.Join(fmt.Errorf("listen as the payment provider: %w", err), handler.Close())
	}
	return p, nil
}

// Close takes the provider down for good, waits for calls under way and closes the ledger. A second Close does nothing.
func (p *Provider) Close() error {
	return errors.Join(p.Down(), p.Handler.Close())
}
