package harness

import (
	"github.com/idemstorm/idemstorm/harness/internal/engine/service"
	"github.com/idemstorm/idemstorm/harness/internal/target"
)

// Redact returns a copy of a text or of a result, with pseudonyms in the place of the target's secrets and of usual
// credentials. Call it before you show or save the result or the error of an exploration. Runs are redacted already.
func Redact[T any](t target.Target, v T) T { return service.Redact(t, v) }
