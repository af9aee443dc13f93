package html

import (
	"github.com/idemstorm/idemstorm/harness/verdict"
)

// accountStatus is the status whose colour and glyph an account has.
func accountStatus(a verdict.Account) verdict.Status {
	switch a {
	case verdict.AccountViolation:
		return verdict.Violated
	case verdict.AccountQuestion:
		return verdict.Inconclusive
	case verdict.AccountCompared:
		return verdict.Held
	}
	return verdict.NotJudged
}
