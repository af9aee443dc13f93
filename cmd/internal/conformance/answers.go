package conformance

import (
	"cmp"
	"context"
	"errors"
	"io/fs"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/tidwall/gjson"

	engine "github.com/idemstorm/idemstorm/harness/engine/service"
	"github.com/idemstorm/idemstorm/harness/facts/contract"
	"github.com/idemstorm/idemstorm/harness/facts/evidence"
	"github.com/idemstorm/idemstorm/harness/facts/history"
)

// byAnswers is the source of evidence of a service whose data cannot be read: the ids in its answers.
const byAnswers = "answers"

// countByAnswers counts the executions of a run by the ids in its successful answers.
func countByAnswers(dir string, c contract.Contract) func(context.Context, engine.Names) ([]evidence.Execution, error) {
	return func(_ context.Context, asked engine.Names) (found []evidence.Execution, err error) {
		ops, events, err := readFacts(dir)
		if errors.Is(err, fs.ErrNotExist) { // before the traffic, one request was answered with success
			for _, key := range asked.Keys {
				found = append(found, evidence.Execution{ID: "first", Name: key, Columns: map[string]string{"key": key}})
			}
			return found, nil
		}
		slices.SortStableFunc(events, func(a, b history.Event) int { return cmp.Compare(doneAt(a), doneAt(b)) })
		p := scenarioRun{contract: c, ops: ops, events: events}
		member, seen := p.idMember(), map[string]bool{}
		for _, withID := range []bool{true, false} {
			for _, e := range events {
				a := e.Attempt
				if a == nil || !p.succeeded(*a) || ops[a.Op-1].Key == "" {
					continue
				}
				o, id := ops[a.Op-1], members(a)[member]
				owner := strconv.FormatInt(o.User, 10) + " " + o.Key
				if (id != "") != withID || seen[owner] && !withID {
					continue // an answer without an id is an execution if no other answer of the key has one
				}
				if !seen["id "+id] || !withID { // otherwise it is a replay, whoever got it
					found = append(found, evidence.Execution{ID: id, Name: o.Key, Columns: map[string]string{"key": o.Key, "id": id, "user": strconv.FormatInt(o.User, 10)}})
				}
				seen["id "+id], seen[owner] = true, true
			}
		}
		return found, err
	}
}

func doneAt(e history.Event) int64 {
	if e.Attempt == nil {
		return 0
	}
	return e.Attempt.DoneNS
}

// location stands for the header of that name among the members of an answer.
const location = "Location"

// idName are the names of members that identify what a request has created. Others have a value of their own in each answer, such as times.
var idName = regexp.MustCompile(`(?i)^(.*[_-])?(id|uuid)$|[a-z]I[dD]$`)

// ownID are ids of the answer itself.
var ownID = regexp.MustCompile(`(?i)request|trace|correlation|span|event|log`)

// idMember finds the member of successful answers that is another one for each key, and so tells executions apart; "" if there is none.
func (p *scenarioRun) idMember() string {
	ops, events := p.ops, p.events
	type facts struct {
		values  map[string]bool
		repeats int // answers in which it stands in the request, too
	}
	found, keys := map[string]facts{}, map[string]bool{}
	for _, e := range events {
		a := e.Attempt
		if a == nil || !p.succeeded(*a) || ops[a.Op-1].Key == "" || keys[ops[a.Op-1].Key] {
			continue
		}
		o := ops[a.Op-1]
		keys[o.Key] = true
		for name, value := range members(a) {
			f := found[name]
			if f.values == nil {
				f.values = map[string]bool{}
			}
			if f.values[value] = true; strings.Contains(o.Key+string(o.Body), value) {
				f.repeats++
			}
			found[name] = f
		}
	}
	var names []string
	for name, f := range found {
		if 2*len(f.values) > len(keys) && f.repeats < len(keys) {
			names = append(names, name)
		}
	}
	slices.SortFunc(names, func(a, b string) int { return cmp.Or(cmp.Compare(len(a), len(b)), cmp.Compare(a, b)) })
	return strings.Join(names[:min(1, len(names))], "")
}

// members are the ids in an answer, by their path.
func members(a *history.Attempt) map[string]string {
	out := map[string]string{}
	for _, line := range a.Headers {
		if name, value, _ := strings.Cut(line, ": "); name == location {
			out[location] = value
		}
	}
	var add func(prefix string, object gjson.Result)
	add = func(prefix string, object gjson.Result) {
		object.ForEach(func(name, value gjson.Result) bool {
			switch path := prefix + name.String(); {
			case ownID.MatchString(path):
			case value.IsObject():
				add(path+".", value)
			case !value.IsArray() && idName.MatchString(name.String()):
				out[path] = value.String()
			}
			return true
		})
	}
	if body := gjson.ParseBytes(a.Body); body.IsObject() {
		add("", body)
	}
	return out
}
