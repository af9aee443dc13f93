package record

import (
	"fmt"
	"strings"

	"github.com/idemstorm/idemstorm/harness/internal/judge/flow"
)

// This file uses the requests that get no test of their own.

func (r *recorder) noteStep(k *Kept) {
	if len(k.Changes) > 0 && len(r.Steps) < mostSteps {
		request := strings.TrimSpace(fmt.Sprintf("%s %s %.4000s", k.Method, k.Path, k.Body))
		r.Steps = append(r.Steps, flow.Step{Route: k.Route, Request: request, Changes: k.Changes, Type: k.did.String()})
	}
}
