package exploration

import (
	"cmp"
	"strings"

	"github.com/idemstorm/idemstorm/harness/internal/facts/result"
	"github.com/idemstorm/idemstorm/harness/internal/facts/schedule"
)

func (x *system) tell(about, line string) {
	if x.opts.tell != nil {
		x.opts.tell(about, line)
	}
}

// tellFound shows a confirmed finding after which its stage goes on. Doubled or lost work ends that stage.
func (x *system) tellFound(violated []schedule.Violation) {
	if len(violated) == 0 || result.DoublesOrLoses(violated...) || x.opts.memory { // see countsInOneProcess
		return
	}
	if x.lease.Reloaded { // its stage runs again first
		return
	}
	v := violated[0]
	x.tell(v.Invariant, "Found: "+strings.TrimSuffix(cmp.Or(v.Harm, v.Sentence), ".")+". Looking for doubled or lost work too.")
}
