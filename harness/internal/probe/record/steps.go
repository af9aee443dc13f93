package record

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/idemstorm/idemstorm/harness/internal/engine/service"
	"github.com/idemstorm/idemstorm/harness/internal/engine/wait"
	"github.com/idemstorm/idemstorm/harness/internal/judge/effect"
	"github.com/idemstorm/idemstorm/harness/internal/judge/flow"
)

// This file uses the requests that get no test of their own.

// noteStep also takes an event without a change, since its call may only be late.
func (r *recorder) noteStep(k *Kept) {
	isEvent := len(k.did.selectors) > 0 && k.did.procedure == ""
	if len(k.Changes) == 0 && !isEvent || len(r.Steps) == mostSteps {
		return
	}
	request := strings.TrimSpace(fmt.Sprintf("%s %s %.4000s", k.Method, k.Path, k.Body))
	step := flow.Step{Route: k.Route, Request: request, Changes: k.Changes}
	if !k.did.onlyReads {
		step.Type = k.did.String()
	}
	r.Steps = append(r.Steps, step)
}

// readLateCalls notes the calls since the latest look, if an event has not shown its work yet. The caller has the turn.
func (r *recorder) readLateCalls(wait bool) {
	var isOpen bool
	r.locked(func() { isOpen = slices.ContainsFunc(r.Steps, flow.Step.IsSilent) })
	if !isOpen || r.since == nil {
		return
	}
	calls := slices.DeleteFunc(slices.Clone(r.since(wait)), func(c effect.Change) bool { return !c.Leaves() })
	r.locked(func() {
		last := &r.Steps[len(r.Steps)-1]
		last.Late = append(last.Late, calls...)
	})
}

// awaitLateCalls follows the last request. No client waits any more, so a call gets as long as any undeclared work does.
func (r *recorder) awaitLateCalls(ctx context.Context) {
	for range wait.Latest / service.Promptly {
		var awaits bool
		r.locked(func() { awaits = flow.AwaitsCall(r.Steps) })
		if !awaits || ctx.Err() != nil {
			return
		}
		r.readLateCalls(true)
	}
}
