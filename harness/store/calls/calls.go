// Package callstore is the driver of the other services that a service calls over HTTP.
package callstore

import (
	"cmp"
	"context"
	"net/http"
	"net/url"
	"strconv"
	"strings"
	"time"

	"github.com/idemstorm/idemstorm/harness/facts/schedule"
	"github.com/idemstorm/idemstorm/harness/judge/effect"
	"github.com/idemstorm/idemstorm/harness/provider/mailbox"
	"github.com/idemstorm/idemstorm/harness/store"
	"github.com/idemstorm/idemstorm/harness/store/step"
	"github.com/idemstorm/idemstorm/harness/store/step/durable"
	"github.com/idemstorm/idemstorm/harness/wire"
	httpwire "github.com/idemstorm/idemstorm/harness/wire/http"
)

// longestCall is how long an answer is withheld from a server that waits for ever.
const longestCall = 15 * time.Second

// Driver starts what Spec.Service describes.
var Driver = store.Driver{
	Name: "calls", Title: "another service", Field: "calls: {PAYMENTS_URL: …}", Service: true,
	Start:   func(_ context.Context, spec store.Spec) (store.Store, error) { return New(spec), nil },
	Changes: effect.Calls,
	Steps:   schedule.HTTP,
	Faults: []store.Fault{
		{
			Name: "answer-too-late", Story: "the service that is called has acted, and its answer takes longer than the server waits",
			Action: wire.Action{Verb: wire.CutAfter, Hold: longestCall},
		},
		{
			Name: "answers-lost", Story: "the service that is called has acted, and its answers to the call and to three retries are lost",
			Action: wire.Action{Verb: wire.CutAfter}, Repeats: 3, // an SDK hides a single loss from the code that must handle it
		},
		{Name: "503", Story: "the service that is called answers 503 and does nothing", Action: wire.Action{Verb: wire.Fail, Code: "503"}},
	},
}

// MemorySteps is the variable with a URL that a service calls before it uses memory that its requests share.
const MemorySteps = "IDEMSTORM_STEPS"

// Path implements store.Path and store.Caller.
type Path struct {
	Proxy   *httpwire.Proxy
	Service string // as reports name it

	companion bool
}

// URL implements store.Path.
func (p Path) URL() string { return p.Proxy.URL() }

// Addr implements store.Caller.
func (p Path) Addr() string { return p.Proxy.Addr }

// Calls implements store.Caller.
func (p Path) Calls() *httpwire.Proxy { return p.Proxy }

// Link implements store.Path.
func (Path) Link() *wire.Proxy { return nil }

// SetController implements store.Path.
func (p Path) SetController(c step.Controller) error {
	callee := ""
	if p.companion {
		callee = p.Service
	}
	p.Proxy.SetController(translate(p.Service, callee, c))
	return nil
}

func translate(service, callee string, c step.Controller) httpwire.Controller {
	if c == nil {
		return nil
	}
	describe := func(call *httpwire.Call) *step.Step {
		s := describe(cmp.Or(call.Service, service), call)
		s.Callee = callee
		return s
	}
	return &step.Translator[httpwire.Call, httpwire.Outcome]{To: c, Describe: describe, Result: result}
}

// describe lets two calls to one service commute only if both read. The name has no path, because that may hold an id.
func describe(service string, c *httpwire.Call) *step.Step {
	writes := !httpwire.Reads(c.Method)
	withoutQuery, _, _ := strings.Cut(c.Path, "?")
	s := &step.Step{
		Store: schedule.HTTP, Conn: c.Conn, Text: c.Method + " " + c.Path + " at " + service,
		Form: c.Method + " " + httpwire.Form(c.Path, func(int) string { return "?" }), Name: c.Method, Brief: c.Method + " " + withoutQuery,
		Footprint: step.Touching("calls to "+service, writes), Writes: writes, Wait: step.Wait{Polls: true},
	}
	if c.Method == mailbox.Method {
		s.Text = "send the " + mailbox.Title(mailbox.Read(string(c.Body)).Subject)
	}
	if place, err := url.PathUnescape(strings.TrimPrefix(c.Path, "/")); service == MemorySteps && err == nil {
		s.Store, s.Text = schedule.Memory, place
	}
	return s
}

func result(_ *httpwire.Call, s *step.Step, o httpwire.Outcome) step.Outcome {
	out := step.Outcome{End: o.End, Wrote: s.Writes && step.Reached(o.End), After: durable.Committed}
	switch status := strconv.Itoa(o.Status); {
	case o.Status >= http.StatusInternalServerError:
		out.Code = status
	case o.Status > 0 && s.Store != schedule.Memory:
		out.Tags = []string{status}
	}
	return out
}
