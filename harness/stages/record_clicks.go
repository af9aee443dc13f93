package stages

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"

	"github.com/idemstorm/idemstorm/harness/probe"
	"github.com/idemstorm/idemstorm/harness/probe/record"
	"github.com/idemstorm/idemstorm/harness/target"
	"github.com/idemstorm/idemstorm/harness/target/habit"
)

// This file gets a recording from the clicks of a person. They click once, and each further recording plays those.

// recordClicks listens if the options say so, and otherwise plays the saved clicks.
func (r *recorder) recordClicks(ctx context.Context, names record.Names) (record.Recording, error) {
	prepare := r.prepareForPlayer
	if r.setup.o.Listen != nil {
		prepare = r.prepareForPerson
	}
	if err := prepare(ctx); err != nil {
		return record.Recording{}, err
	}
	heard, err := r.setUpAndRecord(ctx, names)
	if err != nil || heard.Stale == "" && !heard.Crowded || reachesOutside(r.setup.o.Target) {
		return heard, err
	}
	r.setup.o.tell("Playing your clicks once more, one at a time and with your pauses.")
	quick := r.sources
	r.sources = func() record.Source {
		player := quick().(*record.Player)
		player.Pauses = true
		return player
	}
	again, _, err := r.recordOn(ctx, r.setup.o.Target, names, filepath.Join(r.setup.o.Out, recordLog), nil)
	if err != nil || again.Stale != "" && len(again.Kept) <= len(heard.Kept) {
		return heard, ctx.Err() // it names the routes that it lacks
	}
	return again, nil
}

// prepareForPerson finds the stores, the tables and the rows first, since nobody can click through error pages.
func (r *recorder) prepareForPerson(ctx context.Context) error {
	if file, isExported := clicksFile(r.setup.o); isExported && r.setup.o.Export == "" {
		return fmt.Errorf("--listen: %s plays %s; to replace those clicks, add --export %[1]s", r.setup.o.File, file)
	}
	habit.Of(r.setup.o.Target).Port.Store(int64(record.UsualPort(r.setup.o.Target)))
	r.sources = func() record.Source { return record.FirstPage{} }
	if _, err := r.setUpAndRecord(ctx, record.Names{}); err != nil {
		return err
	}
	person := &record.Person{
		Keyboard: r.setup.o.Listen, File: record.ClicksFile(r.setup.o.File), Again: probe.TestCommand(r.setup.o.File),
		Tell: func(line string) { r.setup.o.tell(r.setup.o.Target.Redactor().Text(line)) },
	}
	r.sources = func() record.Source {
		if !person.WasAsked() {
			return person
		}
		return playerOf(r.setup.o, person.Clicks())
	}
	return nil
}

func (r *recorder) prepareForPlayer(context.Context) error {
	file, isExported := clicksFile(r.setup.o)
	clicks, err := record.LoadClicks(file, func(name string) string { return target.Variable(r.setup.o.Target, name) })
	if err != nil && isExported {
		return err
	}
	if err != nil {
		return fmt.Errorf("%w. %s", err, clickAgain(r.setup.o))
	}
	line := "Playing your clicks of " + clicks.Time.Local().Format("2 January, 15:04") + "."
	if len(r.setup.o.Target.Data) > 0 {
		line += " The tables are copied with your data, so apply a new migration there first."
	}
	r.setup.o.tell(line)
	habit.Of(r.setup.o.Target).Port.Store(int64(clicks.Port))
	r.sources = func() record.Source { return playerOf(r.setup.o, clicks) }
	return nil
}

func playerOf(o Options, clicks record.Clicks) *record.Player {
	return &record.Player{Clicks: clicks, NotCompared: o.Target.NotCompared}
}

func clickAgain(o Options) string {
	return "To click anew: " + probe.TestCommand(o.File) + " --listen"
}

func staleClicks(o Options, heard record.Recording) string {
	if file, isExported := clicksFile(o); isExported {
		return fmt.Sprintf("the clicks in %s do not work here: %s. That click may need a row of the development data, such as its user; "+
			"add the row to your seeds. Or a variable is wrong, or a form has changed (logs: %s).",
			file, heard.Stale, filepath.Join(o.Out, filepath.Dir(recordLog)))
	}
	return fmt.Sprintf("the saved clicks are stale: %s. A session may have expired, or the data, the schema or a form has changed (logs: %s). %s",
		heard.Stale, filepath.Join(o.Out, filepath.Dir(recordLog)), clickAgain(o))
}

// noClickKept says why there is nothing to test.
func noClickKept(o Options, heard record.Recording) error {
	at := slices.IndexFunc(heard.Missed, func(m record.Missed) bool { return m.Failed })
	switch {
	case heard.Stale != "":
		return errors.New(staleClicks(o, heard))
	case heard.Heard == 0:
		return errors.New("--listen: no request arrived; use your application at the address above before you press Enter")
	case at >= 0:
		return fmt.Errorf("--listen: no click could be kept (%s: %s). If the service needs its tables or your users, add --migrate or --data dev (logs: %s)",
			heard.Missed[at].Name, heard.Missed[at].Why, filepath.Join(o.Out, filepath.Dir(recordLog)))
	}
	return errors.New("--listen: no click was seen to change a store; send a form before you press Enter. If you could not log in, add --data dev")
}

// clicksFile prefers the exported clicks of the target file, so that it tests the same on each machine.
func clicksFile(o Options) (file string, isExported bool) {
	exported := target.ExportedClicks(o.File)
	if _, err := os.Stat(exported); err == nil {
		return exported, true
	}
	return record.ClicksFile(o.File), false
}
