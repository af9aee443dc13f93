package testbed

import (
	"context"
	"net/url"

	"github.com/idemstorm/idemstorm/harness/internal/sandbox/seal"
	"github.com/idemstorm/idemstorm/harness/internal/target"
	"github.com/idemstorm/idemstorm/harness/internal/target/habit"
	"github.com/idemstorm/idemstorm/harness/internal/wire"
)

// loginWitness notes how the service logs in. That names the developer's database where no setting does, as with
// settings.py or database.yml.
type loginWitness struct {
	wire.Names
	server url.URL
	seen   *habit.Value[url.URL]
}

// witnessLogin returns the names for a guest of a kind of SQL database.
func (b *Testbed) witnessLogin(names wire.Names, kind string, d *seal.Dial) wire.Names {
	if !b.guests.lacksCopy.Load() || names == nil || d.Host != seal.Localhost || d.Path != "" {
		return names
	}
	return loginWitness{names, url.URL{Scheme: kind, Host: target.StoreAddress(d.Addr())}, &habit.Of(b.Target).OwnLogin}
}

// WantsPassword lets a proxy ask for it, once: a client without one cannot log in then.
func (w loginWitness) WantsPassword() bool { return w.seen.Load().Host == "" }

// Password implements wire.Names. No client can be asked twice.
func (w loginWitness) Password(string) string { return "" }

// Admit implements wire.Names. A service may first ask a database with the name of the server for its own.
func (w loginWitness) Admit(ctx context.Context, asked, own wire.Login) (wire.Login, error) {
	if u := w.seen.Load(); asked.Database != "" && (u.Host == "" || u.Path == "/"+u.Scheme) {
		if u.Host == "" {
			u = w.server
			if u.User = url.User(asked.User); asked.Password != "" {
				u.User = url.UserPassword(asked.User, asked.Password)
			}
		}
		u.Path = "/" + asked.Database
		w.seen.Store(u)
	}
	asked.Password = ""
	return w.Names.Admit(ctx, asked, own)
}
