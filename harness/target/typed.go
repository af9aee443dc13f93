package target

import (
	"cmp"
	"maps"
	"slices"
	"sync"

	"github.com/idemstorm/idemstorm/harness/base/redact"
)

// typed has what people have typed, by the path of the user's target file. A test reads that file anew for each route
// and each repair, and none of those targets may forget a password.
var typed = struct {
	sync.Mutex
	byFile map[string]map[redact.Typed]bool
}{byFile: map[string]map[redact.Typed]bool{}}

// HideTyped makes values secret for a target, and for each one that this process reads from its file afterwards.
func HideTyped(t Target, values []redact.Typed) {
	redact.AddTyped(t.Redactor(), values...)
	typed.Lock()
	defer typed.Unlock()
	file := cmp.Or(t.origin, t.file)
	if typed.byFile[file] == nil {
		typed.byFile[file] = map[redact.Typed]bool{}
	}
	for _, v := range values {
		typed.byFile[file][v] = true
	}
}

// TypedFor lists the values of HideTyped. If there are any, a log must be redacted before it lies among the results.
func TypedFor(t Target) []redact.Typed {
	typed.Lock()
	defer typed.Unlock()
	return slices.Collect(maps.Keys(typed.byFile[cmp.Or(t.origin, t.file)]))
}
