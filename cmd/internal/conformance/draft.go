package conformance

import (
	"cmp"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/tidwall/gjson"

	"github.com/idemstorm/idemstorm/harness/engine/workload"
	"github.com/idemstorm/idemstorm/harness/facts/contract"
	"github.com/idemstorm/idemstorm/harness/facts/evidence"
	"github.com/idemstorm/idemstorm/harness/facts/history"
	"github.com/idemstorm/idemstorm/harness/facts/result"
	"github.com/idemstorm/idemstorm/harness/facts/verdict"
	"github.com/idemstorm/idemstorm/harness/target"
)

// Draft is the version that the requirements are taken from.
const Draft = contract.Draft

// service is what is known of the service under test.
type service struct {
	target      target.Target
	answersOnly bool
	alone       *scenarioRun // one request after the other
	race        *scenarioRun // duplicates at one instant
	held        *scenarioRun // duplicates while the first request is held; nil if it cannot be
}

// outcome is the result of a requirement, with the operations that show it.
type outcome struct {
	result verdict.Result
	why    string
	from   *scenarioRun
	shown  []int64
}

type requirement struct {
	id, section string
	level       verdict.Level
	text        string
	check       func(*service) outcome
}

// requirements are those of a server, in the order of the draft. What the draft allows, or asks of clients, has no row.
var requirements = []requirement{
	{"string", "2.1", verdict.Must, "Accept a key in quotation marks", checkString},
	{"not-a-string", "2.1", verdict.Syntax, "Refuse or ignore a key without quotation marks", checkUnquoted},
	{"exact-match", "2.2", verdict.Core, "Treat keys that differ in one character as different keys", func(s *service) outcome {
		return s.counted("answer-similar_key", "another key was taken for one that had been used", contract.SimilarKey)
	}},
	{"reuse-once", "2.4", verdict.Core, "Do not execute another payload under a used key", checkMismatchOnce},
	{"other-key", "2.4", verdict.Should, "Execute the same payload again under another key", checkOtherKey},
	{"published", "2.5.2", verdict.Should, "Document how keys are treated, and how long they are kept", func(*service) outcome {
		return outcome{result: verdict.NotTested, why: "requests do not show it; look into your documentation. Sections 2.3 and 2.4 ask for it, too"}
	}},
	{"retry-once", "2.6", verdict.Core, "Execute a request once, however often it is retried", checkRetry},
	{"retry-answer", "2.6", verdict.Should, "Answer the retry of a completed request with success", func(s *service) outcome {
		return s.alone.finding("answer-replay", "the first request had succeeded, and its retry did not", contract.Repeated)
	}},
	{"race-once", "2.6", verdict.Core, "Execute simultaneous duplicates only once", checkRace},
	{"in-progress", "2.7", verdict.Should, "Answer 409 to a retry while the first request is in progress", checkInProgress},
	{"missing", "2.7", verdict.Should, "Answer 400 to a request without a key, where one is required", checkMissing},
	{"reuse-answer", "2.7", verdict.Should, "Answer 422 to another payload under a used key", checkMismatchAnswer},
	{"uncorrected", "2.7", verdict.Must, "If a refused request is sent again unchanged, refuse it again", checkUncorrected},
	{"documentation", "2.7", verdict.Should, "Link these errors to documentation (409: describe the problem)", checkErrorLink},
	{"other-client", "5", verdict.May, "Keep the keys of different clients apart", func(s *service) outcome {
		if len(s.alone.answers(contract.OtherUser)) == 0 {
			return outcome{result: verdict.NotTested, why: "only one user is known; write two users into a target file"}
		}
		return s.counted("answer-other_user", "the second user got the answer, or the refusal, of the first user's request", contract.OtherUser)
	}},
}

// Requirements lists what is tested, without results.
func Requirements() (list []verdict.Requirement) {
	for _, r := range requirements {
		list = append(list, verdict.Requirement{ID: r.id, Section: r.section, Level: r.level, Text: r.text})
	}
	return list
}

// judge is the requirement with its result.
func (r requirement) judge(s *service) verdict.Requirement {
	o := r.check(s)
	out := verdict.Requirement{ID: r.id, Section: r.section, Level: r.level, Text: r.text, Result: o.result, Why: o.why, Exchanges: []verdict.Exchange{}, ByHand: []string{}}
	if o.from != nil && len(o.shown) > 0 {
		out.Exchanges, out.ByHand = o.from.describeOperations(o.shown, s.target.Key.Header), s.commands(o.from, o.shown)
	}
	return out
}

