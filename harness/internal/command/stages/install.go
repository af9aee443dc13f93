package stages

import (
	"context"

	"github.com/idemstorm/idemstorm/harness/internal/base/install"
	"github.com/idemstorm/idemstorm/harness/internal/facts/verdict"
	"github.com/idemstorm/idemstorm/harness/internal/judge/combined"
	"github.com/idemstorm/idemstorm/harness/internal/testbed"
)

// installServers gets the missing servers before a round, where the user can be asked and no time of the test runs.
func (t *Test) installServers(ctx context.Context) error {
	user := install.User{Tell: t.o.Tell, Confirm: t.o.Confirm, Password: t.o.Password}
	if _, err := testbed.InstallServers(ctx, user, testbed.Options{Target: t.o.Target, Postgres: t.postgres}); err != nil {
		return install.As(testbed.ErrUnreachable, err)
	}
	return nil
}

// notBegun is the result of a test that lacks a server. It replaces the reports of an earlier test.
func (t *Test) notBegun(why error) combined.Result {
	t.source = sourceOf(t.o)
	check := combined.Stage{Name: t.stages[0].Name}
	check.Ask(verdict.Question{Kind: verdict.Unfinished, Text: t.shared.OneLine(why)})
	return combined.Result{Name: t.o.Target.Name, Target: t.o.File, Stages: []combined.Stage{check}}
}
