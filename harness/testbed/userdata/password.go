package userdata

import (
	"context"
	"errors"
	"fmt"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/idemstorm/idemstorm/harness/base/install"
	"github.com/idemstorm/idemstorm/harness/store"
	"github.com/idemstorm/idemstorm/harness/target"
)

// PasswordVariable holds the password of the database to which the service logs in. Those of --data have other names.
const PasswordVariable = "IDEMSTORM_DEV_PASSWORD"

// withOwnPassword completes a source beside Dev that lacks a password. The variable comes before the settings, which
// the service may not use. It goes only to an SQL server on this machine.
func (s Source) withOwnPassword() Source {
	login := s.Login()
	if !s.Driver.SQL || login.Password != "" || login.User == "" || !strings.HasPrefix(login.Addr, "localhost:") && !filepath.IsAbs(login.Addr) {
		return s
	}
	password := os.Getenv(PasswordVariable)
	if s.lacksPassword = password == ""; !s.lacksPassword {
		s.origin.URL.User = url.UserPassword(login.User, password)
	}
	return s
}

// namingVariable says which one variable mends a refused log-in.
func (s Source) namingVariable(err error) error {
	if !s.lacksPassword || !errors.Is(err, store.ErrLogin) {
		return err
	}
	refusal := strings.TrimSuffix(err.Error(), store.ErrLogin.Error())
	return fmt.Errorf("%sset %s to the password of %s, and run the test again", refusal, PasswordVariable, s.Login().User)
}

// askForPassword asks once for the password of a server that does not let the copy in without one. The answer serves
// this command alone.
func (c *Copies) askForPassword(ctx context.Context, user install.User, t target.Target) error {
	sources, _, _ := c.Sources(ctx, t) // the copy reports the error
	end, err := c.takeTurn(ctx)
	if err != nil {
		return err
	}
	defer end()
	if user.Password != nil { // a testbed that opens during the set-up knows no user
		c.ask = user.Password
	}
	at := slices.IndexFunc(sources, func(s Source) bool { return s.lacksPassword })
	if at < 0 || c.ask == nil || c.hasAsked {
		return nil
	}
	s := sources[at]
	if s.reach(ctx) != nil || c.versionOf(ctx, s).Product != "" {
		return nil
	}
	c.hasAsked = true
	return os.Setenv(PasswordVariable, c.ask(ctx, fmt.Sprintf("Password of %s, to copy %s (or set %s): ", s.Login().User, s.Name, PasswordVariable)))
}
