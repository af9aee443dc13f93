package sqlschema

import (
	"regexp"
	"sync"
)

// lazyRegexp compiles an expression at its first use. Most commands read no schema, and these expressions are large.
func lazyRegexp(expr string) func() *regexp.Regexp {
	return sync.OnceValue(func() *regexp.Regexp { return regexp.MustCompile(expr) })
}
