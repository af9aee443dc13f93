// Package serial only forwards, to harness/internal/judge/serial, where its code lives.
// It keeps the released names. For the fields and methods of its types, see
// [github.com/idemstorm/idemstorm/harness/internal/judge/serial].
package serial

import (
	"strings"

	internal "github.com/idemstorm/idemstorm/harness/internal/judge/serial"
)

// Name names a serial order by its requests.
func Name(order []int, requests []string) string {
	return internal.Name(order, requests)
}

// End is how a run of requests ended.
type End = internal.End

// Answer is what a request was answered.
type Answer = internal.Answer

// Row is a row that the requests have added or removed. A row with new values is both.
type Row = internal.Row

// Orders are the ends of serial runs.
type Orders = internal.Orders

// Null is the value of a column that is NULL, and of a member that is null.
const Null = internal.Null

// Values are the scalar values of a JSON document by their paths, such as items.0.price. Texts that are JSON documents themselves are read too.
// Anything else is one value with an empty path. names replaces values that are new in each run, such as idempotency keys; it may be nil.
func Values(document []byte, names *strings.Replacer) map[string]string {
	return internal.Values(document, names)
}
