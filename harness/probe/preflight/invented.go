package preflight

import (
	"context"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	httpwire "github.com/idemstorm/idemstorm/harness/wire/http"

	"github.com/idemstorm/idemstorm/harness/engine/controls"
	"github.com/idemstorm/idemstorm/harness/engine/measure"
	"github.com/idemstorm/idemstorm/harness/engine/observe"
	"github.com/idemstorm/idemstorm/harness/engine/operation"
	"github.com/idemstorm/idemstorm/harness/engine/service"
	"github.com/idemstorm/idemstorm/harness/facts/result"
	"github.com/idemstorm/idemstorm/harness/facts/schedule"
	"github.com/idemstorm/idemstorm/harness/judge/effect"
	"github.com/idemstorm/idemstorm/harness/store"
)

// This file finds out whether the service reads the answers that the test invents. One request gets the usual {}, and
// one gets an answer that is no JSON. A service that reads neither behaves in the same way both times.

// invented is what the controls show of the calls with invented answers.
type invented struct {
	calls       []string        // of fresh requests
	tables      map[string]bool // that these change
	worksBeside bool            // see effect.Model.WorksBesideCalls

	savesOnlyKey bool // the request saves only its key, perhaps because of an invented answer
}

func inventedIn(o *observe.Observer) invented {
	facts, found := o.Facts(), invented{tables: map[string]bool{}}
	for _, w := range facts.Controls {
		for _, change := range w.Changes {
			if w.Kind == effect.Fresh {
				found.tables[change.Table] = true
			}
		}
	}
	found.calls = slices.DeleteFunc(slices.Clone(facts.Declared.UndeclaredCalls), func(call string) bool { return !found.tables[call] })
	found.worksBeside = len(found.calls) > 0 && o.Model().WorksBesideCalls()
	found.savesOnlyKey = len(found.calls) > 0 && o.Model().OnlyKeyIn() != ""
	return found
}

// reaction is what the service does for one request.
type reaction struct {
	status int
	tables map[string]bool
	errors map[string]string // lines of the log, by their form

	members []string // of the answer, that it has looked for
	watched bool     // members has all of them
}

// named lists the first few members. It leaves out "*", which says that the service has listed all of them.
func (r reaction) named() []string {
	const most = 8
	names := slices.DeleteFunc(slices.Clone(r.members), func(name string) bool { return name == "*" })
	return names[:min(len(names), most)]
}

// reactsWithin bounds a request whose service may repeat its call for ever.
const reactsWithin = 5 * time.Second

// tryUnreadable ends the test if the service reads the invented answers, since those would decide its verdict. If it
// only parses them, the experiment may have left work half done, so the testbed is of no further use.
func (c *targetCheck) tryUnreadable(ctx context.Context) (reads bool) {
	if len(c.invented.calls) == 0 {
		return false
	}
	defer c.ops.Observe(ctx, c.started).Close()
	usual, unreadable := c.react(ctx, measure.WatchedAnswer), c.react(ctx, "Idemstorm tests whether the service reads this answer")
	reads, doubt := judgeReactions(usual, unreadable, c.invented.worksBeside)
	if doubt == (stopSign{}) || ctx.Err() != nil {
		return reads
	}
	for _, host := range hostsOf(c.invented.calls) {
		q := result.Question{Kind: result.UndeclaredCall, Place: host, Owner: host, Example: doubt.logged, Text: fmt.Sprintf(
			"The service reads the {} with which the test answers for %s. It then %s, so no verdict would be about its real work. %s",
			host, doubt.then, offerAnswers(host, c.invented.calls, usual.named()))}
		c.ask(CheckNote{Fails, strings.TrimSpace("calls: " + q.Text + " " + q.Example)}, q)
	}
	return true
}

