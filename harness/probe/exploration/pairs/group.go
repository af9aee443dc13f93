package pairs

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"strconv"
	"strings"
	"time"

	"github.com/idemstorm/idemstorm/harness/engine/explore"
	"github.com/idemstorm/idemstorm/harness/engine/operation"
	"github.com/idemstorm/idemstorm/harness/facts/contract"
	"github.com/idemstorm/idemstorm/harness/facts/request"
	"github.com/idemstorm/idemstorm/harness/facts/schedule"
	"github.com/idemstorm/idemstorm/harness/probe/compete"
	"github.com/idemstorm/idemstorm/harness/probe/exploration/rig"
	"github.com/idemstorm/idemstorm/harness/target"
)

// send sends a request of the current schedule.
func (c *requestGroup) send(ctx context.Context, request int) explore.Play {
	return c.sendBy(ctx, c.x.Client(request), request)
}

func (c *requestGroup) sendBy(ctx context.Context, client *explore.Client, request int) explore.Play {
	x, e, t := c.x, c.endpoints[request], c.of[request]
	user := x.Bed.Accounts.Users[c.userOf(request)]
	key := c.keys[request]
	if x.Opts.Keys == rig.NoKeys {
		key = ""
	}
	r, headers := c.render(request, key)
	t.Webhook.Sign(headers, []byte(r.Body), time.Now())
	play := client.Play(client.Send(ctx, explore.Case{Key: c.keys[request], User: user.ID}, explore.Request{
		Method: e.Method, Path: r.Path, Body: r.Body, Meaning: e.Name(), Sign: func(h http.Header, _ explore.Case) { maps.Copy(h, headers) },
	}))
	if e == c.endpoints[0] && contract.Success(play.Answer.Status) {
		c.leftWork.Store(true)
	}
	return play
}

// render returns the n-th request with the values of the trial.
func (c *requestGroup) render(n int, key string) (request.Request, http.Header) {
	user := c.x.Bed.Accounts.Users[c.userOf(n)]
	filled, headers := c.of[n].Sent(c.endpoints[n], target.Usual, key, c.values(n), c.x.Headers(user.ID))
	r := request.Request{Path: filled.Path, ContentType: headers.Get("Content-Type"), Body: string(filled.Body)}
	return c.variationOf(n).In(c.trial.Amount.In(r)), headers
}

func (c *requestGroup) variationOf(request int) compete.Variation {
	if request == 0 {
		return compete.Variation{}
	}
	return c.trial.Vary
}

func (c *requestGroup) userOf(request int) int { return c.variationOf(request).User }

// values are what the placeholders of a request stand for. All requests use the same position.
func (c *requestGroup) values(request int) target.Values {
	// Rivals ask for equal amounts, so that a limit which is near for one of them admits either.
	v := target.Values{Seed: c.seeds[request], Saved: c.saved, Alike: c.x.rivals != nil && !c.x.InTurn}
	if c.trial.Duplicate {
		v.Seed = c.seeds[0]
	}
	if len(c.keys) > 0 {
		v.Key = c.keys[request]
	}
	if positions := c.x.Bed.Accounts.Users[0].Positions; len(positions) > 0 {
		v.Position = strconv.FormatInt(positions[0], 10)
	}
	return v
}

// fresh puts the rows back and makes new keys.
func (c *requestGroup) fresh(ctx context.Context) (explore.Case, error) {
	err := c.makeReady(ctx)
	if err != nil {
		return explore.Case{}, err
	}
	return c.begin(ctx)
}

// makeReady ends the open schedule, and warms new processes up.
func (c *requestGroup) makeReady(ctx context.Context) (err error) {
	if c.changed {
		_, err = c.end(ctx, nil)
	}
	if err == nil {
		err = c.renewTokens(ctx)
	}
	if err == nil {
		err = c.renewLimits(ctx)
	}
	if err == nil {
		err = c.x.Keeper.Ready(ctx)
	}
	return err
}

// renewTokens saves the data again with new sessions, since a rewind removes one that a trial has opened.
func (c *requestGroup) renewTokens(ctx context.Context) error {
	if !c.x.Bed.Logins.AreDue() {
		return nil
	}
	if err := errors.Join(c.x.Pins.Unpin(ctx), c.x.Pins.ReleaseRows(ctx)); err != nil {
		return err
	}
	c.x.Bed.Logins.Refresh(ctx)
	return c.x.Pins.Pin(ctx)
}

func (c *requestGroup) begin(ctx context.Context) (explore.Case, error) {
	err := c.x.Ops.Begin(ctx, operation.Together, c.newKeys)
	if err == nil {
		err = c.edit(ctx, c.trial.Edits)
	}
	if err != nil {
		return explore.Case{}, err
	}
	return explore.Case{Key: c.keys[0], User: c.x.Bed.Accounts.Users[0].ID}, nil
}

// newKeys prepares a schedule.
func (c *requestGroup) newKeys(context.Context) error {
	c.changed, c.keys = true, nil
	for request := range c.names {
		c.keys = append(c.keys, c.newKey(request))
	}
	return nil
}

func (c *requestGroup) newKey(request int) string {
	switch t := c.x.Bed.Target; {
	case request > 0 && (c.x.Opts.Keys == rig.SameKey || c.trial.Duplicate):
		return c.keys[0]
	case t.Key.In == target.KeyInNone && t.SetupUsesUnique(): // setup has named the operation
		return c.seeds[request]
	}
	return c.of[request].Key.NewKey()
}

// Scenario runs the requests together.
func (c *requestGroup) Scenario() explore.Scenario {
	s := explore.Scenario{Name: fmt.Sprintf("%s: %s", c.x.Bed.Target.Name, strings.Join(c.names, " and ")), Fresh: c.fresh, Judge: c.judge}
	for request, name := range c.names {
		s.Actors = append(s.Actors, explore.Actor{Name: name, Class: c.class(request), Act: func(ctx context.Context, _ explore.Case) explore.Play {
			play := c.send(ctx, request)
			if request == 1 && c.trial.Retried {
				c.sendBy(ctx, c.x.Client(request), 0)
			}
			return play
		}})
	}
	return s
}

// class is equal for requests that differ in their keys only.
func (c *requestGroup) class(request int) string {
	v := c.values(request)
	v.Key = "any"
	r := c.endpoints[request].Render(target.Usual, v)
	class := c.endpoints[request].Method + " " + r.Path + " " + string(r.Body)
	if varied := c.variationOf(request); varied != (compete.Variation{}) {
		class += " with another " + varied.Name()
	}
	if request == 1 && c.trial.Retried {
		class += schedule.AndRetry
	}
	return class
}

// isBusy reports whether the contract reads an answer as "try again".
func isBusy(p explore.Play) bool {
	return p.Answer.Class == string(contract.AnswerInFlight) || p.Answer.Class == string(contract.AnswerTryAgain)
}

// renewLimits is the same for requests that run together.
func (c *requestGroup) renewLimits(ctx context.Context) error {
	renewed, err := c.x.RateLimit.Renew(ctx)
	if err == nil && len(renewed) > 0 {
		err = c.x.Ops.Begin(ctx, operation.Together, c.newKeys)
	}
	if err != nil || len(renewed) == 0 {
		return err
	}
	for request := range c.names {
		c.send(ctx, request)
	}
	_, err = c.end(ctx, nil)
	return err
}