// finding turns the result of an invariant about some situations into that of a requirement.
func (p *scenarioRun) finding(id, wrong string, situations ...contract.Situation) outcome {
	f := p.find(id, situations...)
	o := outcome{from: p, shown: p.exampleOf(situations[0])}
	switch f.Status {
	case result.Held:
		o.result = verdict.Passed
	case result.Violated:
		o.result, o.why, o.shown = verdict.Failed, wrong, p.counterexampleOperations(f)
	default:
		o.result, o.why = verdict.NotTested, cmp.Or(f.Why, p.contract.Unstated[id], "no request showed it")
	}
	return o
}

// counted is a finding that rests on how often keys were executed.
func (s *service) counted(id, wrong string, situations ...contract.Situation) outcome {
	o := s.alone.finding(id, wrong, situations...)
	if o.result == verdict.Passed && s.hasNoEvidence(s.alone) {
		o.result, o.why = verdict.NotTested, noID
	}
	return o
}

// noID is why answers alone do not show how often a key was executed.
const noID = "the answers have no id that would tell two executions apart; a target file can say where to count them"

func (s *service) hasNoEvidence(p *scenarioRun) bool {
	return s.answersOnly && p.idMember() == ""
}

// unavailable says whether the answer may come from a proxy or a limiter, and so shows nothing of the service.
func unavailable(status int) bool {
	return status == 0 || status == http.StatusTooManyRequests || status > http.StatusInternalServerError
}

func checkString(s *service) outcome {
	o := outcome{result: verdict.NotTested, why: "no such request was answered", from: s.alone, shown: s.alone.exampleOf(workload.Quoted)}
	for _, op := range s.alone.ops {
		list := s.alone.attempts[op.ID]
		if op.Spelling != workload.Quoted.Probe() || len(list) == 0 || unavailable(list[0].Status) {
			continue
		}
		o = outcome{verdict.Failed, fmt.Sprintf("it was answered %d", list[0].Status), s.alone, []int64{op.ID}}
		if s.alone.succeeded(list[0]) {
			o.result, o.why = verdict.Passed, ""
			break
		}
	}
	if o.result == verdict.Failed && s.alone.accepts() {
		o.why += "; the other requirements were tested with keys without quotation marks"
	}
	if header := s.target.Key.Header; !strings.EqualFold(header, headerName) {
		o.result, o.why = verdict.Failed, strings.TrimPrefix(o.why+"; the service reads the key from "+header+", and not from "+headerName, "; ")
	}
	return o
}

// checkUnquoted looks at the same request sent twice. If the field is ignored, each is a request without a key.
func checkUnquoted(s *service) outcome {
	o := outcome{result: verdict.Passed, from: s.alone, shown: s.alone.exampleOf(workload.Unquoted)}
	first, again := s.alone.pair(o.shown)
	id := s.alone.idMember()
	switch {
	case unavailable(first.Status) || s.alone.succeeded(first) && unavailable(again.Status):
		o.result, o.why = verdict.NotTested, "the service was not available"
	case first.Status/100 == 4:
		o.why = fmt.Sprintf("it was refused with %d", first.Status)
	case !s.alone.succeeded(first):
		o.result, o.why = verdict.Failed, fmt.Sprintf("it was answered %d", first.Status)
	case !s.alone.succeeded(again):
		o.result, o.why = verdict.Failed, fmt.Sprintf("it was taken as a key: the same request again was answered %d", again.Status)
	case id == "" || members(&first)[id] == "":
		o.result, o.why = verdict.NotTested, noID
	case members(&first)[id] == members(&again)[id]:
		o.result, o.why = verdict.Failed, "it was taken as a key: the same request again got the first answer. Clients that follow the draft do not notice it"
	default:
		o.why = "it was ignored: the same request again was executed, as without a key"
	}
	return o
}

// otherRefused says why the other payload shows nothing; "" if it succeeds under a key of its own.
func (s *service) otherRefused() string {
	list := s.alone.answers(workload.OtherAlone)
	switch {
	case len(list) == 0:
		return "no other payload is known: give --other-body, or write other_body into the target file"
	case !s.alone.succeeded(list[0]):
		return fmt.Sprintf("the other payload was answered %d under a key of its own: give --other-body, or correct other_body in the target file", list[0].Status)
	}
	return ""
}

func checkMismatchOnce(s *service) outcome {
	if why := s.otherRefused(); why != "" {
		return outcome{result: verdict.NotTested, why: why, from: s.alone, shown: s.alone.exampleOf(workload.OtherAlone)}
	}
	return s.counted("at-most-once", "both payloads were executed under one key", contract.OtherRequest, workload.Uncorrected)
}

