package invariant

import (
	"fmt"
	"slices"
	"strconv"

	"github.com/idemstorm/idemstorm/harness/facts/history"
	"github.com/idemstorm/idemstorm/harness/facts/verdict"
)

// staysUp judges crashes of the processes that the harness has started. Some services exit on purpose when they lose their database, so a crash
// counts only before the first fault.
var staysUp = Invariant{
	ID:      "stays-up",
	Meaning: "No process of the service crashes before the first fault",
	Unit:    "processes",
	judge: func(ix *index, res *checked) {
		res.looked = int64(ix.processes)
		for _, c := range ix.crashes {
			struck := slices.ContainsFunc(ix.windows, func(w window) bool { return w.struck <= c.AtNS })
			switch {
			case struck:
			case slices.Contains(otherPrograms, c.Signal):
				res.doubt = c.Sentence() + ": another program sent this signal, perhaps because the machine ran out of memory"
			default:
				v := violation{Sentence: c.Sentence() + ".", Expected: "the process runs until the harness stops it", Seen: crashCount(c), AtNS: c.AtNS}
				for i, line := range c.Lines {
					v.Rows = append(v.Rows, history.Row{Table: c.Log, ID: strconv.Itoa(i + 1), Fields: map[string]string{"line": line}})
				}
				res.addViolation(v)
			}
		}
	},
}

// otherPrograms are signals that a process does not send itself.
var otherPrograms = []string{"killed", "terminated", "interrupt", "hangup"}

func crashCount(c verdict.Crash) string {
	if c.Times == 1 {
		return "1 crash"
	}
	return fmt.Sprintf("%d crashes", c.Times)
}
