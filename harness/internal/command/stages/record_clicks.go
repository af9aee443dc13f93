package stages

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"reflect"
	"slices"

	"github.com/idemstorm/idemstorm/harness/internal/probe"
	"github.com/idemstorm/idemstorm/harness/internal/probe/preflight"
	"github.com/idemstorm/idemstorm/harness/internal/probe/record"
	"github.com/idemstorm/idemstorm/harness/internal/target"
	"github.com/idemstorm/idemstorm/harness/internal/target/habit"
	"github.com/idemstorm/idemstorm/harness/internal/testbed/userdata"
)

// This file gets a recording from the clicks of a person. They click once, and each further recording plays those.

// recordClicks listens if the options say so, and otherwise plays the saved clicks.
func (t *Test) recordClicks(ctx context.Context, names record.Names) (record.Recording, error) {
	prepare := t.prepareForPlayer
	if t.o.Listen != nil {
		prepare = t.prepareForPerson
	}
	if err := prepare(ctx); err != nil {
		return record.Recording{}, err
	}
	heard, err := t.setUpAndRecord(ctx, names)
	if err != nil || heard.Stale == "" && !heard.Crowded || reachesOutside(t.o.Target) {
		return heard, err
	}
	t.tell("Playing your clicks once more, one at a time and with your pauses.")
	quick := t.sources
	t.sources = func() record.Source {
		player := quick().(*record.Player)
		player.Pauses = true
		return player
	}
	again, _, err := t.recordOn(ctx, t.o.Target, names, filepath.Join(t.o.Out, recordLog), nil)
	if err != nil || again.Stale != "" && len(again.Kept) <= len(heard.Kept) {
		return heard, ctx.Err() // it names the routes that it lacks
	}
	return again, nil
}

// prepareForPerson finds the stores, the tables and the rows first, since nobody can click through error pages.
func (t *Test) prepareForPerson(ctx context.Context) error {
	if file, isExported := t.clicksFile(); isExported && t.o.Export == "" {
		return fmt.Errorf("--listen: %s plays %s; to replace those clicks, add --export %[1]s", t.o.File, file)
	}
	habit.Of(t.o.Target).Port.Store(int64(record.UsualPort(t.o.Target)))
	t.sources = func() record.Source { return record.FirstPage{} }
	if _, err := t.setUpAndRecord(ctx, record.Names{}); err != nil {
		return err
	}
	person := &record.Person{
		Keyboard: t.o.Listen, File: record.ClicksFile(t.o.File), Again: probe.TestCommand(t.o.File),
		Tell: func(line string) { t.tell(t.o.Target.Redactor().Text(line)) },
	}
	t.sources = func() record.Source {
		if !person.WasAsked() {
			return person
		}
		return t.playerOf(person.Clicks())
	}
	return nil
}

// putOffAtOwnLogin spares a person the clicks on an empty database, if the service shows its own only at the first of
// them. A script cannot click again, so its clicks are played on the copy afterwards.
func (t *Test) putOffAtOwnLogin(of target.Target, person *record.Person) (stop func()) {
	return watchLacks(of, func() {
		own, _ := userdata.LoginsOf(of).Instead() // the set-up reports the error
		if own.Addr != "" && t.o.Answer != nil {
			person.PutOff("The service has now shown its database. Wait until the test has copied it, and then begin again.")
		}
	})
}

func (t *Test) prepareForPlayer(context.Context) error {
	file, isExported := t.clicksFile()
	clicks, err := record.LoadClicks(file, func(name string) string { return target.Variable(t.o.Target, name) })
	if err != nil && isExported {
		return err
	}
	if err != nil {
		return fmt.Errorf("%w. %s", err, t.clickAgain())
	}
	line := "Playing your clicks of " + clicks.Time.Local().Format("2 January, 15:04") + "."
	if len(t.o.Target.Data) > 0 {
		line += " The tables are copied with your data, so apply a new migration there first."
	}
	t.tell(line)
	habit.Of(t.o.Target).Port.Store(int64(clicks.Port))
	t.sources = func() record.Source { return t.playerOf(clicks) }
	return nil
}

func (t *Test) playerOf(clicks record.Clicks) *record.Player {
	return &record.Player{Clicks: clicks, NotCompared: t.o.Target.NotCompared}
}

func (t *Test) clickAgain() string {
	return "To click anew: " + probe.TestCommand(t.o.File) + " --listen"
}

// beforeClicks doubts a start page that works: later pages may need the migrations and the seeds of the project.
func beforeClicks(t target.Target, r preflight.Reached, lacksTables bool) preflight.Progress {
	isEmpty, project := len(t.Data) == 0, t.Project()
	switch {
	case lacksTables, isEmpty && !t.HasSchema() && !r.UsesServer && len(project.Migrations(t.Start.Command)) > 0:
		return preflight.LacksTables
	case isEmpty && reflect.DeepEqual(t.Reset, target.Reset{}) && len(project.Seeds(t.Start.Command)) > 0:
		return preflight.Refused
	}
	return preflight.Served
}

func (t *Test) staleClicks(heard record.Recording) string {
	if file, isExported := t.clicksFile(); isExported {
		return fmt.Sprintf("the clicks in %s do not work here: %s. That click may need a row of the development data, such as its user; "+
			"add the row to your seeds. Or a variable is wrong, or a form has changed (logs: %s).",
			file, heard.Stale, filepath.Join(t.o.Out, filepath.Dir(recordLog)))
	}
	return fmt.Sprintf("the saved clicks are stale: %s. A session may have expired, or the data, the schema or a form has changed (logs: %s). %s",
		heard.Stale, filepath.Join(t.o.Out, filepath.Dir(recordLog)), t.clickAgain())
}

// noClickKept says why there is nothing to test.
func (t *Test) noClickKept(heard record.Recording) error {
	at := slices.IndexFunc(heard.Missed, func(m record.Missed) bool { return m.Failed })
	switch {
	case heard.Stale != "":
		return errors.New(t.staleClicks(heard))
	case heard.Heard == 0:
		return errors.New("--listen: no request arrived; use your application at the address above before you press Enter")
	case at >= 0:
		return fmt.Errorf("--listen: no click could be kept (%s: %s). If the service needs its tables or your users, add --migrate or --data dev (logs: %s)",
			heard.Missed[at].Name, heard.Missed[at].Why, filepath.Join(t.o.Out, filepath.Dir(recordLog)))
	}
	return errors.New("--listen: no click was seen to change a store; send a form before you press Enter. If you could not log in, add --data dev")
}
