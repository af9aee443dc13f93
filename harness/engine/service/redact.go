package service

import (
	"github.com/idemstorm/idemstorm/harness/base/redact"
	"github.com/idemstorm/idemstorm/harness/facts/schedule"
	"github.com/idemstorm/idemstorm/harness/store/statement"
	"github.com/idemstorm/idemstorm/harness/target"
)

// Redact returns a copy of a text or of a result, with pseudonyms in the place of the target's secrets and of usual
// credentials.
func Redact[T any](t target.Target, v T) T {
	secrets := t.Redactor().Fork()
	secrets.Learn(v)
	return redact.ValueAnd(secrets, v, keepPlayable)
}

// keepPlayable lets a replay find its target file, and the steps that had a secret outside their values.
func keepPlayable(before schedule.Schedule, after *schedule.Schedule) {
	form := statement.StepForm
	after.Setup = before.Setup
	for i, taken := range before.Steps {
		if step := &after.Steps[i].Step; form(*step) != form(taken.Step) {
			step.Form = redact.Digest(form(taken.Step))
		}
	}
}
