package record

import (
	"context"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/idemstorm/idemstorm/harness/engine/service"
	"github.com/idemstorm/idemstorm/harness/engine/wait"
	"github.com/idemstorm/idemstorm/harness/facts/request"
	"github.com/idemstorm/idemstorm/harness/judge/effect"
	"github.com/idemstorm/idemstorm/harness/judge/flow"
)

// This file uses the requests that get no test of their own.

// noteStep also takes an event without a change, since its call may only be late.
func (r *recorder) noteStep(k *Kept) {
	isEvent := len(k.did.selectors) > 0 && k.did.procedure == ""
	if len(k.Changes) == 0 && !isEvent || len(r.Steps) == mostSteps {
		return
	}
	sent := strings.TrimSpace(fmt.Sprintf("%s %s %.4000s", k.Method, k.Path, k.Body))
	step := flow.Step{Route: k.Route, Request: sent, Changes: k.Changes, Fields: k.plainFields()}
	if !k.did.onlyReads {
		step.Type = k.did.String()
	}
	r.Steps = append(r.Steps, step)
}

// plainFields are the short values in the query and the body, without flags.
func (k *Kept) plainFields() flow.Fields {
	const mostFields, longest = 200, 80
	fields := flow.Fields{}
	for _, f := range k.fields(request.Query, request.Body) {
		isFlag := f.Syntax == request.JSONLiteral && !strings.ContainsAny(f.Value, "0123456789")
		if isFlag || f.Syntax == request.File || f.Value == "" || len(f.Value) > longest || len(fields) == mostFields {
			continue
		}
		mayChoose := !slices.Contains(k.data, f.Value) && !ofSession.MatchString(f.Name) && !password.MatchString(f.Key)
		fields[f.Name] = flow.Field{Value: f.Value, IsWord: mayChoose && selectorValue.MatchString(f.Value) && !generated.MatchString(f.Value)}
	}
	return fields
}

// password matches the fields whose values no name may show.
var password = regexp.MustCompile(`(?i)pass|pw|secret|token`)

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
