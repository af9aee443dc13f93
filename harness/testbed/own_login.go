package testbed

import (
	"context"
	"slices"

	"github.com/idemstorm/idemstorm/harness/sandbox/seal"
	"github.com/idemstorm/idemstorm/harness/store"
	"github.com/idemstorm/idemstorm/harness/store/dialled"
	"github.com/idemstorm/idemstorm/harness/target"
	"github.com/idemstorm/idemstorm/harness/testbed/userdata"
	"github.com/idemstorm/idemstorm/harness/wire"
)

// loginWitness tells userdata.Logins how the service logs in.
type loginWitness struct {
	wire.Names
	driver   store.Driver
	addr     string // of the developer's server on this machine
	settings *dialled.Directory
	logins   *userdata.Logins
	hasAsked bool // for the password
}

// witnessLogin returns the names for one guest of an SQL database.
func (b *Testbed) witnessLogin(names wire.Names, driver store.Driver, d *seal.Dial) wire.Names {
	here := b.guests.directory.Here(d.Addr())
	if names == nil || here == "" || !slices.Contains(b.served().Data, userdata.Dev) {
		return names
	}
	return &loginWitness{
		Names: names, driver: driver, addr: target.StoreAddress(here), settings: b.guests.directory, logins: userdata.LoginsOf(b.served()),
	}
}

// read leaves out a password that the settings have, so that the target file needs no variable for it.
func (w *loginWitness) read(asked wire.Login) (seen userdata.Login, isInSettings bool) {
	seen = userdata.Login{Kind: w.driver.Name, Addr: w.addr, User: asked.User, Database: asked.Database}
	password, isInSettings := w.settings.PasswordOf(w.driver.Title, w.addr, asked.User)
	if asked.Password != password {
		seen.Password = asked.Password
	}
	return seen, isInSettings
}

// WantsPassword lets a proxy ask for it.
func (w *loginWitness) WantsPassword(asked wire.Login) bool {
	w.hasAsked = w.logins.WantsPassword(w.read(asked))
	return w.hasAsked
}

// Password implements wire.Names. No client can be asked twice.
func (w *loginWitness) Password(user string) string {
	if w.hasAsked {
		return ""
	}
	return w.Names.Password(user)
}

// Admit implements wire.Names. What the service takes from the variables of the test says nothing about its own server.
func (w *loginWitness) Admit(ctx context.Context, asked, own wire.Login) (wire.Login, error) {
	seen, isInSettings := w.read(asked)
	if asked.Password == own.Password {
		seen.Password = ""
	}
	if asked.User == own.User && seen.Password == "" && !isInSettings {
		seen.User = ""
	}
	if asked.User != own.User || asked.Database != own.Database {
		w.logins.Note(seen)
	}
	asked.Password = ""
	return w.Names.Admit(ctx, asked, own)
}
