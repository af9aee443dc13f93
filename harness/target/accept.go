package target

import (
	"fmt"
	"strings"

	"github.com/idemstorm/idemstorm/harness/facts/result"
)

func (t Target) validateAccepted() error {
	for i, a := range t.Accept {
		switch {
		case len(a.Checks)+len(a.Harms) == 0:
			return fmt.Errorf("accept[%d].checks: missing, and so are harms; remove the entry, or write the checks that fail, such as [replay-fidelity]", i)
		case len(a.Pair) > 0 && (len(a.Pair) != 2 || len(a.Harms) == 0 || len(a.Routes) > 0):
			return fmt.Errorf("accept[%d].pair: name two routes, write their harms, and leave out routes", i)
		case strings.TrimSpace(a.Reason) == "":
			return fmt.Errorf("accept[%d].reason: missing; write why the finding is accepted", i)
		}
	}
	return nil
}

// Terms say which violations fail the service. For the bundled server, all do.
func (t Target) Terms(strict bool) result.Terms {
	return result.Terms{Accept: t.Accept, Warns: !strict && t.PathArgument() != ""}
}
