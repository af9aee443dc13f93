package testbed

import (
	"context"

	"github.com/idemstorm/idemstorm/harness/base/install"
	"github.com/idemstorm/idemstorm/harness/store/drivers"
	"github.com/idemstorm/idemstorm/harness/testbed/userdata"
)

// InstallServers chooses the servers for testbeds with some options, and gets the missing ones before the first starts,
// so that one error names them all.
func InstallServers(ctx context.Context, user install.User, o Options) (userdata.Servers, error) {
	binDir, chosen, present := o.statedServer()
	servers, err := dataCopies(ctx).Servers(ctx, user, o.Target, chosen...)
	if err != nil {
		return nil, err
	}
	for name, s := range servers {
		if s.BinDir != "" {
			present = append(present, name)
		}
	}
	return servers, install.Get(ctx, user, drivers.Servers(o.Target, binDir, present...)...)
}

func (b *Testbed) installServers(ctx context.Context) (err error) {
	b.servers, err = InstallServers(ctx, install.User{Tell: func(line string) { warnAtOnce(ctx, line) }}, b.options)
	return err
}

// dataCopies are those of the command, if it shares them.
func dataCopies(ctx context.Context) *userdata.Copies {
	if c, shared := ctx.Value(copiesKey{}).(*copies); shared {
		return c.data
	}
	return userdata.NewCopies()
}

// GuessedData says in sentences where the copies of a command may differ from the user's data.
func GuessedData(ctx context.Context) []string { return dataCopies(ctx).Guesses() }