// offerAnswers names the line that gives a host real answers.
func offerAnswers(host string, calls, members []string) string {
	if len(members) == 0 {
		return fmt.Sprintf("Write calls: {%q: {from: FILE, once: [%s]}}, with an OpenAPI document, a HAR or one example of the answer.",
			host, strings.Join(writesAt(host, calls), ", "))
	}
	var offer httpwire.Offer
	for _, call := range calls {
		if request, is := strings.CutSuffix(call, " at "+host); is {
			offer.Answer(request, "{"+strings.Join(members, ": VALUE, ")+": VALUE}")
			if !strings.HasPrefix(request, "GET ") {
				offer.Once(request)
			}
		}
	}
	return fmt.Sprintf("Write calls: {%s}, with the values of a success.", offer.At(host))
}

func hostsOf(calls []string) (hosts []string) {
	for _, call := range calls {
		_, host, _ := strings.Cut(call, " at ")
		hosts = schedule.AddNew(hosts, host)
	}
	return hosts
}

// writesAt lists the calls to a host that are no GET, as once takes them.
func writesAt(host string, calls []string) (requests []string) {
	for _, call := range calls {
		if request, is := strings.CutSuffix(call, " at "+host); is && !strings.HasPrefix(request, "GET ") {
			requests = append(requests, strconv.Quote(request))
		}
	}
	return requests
}

// stopSign is a sign that {} has kept a service from its work. It is zero for none.
type stopSign struct {
	then   string // what the service does after the answer
	logged string // may be ""
}

// judgeReactions compares what a service does with {} and with an answer that it cannot read.
func judgeReactions(usual, unreadable reaction, worksBeside bool) (reads bool, doubt stopSign) {
	onlyIn := func(a, b reaction) string {
		for _, form := range slices.Sorted(maps.Keys(a.errors)) {
			if b.errors[form] == "" {
				return a.errors[form]
			}
		}
		return ""
	}
	same := usual.status == unreadable.status && maps.Equal(usual.tables, unreadable.tables) && onlyIn(unreadable, usual) == ""
	members := usual.named()
	switch logged := onlyIn(usual, unreadable); {
	case same && len(members) == 0:
		return false, stopSign{}
	case logged != "":
		return true, stopSign{"logs an error", fmt.Sprintf("%.200s", logged)}
	case !worksBeside:
		return true, stopSign{then: "saves nothing but its answer"}
	case len(members) > 0:
		return true, stopSign{then: "looks in vain for " + strings.Join(members, ", ")}
	case usual.watched && len(usual.members) == 0: // it only parses the answer
		return true, stopSign{}
	}
	return true, stopSign{then: "may take another branch than in production"}
}

var (
	saysError = regexp.MustCompile(`(?i)(error|exception|panic|failed)\b|cannot read|not valid|invalid char`)
	variable  = regexp.MustCompile(`[\w.:+-]*\d[\w.:+-]*`)
)

// react sends a fresh request. An error counts as a reaction without a status.
func (c *targetCheck) react(ctx context.Context, answer string) reaction {
	r := reaction{tables: map[string]bool{}, errors: map[string]string{}}
	var request controls.Request
	err := c.ops.Begin(ctx, operation.Experiment, func(ctx context.Context) (err error) {
		request, err = controls.WithClient(c.Client)(ctx, effect.Fresh, 0)
		return err
	})
	if err != nil {
		return r
	}
	for _, inventor := range store.Having[store.Inventor](c.Bed.Attached()) {
		inventor.Invent(answer)
		defer inventor.Invent("")
	}
	lookedFor := measure.WatchMembers(c.ops)
	marks := service.MarkLogsOf(slices.Concat(c.Bed.Replicas, c.Bed.Companions))
	asking, cancel := context.WithTimeout(ctx, reactsWithin)
	defer cancel()
	r.status, _, _ = request.Send(asking)
	ended, _ := c.ops.End(ctx, operation.Experiment, operation.Sent{MayNeverEnd: true}) // the caller asks ctx
	r.members, r.watched = lookedFor()
	for _, change := range ended.Window.Changes {
		if c.invented.tables[change.Table] {
			r.tables[change.Table] = true
		}
	}
	for line := range strings.Lines(marks.Text()) {
		if saysError.MatchString(line) {
			r.errors[variable.ReplaceAllString(line, "")] = strings.TrimSpace(line)
		}
	}
	return r
}
