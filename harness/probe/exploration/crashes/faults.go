package crashes

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/idemstorm/idemstorm/harness/engine/explore"
	"github.com/idemstorm/idemstorm/harness/store/drivers"
	"github.com/idemstorm/idemstorm/harness/wire"
)

// faults are the named faults, or all but hang. After each fault the servers are made ready again: some exit when a connection breaks, shortly after
// their answer.
func (x *crashRun) faults(names []string) (out []explore.Fault, err error) {
	usual := explore.WireFaults()
	for i := range usual {
		usual[i].Heal = x.notingMessages(x.warmPool)
	}
	killServer, restart := x.killStruck, x.notingMessages(x.restartStruck)
	killed, gets := "the server process", "the server"
	if x.Bed != nil && x.Bed.Target.Consumes() {
		killed, gets = "the consumer", "it"
	}
	usual = append(
		usual,
		explore.Fault{Name: "kill-server", Story: killStory(killed, gets, false), Fatal: true, Strike: killServer, Heal: restart},
		explore.Fault{
			Name: "kill-server-after", Story: killStory(killed, gets, true),
			Action: wire.Action{Verb: wire.CutAfter}, Late: true, Fatal: true, Strike: killServer, Heal: restart,
			Freeze: x.pauseStruck,
		},
	)
	for _, d := range drivers.All {
		if d.Killable && (len(names) > 0 || x.Bed == nil || x.hasTablesIn(d)) {
			usual = append(usual, x.killStore(d))
		}
	}
	if len(names) == 0 {
		return usual, nil
	}
	all := append(usual, x.delayThenDrop())
	for _, name := range names {
		at := slices.IndexFunc(all, func(f explore.Fault) bool { return f.Name == name })
		if at < 0 {
			return nil, fmt.Errorf("no fault %q; there are: %s", name, strings.Join(Faults(), ", "))
		}
		out = append(out, explore.Named(all[at]))
	}
	return out, nil
}

// killStory tells of the kill of a process. again is how it names that process a second time.
func killStory(process, again string, late bool) string {
	if late {
		return process + " is killed after the database has answered, and before " + again + " gets the answer"
	}
	return process + " is killed before it has sent the statement"
}

// delayThenDrop delays a statement for longer than a request may take, and then drops it. Until then the transaction holds its locks, so Heal waits for that.
func (x *crashRun) delayThenDrop() explore.Fault {
	lasts := x.Opts.Deadline + x.Opts.Deadline/10
	var lost *time.Timer
	return explore.Fault{
		Name: "hang", Story: "the statement is on its way for longer than the request may take, and never arrives",
		Action: wire.Action{Verb: wire.CutBefore, Delay: lasts},
		Freeze: func() error {
			lost = time.NewTimer(lasts)
			return nil
		},
		Heal: func(ctx context.Context) error {
			select {
			case <-lost.C:
				return nil
			case <-ctx.Done():
				return ctx.Err()
			}
		},
	}
}

// Faults are the names that Options.Faults may hold.
func Faults() (names []string) {
	x := idleCrashRun()
	faults, _ := x.faults(nil) // without names there is no error
	for _, f := range append(faults, x.delayThenDrop()) {
		names = append(names, f.Name)
	}
	return names
}
