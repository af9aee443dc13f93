package operation

import (
	"fmt"
	"time"

	"github.com/idemstorm/idemstorm/harness/engine/service"
	"github.com/idemstorm/idemstorm/harness/target"
)

// leastAwaited is long enough for a worker that looks for work every second.
const leastAwaited = 1500 * time.Millisecond

// WaitsFor returns the waits for work that was seen so late. Work after 2 s gives effects_within: 3.3s, unless the
// target file states a time.
func WaitsFor(t target.Target, seen service.Lateness) Waits {
	late := time.Duration(seen)
	if late <= service.Promptly || t.EffectsWithin != "" {
		return Waits{}
	}
	return Waits{Effects: max(leastAwaited, late+late/2+service.Promptly).Round(100 * time.Millisecond)}
}

// CheckLateness says which line the target file needs for executions that were seen so late; "" if it needs none.
func CheckLateness(r Runner, seen service.Lateness) string {
	t, effects := r.Testbed().Target, r.Traits().Effects
	if time.Duration(seen) <= max(service.Promptly, effects) {
		return ""
	}
	if t.EffectsWithin == "" && effects > 0 { // a worker that polls can be later
		r.Expect(WaitsFor(t, seen))
		return ""
	}
	has := "missing"
	if effects > 0 {
		has = t.EffectsWithin + " is too short"
	}
	return fmt.Sprintf("effects_within: %s; the execution appeared %v after the answer, as with a queue; "+
		"add this line to the target file: effects_within: %v", has, seen, seen.Enough())
}
