package run

import (
	"cmp"
	"path/filepath"
	"slices"

	"github.com/idemstorm/idemstorm/harness/facts/contract"
	"github.com/idemstorm/idemstorm/harness/facts/evidence"
	"github.com/idemstorm/idemstorm/harness/facts/history"
	"github.com/idemstorm/idemstorm/harness/facts/schedule"
	"github.com/idemstorm/idemstorm/harness/judge/effect"
	"github.com/idemstorm/idemstorm/harness/judge/invariant"
)

// sortedOperations are the ids of the operations of a run, by what is known of their executions. Duplicates stand once.
type sortedOperations struct {
	done     []int64
	open     []int64 // once for each execution that it may have had
	failed   []int64
	mixed    bool
	rejected bool // the service has refused the action of a key, which has had no success
	ofMain   int  // how many of done belong to the main route

	told      effect.Told
	successes [][]byte // the answer to each request that has succeeded
}

func (s sortedOperations) count() effect.Operations {
	return effect.Operations{Done: len(s.done), Open: len(s.open), Failed: len(s.failed), Mixed: s.mixed}
}

// keyScope is what must be executed at most once. A request without a key is known by its operation.
type keyScope struct {
	user, op      int64
	endpoint, key string
}

// request is what became of the identical operations in a keyScope.
type request struct {
	id                          int64
	name, route, key            string
	other                       bool // it differs from the controls by more than its body
	attempts, refused, answered int
	succeeded, rejected         bool
	metOutage                   bool  // of the key store
	already                     int   // refusals that promise an execution
	firstDone                   int64 // when its first attempt ended
	heard
}

// sortOperations tells from the history and the evidence which operations were executed.
func (r *run) sortOperations(set evidence.Set) (s sortedOperations, err error) {
	scopes, requests, err := r.readRequests(set.Orders == nil)
	executions := map[keyScope][]string{}
	for _, o := range set.Orders {
		at := keyScope{user: o.User, endpoint: o.Endpoint, key: o.Key}
		executions[at] = schedule.AddNew(executions[at], o.Execution)
	}
	main, _ := r.Target.Endpoint(contract.ServiceRoute)
	disturbed := disturbs(r.Scenario)
	failsOpen := disturbed && r.contract.Promise(contract.StoreUnreachable).Does == contract.Executes
	for _, at := range scopes {
		successes, seen := 0, len(executions[at])
		for _, q := range requests[at] {
			if q.succeeded {
				successes++
			}
		}
		for _, q := range requests[at] {
			route, _ := r.contract.Route(q.route)
			shown := set.Orders != nil && route.Evidence.Orders > 0
			repeatable := at.key == "" || route.Evidence.Orders == 0 && !route.Evidence.Charge || failsOpen && !shown
			failedOpen := route.Tier == contract.TierOpen && q.metOutage // it may lack the row of its key, too
			s.rejected = s.rejected || q.rejected && at.key != "" && successes == 0
			s.mixed = s.mixed || q.other && q.refused < q.attempts
			open, done := len(s.open), len(s.done)
			switch {
			case q.attempts == 0:
			case q.refused == q.attempts && (successes > 0 || seen == 0 && !disturbed):
				s.failed = append(s.failed, q.id)
			case repeatable, failedOpen:
				s.open = append(s.open, slices.Repeat([]int64{q.id}, q.attempts-q.refused)...)
			case q.succeeded && successes == 1 && (seen == 1 || !shown):
				s.done = append(s.done, q.id)
			case !shown && len(requests[at]) == 1 && q.already > 0 && q.already == q.refused && q.refused < q.attempts:
				q.succeeded = true
				s.done = append(s.done, q.id)
			case !q.succeeded && shown && seen == successes && !disturbed && q.answered == q.attempts:
				s.failed = append(s.failed, q.id)
			default:
				s.open = append(s.open, slices.Repeat([]int64{q.id}, max(1, seen))...)
			}
			if e, found := r.Target.Endpoint(q.route); found && e.Name() == main.Name() {
				s.ofMain += len(s.done) - done
			}
			if set.Orders == nil {
				s.tell(q, len(s.open)-open)
			}
		}
	}
	return s, err
}

// readRequests groups the operations of the plan, in its order, and adds their answers. Only totals need what
// each client has heard.
func (r *run) readRequests(forTotals bool) (scopes []keyScope, requests map[keyScope][]*request, err error) {
	requests = map[keyScope][]*request{}
	byID := map[int64]*request{}
	main, _ := r.Target.Endpoint(contract.ServiceRoute)
	for o := range r.plan.Operations() {
		at := keyScope{user: o.User, endpoint: history.Scope(r.client.Scope(o.Route), o.Variation), key: o.Key}
		if o.Key == "" {
			at.op = o.ID
		}
		if requests[at] == nil {
			scopes = append(scopes, at)
		}
		i := slices.IndexFunc(requests[at], func(q *request) bool { return q.name == o.Request })
		if i < 0 {
			i = len(requests[at])
			other := o.Route != main.Name() || o.Variation != ""
			requests[at] = append(requests[at], &request{id: o.ID, name: o.Request, route: o.Route, key: o.Key, other: other})
		}
		byID[o.ID] = requests[at][i]
	}
	var faults invariant.Faults
	if len(r.Scenario.Faults) > 0 {
		faults = invariant.FaultsOf(history.Scan(filepath.Join(r.Dir, FileHistory)))
	}
	controls := r.observer.Facts().Controls
	for e, err := range history.Scan(filepath.Join(r.Dir, FileHistory)) {
		if err != nil {
			return nil, nil, err
		}
		if a := e.Attempt; a != nil && byID[a.Op] != nil {
			q := byID[a.Op]
			got := contract.Received{Route: q.route, Status: a.Status, Marked: a.Marked, Headers: a.Headers, Body: a.Body}
			read := r.contract.Read(got)
			status := read.Status
			q.firstDone = cmp.Or(q.firstDone, a.DoneNS)
			metFault := faults.MayHaveMet(a.SentNS, a.DoneNS, a.SentNS >= q.firstDone)
			if read.Answer == contract.AnswerUnclear || metFault && r.mayReportFault(got) {
				status = 0
			}
			if forTotals {
				q.note(&r.contract, a, read.Answer, status)
			}
			q.attempts++
			q.metOutage = q.metOutage || faults.MayHaveMetOutage(a.SentNS, a.DoneNS)
			if invariant.TrustsAlreadyDone(r.contract, a.Status) && invariant.SaysAlreadyDone(controls, q.key, read.Answer, a) {
				q.already++
			}
			q.rejected = q.rejected || read.Answer == contract.AnswerRejected
			q.succeeded = q.succeeded || contract.Success(status)
			if status != 0 {
				q.answered++
			}
			if status/100 == 4 {
				q.refused++
			}
		}
	}
	return scopes, requests, nil
}

// mayReportFault reports whether an answer that looks like a success is known to promise no work after a fault.
func (r *run) mayReportFault(a contract.Received) bool {
	if len(r.contract.Meanings.Executed) == 0 {
		return false
	}
	doubt := contract.DoubtAbout(&r.contract.Meanings, a)
	return doubt != contract.NoDoubt && !doubt.AsksUser()
}
