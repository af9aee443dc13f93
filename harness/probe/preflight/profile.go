package preflight

import (
	"context"
	"fmt"
	"strconv"
	"strings"

	"github.com/idemstorm/idemstorm/harness/engine/calibration"
	"github.com/idemstorm/idemstorm/harness/engine/service"
	"github.com/idemstorm/idemstorm/harness/facts/contract"
	"github.com/idemstorm/idemstorm/harness/facts/request"
	"github.com/idemstorm/idemstorm/harness/facts/result"
	"github.com/idemstorm/idemstorm/harness/target"
	"github.com/idemstorm/idemstorm/harness/testbed/fault"
)

// This file finds the profile that a service follows, and asks what that profile leaves to the team.

// ProfileLine is the line of a target file that names a profile.
func ProfileLine(name string) result.Fix {
	return result.Fix{Field: "contract", Value: "{profile: " + name + "}"}
}

// recogniseProfile ends the check with a repair if the answers to the used key have the words of a profile.
func (c *targetCheck) recogniseProfile(ctx context.Context) error {
	if !c.findsProfile || c.trials == nil || c.Target.Running() || !target.StatesNoAnswers(c.Target) {
		return nil
	}
	var heard contract.Recognition
	heard.HearReplay(c.answer.Received, c.again.Received)
	base, user := c.Bed.URLs()[0], c.Bed.Accounts.Users[0]
	values := target.Values{Key: c.key, Saved: c.Bed.Saved(c.endpoint.Sender(c.key, user.ID))}
	hear := func(key string, body func(usual request.Request) []string) {
		sent, headers := c.Target.Sent(c.endpoint, target.Usual, key, values, user.Headers)
		for _, other := range body(request.Request{ContentType: headers.Get("Content-Type"), Body: string(sent.Body)}) {
			if !heard.Begun() {
				return
			}
			if a, err := c.Send(ctx, c.endpoint.Method, strings.TrimSuffix(base, "/")+sent.Path, []byte(other), headers); err == nil {
				heard.HearRefusal(a.Received)
			}
		}
	}
	hear(c.key, func(usual request.Request) (bodies []string) {
		varied := usual.Varied(c.key)
		for _, other := range varied[:min(len(varied), 2)] {
			bodies = append(bodies, other.Body)
		}
		return append(bodies, `{"note":1}`)
	})
	hear("no-uuid", func(usual request.Request) []string { return []string{usual.Body} })
	if name, words := heard.Profile(); name != "" {
		line := c.own(ProfileLine(name))
		repair := Repair{Why: WhyProfile(words), Line: line.Line(), edit: adding(line), Profile: name}
		if repair.fits(c.trials.file) {
			c.repairs, c.failed, c.hasEnough = []Repair{repair}, true, true
		}
	}
	return ctx.Err()
}

// WhyProfile says which words have shown a profile.
func WhyProfile(words []string) string {
	return "The answers follow ADR-0138 (" + strings.Join(words, ", ") + ")."
}

// tryWithoutKeyStore sends a new request while the key store fails. If that works, the later stages let the route fail open.
func (c *targetCheck) tryWithoutKeyStore(ctx context.Context) error {
	if !c.calibrates || !target.LeavesTiersOpen(c.Target) {
		return nil
	}
	user := c.Bed.Accounts.Users[0]
	key, err := c.NewKey(ctx, user)
	if err != nil {
		return err
	}
	var a service.Answer
	met, _ := fault.WithoutKeyStore(ctx, c.keyStore, c.Bed.FaultSystem(), func() { // without the experiment, the route must fail closed
		a, _ = c.Ask(ctx, c.Bed.URLs()[0], c.endpoint, target.Usual, user, key)
	})
	if met && contract.Success(a.Status) {
		name := target.NameOfRoute(c.Target, c.endpoint)
		q := result.Question{
			Kind: result.FailsOpen, Place: name,
			Text: fmt.Sprintf("%s works on while its key store is away, so a retry can run twice. May it fail open?", name),
			Fixes: []result.Fix{
				{If: "it may", Field: result.FieldMayFailOpen, Value: strconv.Quote(name), List: true},
				{If: "no route may", Field: result.FieldMayFailOpen, Value: "[]"},
			},
		}
		c.ask(CheckNote{Conflicts, q.String()}, q)
		c.learn(calibration.Calibration{FailsOpen: true})
	}
	if a.Status == 0 { // the error may have ended the process
		return c.ReviveFirst(ctx)
	}
	return ctx.Err()
}

func (c *targetCheck) own(line result.Fix) result.Fix {
	if c.ofRoute == nil {
		return line
	}
	return c.ofRoute(line)
}
