package record

import (
	"bytes"
	"fmt"
	"slices"
	"strings"

	"github.com/idemstorm/idemstorm/harness/internal/judge/flow"
)

// This file uses the requests that get no test of their own.

func (r *recorder) noteStep(k *Kept) {
	if len(k.Changes) > 0 && len(r.Steps) < mostSteps {
		request := strings.TrimSpace(fmt.Sprintf("%s %s %.4000s", k.Method, k.Path, k.Body))
		r.Steps = append(r.Steps, flow.Step{Route: k.Route, Request: request, Changes: k.Changes})
	}
}

// noteOther keeps a success as a possible rival of the last kept request of its route.
func (of *route) noteOther(req Request) {
	same := func(other Request) bool { return other.Path == req.Path && bytes.Equal(other.Body, req.Body) }
	if k := of.last; k != nil && len(k.Others) < mostOthers && len(req.Body) <= largestBody && !same(k.Request) && !slices.ContainsFunc(k.Others, same) {
		k.Others = append(k.Others, req)
	}
}
