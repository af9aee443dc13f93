package harness

import (
	"context"
	"fmt"
	"regexp"
	"strconv"
	"strings"
	"time"

	"github.com/idemstorm/idemstorm/harness/evidence"
	"github.com/idemstorm/idemstorm/harness/history"
	httpwire "github.com/idemstorm/idemstorm/harness/wire/http"
)

// callsWithin bounds the wait for the answers of other services.
const callsWithin = 10 * time.Second

// word is a part of a call that may be another form of a name.
var word = regexp.MustCompile(`[0-9A-Za-z_-]{12,}`)

// identify returns a function that finds the name of the request to which a text of a call belongs. The text contains the name as it is, hashed or without
// hyphens.
func (o owners) identify() func(text string) string {
	lengths, other := o.lengths(), o.newKeyMatcher()
	return func(text string) string {
		if name := o.find(text, lengths); o[name] != nil {
			return name
		}
		for _, w := range word.FindAllString(text, -1) {
			if name := other.names[w]; name != "" {
				return name
			}
		}
		return ""
	}
}

// readCalls lists the calls of the run that one key may make only once, with the requests that made them.
func (r *run) readCalls(ctx context.Context) (calls []evidence.Call, err error) {
	if len(r.Target.CountedCalls()) == 0 {
		return nil, nil
	}
	ctx, cancel := context.WithTimeout(ctx, callsWithin)
	defer cancel()
	if err := r.bed.Ledger.Settle(ctx); err != nil {
		r.facts.Doubts = append(r.facts.Doubts, err.Error())
	}
	made := r.bed.Ledger.CallsSince(r.facts.Started)
	r.facts.Doubts = append(r.facts.Doubts, unclearCalls(r.bed.Ledger.Unclear())...)
	named := map[string][]evidence.Execution{} // by kind: a request may make one call of each
	for _, m := range made {
		if m.Name != "" {
			named[m.Kind] = append(named[m.Kind], evidence.Execution{ID: strconv.Itoa(len(calls)), Name: m.Name})
		} else if r.late || r.Target.Effects() > 0 { // it may belong to a request from before the run
			continue
		}
		calls = append(calls, evidence.Call{ID: strconv.Itoa(len(calls) + 1), Kind: m.Kind, At: m.At.UTC().Format(time.RFC3339Nano)})
	}
	for _, list := range named {
		for _, e := range r.rowOwners().findOwners(list, r.scope, oneRow) {
			i, _ := strconv.Atoi(e.ID)
			c := &calls[i]
			c.User, c.Endpoint, c.Key, c.Operation = e.user, history.Scope(r.scope(e.route), e.variation), e.key, e.op
		}
	}
	return calls, nil
}

// unclearCalls asks what another service does with calls that one request has made several times.
func unclearCalls(list []httpwire.Unclear) (lines []string) {
	for _, u := range list {
		lines = append(lines, fmt.Sprintf("a request made the call %s at %s several times, each time with the same %s.\n"+
			"If that service executes only one of them, write calls: {%s: {…, key: %s}}. If it executes each one, write key: none", u.Kind, u.Service, u.Field, u.Service, u.Field))
	}
	return lines
}

// countsCalls reports whether the target file names calls to other services that one key may make only once.
func (x *Exploration) countsCalls() bool { return len(x.bed.Target.CountedCalls()) > 0 }

// onceCallsSince lists those calls since a moment, when none is at work any more.
func (x *Exploration) onceCallsSince(ctx context.Context, since time.Time) ([]string, error) {
	ctx, cancel := context.WithTimeout(ctx, answeredWithin)
	defer cancel()
	if err := x.bed.Ledger.Settle(ctx); err != nil {
		return nil, err
	}
	return x.bed.Ledger.Since(since), nil
}

// notCounted lists the calls to other services that may have an effect twice, unseen.
func (x *Exploration) notCounted() (out []string) {
	for _, call := range x.bed.Ledger.Uncounted() {
		request, service, _ := strings.Cut(call, " at ")
		out = append(out, fmt.Sprintf("the target file does not say whether the calls %s may be repeated.\nIf not, write calls: {%s: {…, once: [%s]}}. If they may, write once: []", call, service, request))
	}
	out = append(out, unclearCalls(x.bed.Ledger.Unclear())...)
	if x.countsCalls() && x.bed.Ledger.Empty() {
		out = append(out, "no call was made that is listed under once; compare method and path")
	}
	return out
}
