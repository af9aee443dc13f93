package fault

import (
	"context"
	"errors"

	"github.com/idemstorm/idemstorm/harness/judge/effect"
	"github.com/idemstorm/idemstorm/harness/store/drivers"
	"github.com/idemstorm/idemstorm/harness/wire"
)

// keysRefuse takes the key store away from a service that keeps its keys beside its other rows.
var keysRefuse = Kind{
	Name:  "keys-refuse",
	Story: "each statement on the table of keys fails, and all others work. Without statement, the controls show that table",
	Sees:  "503; endpoints that may fail open continue without recognising duplicates",
	Holds: "endpoints that move money execute nothing",
	On:    []Target{Keys},
	Total: true,
	Wire:  true,
	Check: checkStatement,
	Injector: func(s Spec, w System) (Injector, error) {
		s.On = Both
		return onStatements(keyTable, func(Spec) wire.Action { return wire.Action{Verb: wire.Fail, Code: "57014"} })(s, w)
	},
}

// WithoutKeyStore calls send while a key store answers only with errors, and reports whether the service has got one.
func WithoutKeyStore(ctx context.Context, ks effect.KeyStore, w System, send func()) (met bool, _ error) {
	s := Spec{Kind: keysRefuse.Name, Statement: drivers.KeyStatements(ks)}
	switch {
	case ks.Store.HoldsKeys():
		s = Spec{Kind: redisErrors.Name, Code: "LOADING"}
	case s.Statement == "":
		return false, nil
	}
	f, err := New(1, s, w)
	if err != nil {
		return false, err
	}
	if err = f.injector.Inject(ctx); err == nil {
		send()
	}
	err = errors.Join(err, f.injector.Heal(ctx))
	return f.injector.Hits() > 0, err
}
