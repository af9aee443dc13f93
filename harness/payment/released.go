// Package payment only forwards, to harness/internal/provider/payment, where its code lives.
// It keeps the released names. For the fields and methods of its types, see
// [github.com/idemstorm/idemstorm/harness/internal/provider/payment].
package payment

import (
	"context"

	internal "github.com/idemstorm/idemstorm/harness/internal/provider/payment"
)

// Behaviour says how the provider treats calls to POST /v1/charges. With the zero value
// it answers at once, never fails, and deduplicates by key.
type Behaviour = internal.Behaviour

// Reply is anything that the provider, or a gateway before it, may answer.
type Reply = internal.Reply

// Handler is the provider without a listener. It is safe for concurrent use.
type Handler = internal.Handler

// NewHandler opens the ledger in dir and takes over the keys of its charges.
func NewHandler(dir string, behaviour Behaviour) (*Handler, error) {
	return internal.NewHandler(dir, behaviour)
}

// Charge is one line of the ledger: money taken once.
type Charge = internal.Charge

// Policy decides how each call is treated, by a Behaviour that may change at any time. Its zero value treats all calls well.
type Policy = internal.Policy

// Options says where the provider keeps its ledger and how it behaves at first.
// Only Dir is required.
type Options = internal.Options

// Provider is a running provider: a Handler behind a server that can be taken down. Its URL stays the same over Down and Up.
type Provider = internal.Provider

// Start opens the ledger and listens. The context bounds the start only; Close ends the provider.
func Start(ctx context.Context, options Options) (*Provider, error) {
	return internal.Start(ctx, options)
}
