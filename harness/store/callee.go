package store

import (
	"context"
	"net"
)

// Dialer connects to a process of the service.
type Dialer func(context.Context) (net.Conn, error)

type calleeKey struct{}

// WithCallee says to which process the calls of a connection go, at a service that is a companion.
func WithCallee(ctx context.Context, dial Dialer) context.Context {
	return context.WithValue(ctx, calleeKey{}, dial)
}

// Callee returns what WithCallee has set; nil without it.
func Callee(ctx context.Context) Dialer {
	dial, _ := ctx.Value(calleeKey{}).(Dialer)
	return dial
}
