package html

import (
	"github.com/idemstorm/idemstorm/harness/facts/result"
)

// accountStatus is the status whose colour and glyph an account has.
func accountStatus(a result.Account) result.Status {
	switch a {
	case result.AccountViolation:
		return result.Violated
	case result.AccountQuestion:
		return result.Inconclusive
	}
	return result.NotJudged
}