// checkOtherKey looks for the execution of each of two keys with one payload.
func checkOtherKey(s *service) outcome {
	o := outcome{result: verdict.NotTested, from: s.alone, shown: s.alone.exampleOf(workload.SameBody)}
	first, again := s.alone.pair(o.shown)
	switch {
	case len(o.shown) == 0:
		o.why = "each payload has a value of its own, and the service may refuse to take it twice"
	case s.hasNoEvidence(s.alone):
		o.why = noID
	case !s.alone.succeeded(first) || !s.alone.succeeded(again):
		o.why = fmt.Sprintf("the second request was answered %d, which may have other reasons than the key", again.Status)
	default:
		o.result = verdict.Passed
		for _, id := range o.shown {
			key := s.alone.ops[id-1].Key
			if !slices.ContainsFunc(s.alone.set.Orders, func(e evidence.Order) bool { return e.Operation == id || strings.EqualFold(e.Key, key) }) {
				o.result, o.why = verdict.Failed, "it was taken for the first request, and not executed"
			}
		}
	}
	return o
}

func checkRetry(s *service) outcome {
	o := s.counted("at-most-once", "the retry was executed again", contract.Repeated, contract.AfterRefusal, contract.AfterFailure)
	if o.result != verdict.Passed {
		return o
	}
	var after []string
	for _, situation := range []contract.Situation{contract.Repeated, contract.AfterRefusal, contract.AfterFailure} {
		if list := s.alone.attemptsOf(s.alone.exampleOf(situation)); len(list) > 0 {
			after = append(after, strconv.Itoa(list[0].Status))
		}
	}
	o.why = "retried after " + strings.Join(after, ", ")
	if len(after) == 1 {
		o.why += "; nothing is known of retries after errors, for which a target file has refused_body and failing_body"
	}
	return o
}

func checkRace(s *service) outcome {
	for _, p := range []*scenarioRun{s.race, s.held} {
		if p == nil || s.hasNoEvidence(p) {
			continue
		}
		if f := p.find("at-most-once"); f.Status == result.Violated {
			return outcome{verdict.Failed, fmt.Sprintf("%d of %d keys were executed more than once", f.Count, f.Looked), p, p.counterexampleOperations(f)}
		}
	}
	f := s.race.find("at-most-once")
	o := outcome{verdict.Passed, fmt.Sprintf("%d keys, each sent 2 to 12 times at one instant", f.Looked), s.race, s.race.group(0)}
	if s.hasNoEvidence(s.race) {
		o.result, o.why = verdict.NotTested, noID
	} else if f.Status != result.Held {
		o.result, o.why = verdict.NotTested, f.Why
	}
	return o
}

// noticeable is how much longer a first request must take than a retry, so that its duplicates were surely waiting for it, and not for the network.
const noticeable = int64(100 * time.Millisecond)

func checkInProgress(s *service) outcome {
	p := s.alone
	if s.held != nil {
		p = s.held
	}
	o := p.finding("answer-in_flight", "", contract.SameInFlight)
	waits := o.succeeded() && (o.result == verdict.Failed && p.extraWait() >= noticeable || o.result == verdict.NotTested && p.answeredAfterHold())
	switch {
	case o.result == verdict.Passed:
		return o
	case waits:
		o.result, o.why = verdict.Failed, "the retry waited until the first request had ended"
	case o.result == verdict.Failed && o.succeeded():
		o.result, o.why = verdict.NotTested, "the first request ended before its duplicates arrived"
	case o.result == verdict.Failed:
		o.why = fmt.Sprintf("it was answered %d", o.last())
	default:
		o.why = "no duplicate met a request in progress"
	}
	if o.result == verdict.Failed {
		if group := p.ops[o.shown[0]-1].Group; group != 0 {
			o.shown = p.group(group)
		}
		return o
	}
	for _, race := range s.race.ops { // among many duplicates, some may have met the first in progress
		if race.Group != 0 && slices.ContainsFunc(s.race.attempts[race.ID], func(a history.Attempt) bool { return a.Status == http.StatusConflict }) {
			return outcome{verdict.Passed, "", s.race, s.race.group(race.Group)}
		}
	}
	o.why += "; a target file with slow_body would show it"
	return o
}

// extraWait is by how much the first success of each instant took longer than a retry usually does: the least of all instants.
func (p *scenarioRun) extraWait() int64 {
	firsts := map[int64]int64{}
	for _, o := range p.ops {
		for _, a := range p.attempts[o.ID] {
			if took := a.DoneNS - a.SentNS; o.Spelling == contract.SameInFlight.Probe() && p.succeeded(a) && (firsts[o.Group] == 0 || took < firsts[o.Group]) {
				firsts[o.Group] = took
			}
		}
	}
	var retries []int64
	for _, a := range p.answers(contract.Repeated) {
		retries = append(retries, a.DoneNS-a.SentNS)
	}
	if len(firsts) == 0 || len(retries) == 0 {
		return 0
	}
	slices.Sort(retries)
	return slices.Min(slices.Collect(maps.Values(firsts))) - retries[len(retries)/2]
}

