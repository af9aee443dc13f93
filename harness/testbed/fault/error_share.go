package fault

import (
	"fmt"
	"regexp"

	"github.com/idemstorm/idemstorm/harness/wire"
)

var sqlState = regexp.MustCompile(`^[0-9A-Z]{5}( [0-9A-Z]{5})*$`)

// errorShare answers statements with a database error, where PostgreSQL can raise it. An open transaction then fails in the database too.
var errorShare = Kind{
	Name:  "error-share",
	Story: "some of the matching statements fail with an error (code)",
	Sees:  "5xx for some of the requests; a retry gets 409 (previous failed)",
	Holds: "a failed statement undoes everything; the key is marked as failed, and nothing was executed",
	On:    anyPath,
	Wire:  true,
	Injector: onStatements("", func(s Spec) wire.Action {
		return wire.Action{Verb: wire.Fail, Code: s.Code}
	}),
	Check: func(s Spec) error {
		if !sqlState.MatchString(s.Code) {
			return fmt.Errorf("code: %q is no SQLSTATE such as 40001, and no list such as 57014 40P01", s.Code)
		}
		return checkStatement(s)
	},
}
