package exploration

import (
	"context"
	"errors"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/idemstorm/idemstorm/harness/internal/engine/explore"
	"github.com/idemstorm/idemstorm/harness/internal/facts/evidence"
	"github.com/idemstorm/idemstorm/harness/internal/facts/verdict"
	"github.com/idemstorm/idemstorm/harness/internal/judge/invariant"
	"github.com/idemstorm/idemstorm/harness/internal/target"
)

// This file makes a rival for a request that has none: the same request with one other value, such as another user.

// mostVaried bounds the values that are tried.
const mostVaried = 12

// valueInBody matches the first word of a value of JSON or of a form. Its groups are the name and that word.
var valueInBody = regexp.MustCompile(`(\w+)(?:"\s*:\s*"?|=)(\w+)`)

// CanVary reports whether a body has such a value.
func CanVary(body []byte) bool { return valueInBody.Match(body) }

// variation is one other value in the second request.
type variation struct {
	name   string
	inPath bool
	change func(string) string // of the path or the body; may be nil
	user   int                 // from 0
}

// withOtherValue takes the next value at a position of a body.
func withOtherValue(body string, position int) string { return shifted(body, valueInBody, position, 1) }

// shifted adds to a number, or to the last character of a word, so that it keeps its form.
func shifted(text string, values *regexp.Regexp, position, by int) string {
	all := values.FindAllStringSubmatchIndex(text, -1)
	if position >= len(all) {
		return text
	}
	from, to := all[position][4], all[position][5]
	n, err := strconv.Atoi(text[from:to])
	if err == nil {
		return text[:from] + strconv.Itoa(n+by) + text[to:]
	}
	if word := text[from:to]; word == "true" || word == "false" || word == "null" {
		return text
	}
	for _, run := range []string{"0123456789", "abcdef", "ABCDEF", "ghijklmnopqrstuvwxyz", "GHIJKLMNOPQRSTUVWXYZ"} {
		at := strings.IndexByte(run, text[to-1])
		if at < 0 {
			continue
		}
		if at+by < 0 || at+by >= len(run) {
			by = -by
		}
		return text[:to-1] + string(run[at+by]) + text[to:]
	}
	return text
}

// varySecond looks for a value with which the service executes the second request after the first, on the same number.
func (c *requestGroup) varySecond(ctx context.Context) (found bool, err error) {
	r := &raisedLimits{limitSearch: limitSearch{requestGroup: c}}
	defer func() { err = errors.Join(err, r.err, r.x.pins.ReleaseRows(ctx)) }()
	r.watched = r.find(ctx)
	r.watch()
	if len(r.watched) == 0 || !r.sendInTurn(ctx, 0, 1) || r.movedAgain() {
		return false, nil
	}
	body := c.endpoints[1].Render(target.Usual, c.values(1)).Body
	for position, m := range valueInBody.FindAllStringSubmatch(string(body), mostVaried) {
		c.vary = &variation{name: m[1], change: func(body string) string { return withOtherValue(body, position) }}
		if !r.sendInTurn(ctx, 0, 1) || !r.movedAgain() {
			continue
		}
		found, err = c.takeVaried(ctx)
		if found || err != nil {
			return found, err
		}
	}
	c.vary = nil
	return false, nil
}

// takeVaried reports whether the varied request may be raced, and notes that assumption.
func (c *requestGroup) takeVaried(ctx context.Context) (bool, error) {
	harmless, err := c.isHarmlessInTurn(ctx)
	if harmless {
		c.x.judge.Note(invariant.Judgement{Assumed: []string{"a request with another " + c.vary.name + ", which the service executes, can also come in use"}})
	}
	return harmless, err
}

// isHarmlessInTurn reports whether the second request succeeds alone, and breaks no rule in any serial order. Only then
// does a finding come from the race, and not from our value.
func (c *requestGroup) isHarmlessInTurn(ctx context.Context) (bool, error) {
	defer func(before []verdict.Crash) { c.x.crashes = before }(c.x.crashes)
	for _, order := range [][]int{{1}, {0, 1}, {1, 0}} {
		_, err := c.fresh(ctx)
		if err != nil {
			return false, err
		}
		plays := make([]explore.Play, len(c.names))
		for _, request := range order {
			plays[request] = c.send(ctx, request)
		}
		f, err := c.readFacts(ctx, plays)
		if err != nil {
			return false, err
		}
		late, err := c.x.restartAfterCrash(ctx)
		if err != nil || len(late) > 0 || isHarmful(f) || !f.End.Answers[order[0]].IsSuccess() {
			return false, err
		}
	}
	return true, nil
}

// isHarmful reports whether requests have ended a process, or broken a rule of the target file.
func isHarmful(f invariant.ScheduleFacts) bool {
	isBroken := func(q evidence.AlwaysRows) bool { return q.Count > 0 || q.Failed != "" }
	return len(f.Crashes) > 0 || slices.ContainsFunc(f.Evidence.Always, isBroken)
}

func (c *requestGroup) varied(request int, path string, body []byte) (string, []byte) {
	v := c.vary
	switch {
	case v == nil || v.change == nil || request == 0:
		return path, body
	case v.inPath:
		return v.change(path), body
	}
	return path, []byte(v.change(string(body)))
}

func (c *requestGroup) userOf(request int) int {
	if c.vary == nil || request == 0 {
		return 0
	}
	return c.vary.user
}