// answeredAfterHold says whether a duplicate that was sent while its first request was held got its answer only afterwards: it waited for a lock, or for a
// noticeable time. Others may have been executed instead, if the first request was held before it had taken the key.
func (p *scenarioRun) answeredAfterHold() bool {
	for _, e := range p.events {
		if e.Held == nil {
			continue
		}
		first := p.ops[e.Held.Op-1]
		for _, o := range p.ops {
			if o.ID == first.ID || o.Key != first.Key || o.User != first.User || o.Spelling != contract.SameInFlight.Probe() {
				continue
			}
			if slices.ContainsFunc(p.attempts[o.ID], func(a history.Attempt) bool {
				return a.SentNS >= e.Held.FromNS && a.DoneNS > e.Held.UntilNS && p.succeeded(a) && (e.Held.Waiting > 0 || e.Held.UntilNS-a.SentNS >= noticeable)
			}) {
				return true
			}
		}
	}
	return false
}

func checkMissing(s *service) outcome {
	o := s.alone.finding("answer-missing_key", "", contract.KeyMissing)
	if o.result == verdict.Failed {
		o.why = fmt.Sprintf("it was answered %d", o.last())
		if o.succeeded() {
			o.result, o.why = verdict.NotTested, "this endpoint does not require a key"
		}
	}
	return o
}

func checkMismatchAnswer(s *service) outcome {
	if why := s.otherRefused(); why != "" {
		return outcome{result: verdict.NotTested, why: why, from: s.alone, shown: s.alone.exampleOf(workload.OtherAlone)}
	}
	o := s.alone.finding("answer-mismatch", "", contract.OtherRequest)
	if o.result == verdict.Failed {
		o.why = fmt.Sprintf("it was answered %d", o.last())
		if o.succeeded() && checkMismatchOnce(s).result != verdict.Failed {
			o.result, o.why = verdict.NotTested, "the service does not compare payloads. Section 2.4 allows this, but a client that reuses a key by mistake gets no error"
		}
	}
	return o
}

func checkUncorrected(s *service) outcome {
	o := outcome{verdict.Passed, "the service refuses neither a missing key nor another payload", s.alone, s.alone.exampleOf(workload.Uncorrected)}
	if why := s.otherRefused(); why != "" {
		o.result, o.why = verdict.NotTested, "the service does not refuse a missing key, and "+why
	}
	for _, op := range s.alone.ops {
		if op.Spelling != workload.Uncorrected.Probe() || op.Key != "" && s.otherRefused() != "" {
			continue
		}
		first, again := s.alone.pair([]int64{op.After, op.ID})
		if first.Status/100 != 4 || unavailable(first.Status) || unavailable(again.Status) {
			continue
		}
		o = outcome{verdict.Passed, "", s.alone, s.alone.before(op.ID)}
		if again.Status < 400 {
			o.result, o.why = verdict.Failed, fmt.Sprintf("the second time it was answered %d", again.Status)
			return o
		}
	}
	return o
}

// checkErrorLink looks at the refusals of the situations that the draft describes errors for.
func checkErrorLink(s *service) outcome {
	var without, with []int64
	var names []string
	look := func(situation contract.Situation, status int) {
		for _, op := range s.alone.ops {
			list := s.alone.attempts[op.ID]
			if op.Spelling != situation.Probe() || len(list) == 0 || list[0].Status != status {
				continue
			}
			body := string(list[0].Body)
			isLink := func(line string) bool { return strings.HasPrefix(line, "Link: ") }
			linked := slices.ContainsFunc(list[0].Headers, isLink) || strings.Contains(body, "://") || strings.HasPrefix(gjson.Get(body, "type").String(), "/")
			if linked || status == http.StatusConflict && strings.TrimSpace(body) != "" {
				with = append(with, op.ID)
			} else {
				without, names = append(without, op.ID), append(names, fmt.Sprint(status))
			}
			return
		}
	}
	look(contract.KeyMissing, http.StatusBadRequest)
	if s.otherRefused() == "" {
		look(contract.OtherRequest, http.StatusUnprocessableEntity)
	}
	look(contract.SameInFlight, http.StatusConflict)
	switch {
	case len(without) > 0:
		return outcome{verdict.Failed, "there is no link in the body, and no header Link, in the answer " + strings.Join(names, " and "), s.alone, s.alone.before(without[0])}
	case len(with) > 0:
		return outcome{verdict.Passed, "", s.alone, s.alone.before(with[0])}
	}
	return outcome{result: verdict.NotTested, why: "none of these errors occurred"}
}
