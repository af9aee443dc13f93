// Package legacy is the migration of target files of version 1. Those releases decided by names whether a place is an
// effect, so the files lack the declarations. The guesses apply to ambiguous places only.
package legacy

import (
	"slices"
	"strings"

	"github.com/idemstorm/idemstorm/harness/facts/evidence"
	"github.com/idemstorm/idemstorm/harness/judge/effect"
	"github.com/idemstorm/idemstorm/harness/judge/legacy/names"
)

// Harmless reports whether the releases with version 1 let an ambiguous difference pass.
func Harmless(d effect.Difference) bool {
	isAmount := func(column string) bool { return !names.Bookkeeping("", column, d.Store == effect.Redis) }
	inJSON := strings.Contains(d.Column, ".") && !strings.HasSuffix(d.Column, evidence.Length)
	switch {
	case d.Class != effect.Ambiguous, d.During == effect.Tested && d.Doubt != "" && d.Store != effect.Calls && d.Store != effect.Messages:
		return false
	case d.During == effect.Tested && (!d.Existing || d.Queue || d.Usual):
		return true
	case d.During != effect.Tested && !d.Steady, d.During == effect.Repetition && !d.Usual && (d.Sum || !d.Existing):
		return true
	case d.Store == effect.Redis && (!d.Sum || d.ByOne && !d.Taken), inJSON && d.ByOne:
		return true
	}
	return names.Bookkeeping(d.Table, d.Column, d.Store == effect.Redis) && !slices.ContainsFunc(d.Amounts, isAmount)
}

// Unseen reports whether an ambiguous difference is in a store that the releases with version 1 did not capture.
func Unseen(d effect.Difference) bool {
	return d.Class == effect.Ambiguous && (d.Store == effect.Unnamed || d.Store == effect.Files || d.Store == effect.Messages)
}
