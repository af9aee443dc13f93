package invariant

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/idemstorm/idemstorm/harness/facts/evidence"
	"github.com/idemstorm/idemstorm/harness/facts/result"
	"github.com/idemstorm/idemstorm/harness/facts/verdict"
)

// Invariant is one line of contract section 8.
type Invariant struct {
	ID      string
	Meaning string         // one sentence
	Unit    string         // what Finding.Looked counts
	Needs   []EvidenceKind // evidence it cannot do without
	ByFault bool           // it says for each fault what it found in it
	Minor   bool           // it costs no money: a search for violations goes on until it finds a worse one
	Whole   bool           // facts that are missing would look like violations, so part of a history cannot be judged

	judge func(*index, *checked)
}

// Invariants are judged in every run. They stand in the order of the report: those that cost money first. To add one, write its file and its test, and
// add its line here.
var Invariants = []Invariant{
	atMostOnce,
	ackedDurable,
	executedNotRefused,
	moneyConserved,
	orderAuditMatch,
	nothingUnclaimed,
	replayFidelity,
	replayAudited,
	mismatchRejected,
	scopeIsolated,
	failClosed,
	failOpen,
	legalTransitions,
	recovers,
	someoneSucceeds,
	zombieFenced,
	resourcesReturn,
	retention,
	erasure,
	gatesRespected,
	malformedRejected,
	noSecrets,
	metricsAgree,
}

// EvidenceKind is a kind of evidence.
type EvidenceKind struct {
	Name string // in the sentence "no … named"
	Has  func(*evidence.Set) bool
}

// The kinds of evidence.
var (
	NeedExecutions = EvidenceKind{"orders or audits query", func(s *evidence.Set) bool { return s.Orders != nil || s.Audits != nil }}
	NeedOrders     = EvidenceKind{"orders query", func(s *evidence.Set) bool { return s.Orders != nil }}
	NeedAudits     = EvidenceKind{"audits query", func(s *evidence.Set) bool { return s.Audits != nil }}
	NeedReplays    = EvidenceKind{"replays query", func(s *evidence.Set) bool { return s.Replays != nil }}
	NeedRecords    = EvidenceKind{"records query", func(s *evidence.Set) bool { return s.Records != nil }}
	NeedAccounts   = EvidenceKind{"accounts query", func(s *evidence.Set) bool { return s.Opening != nil && s.Closing != nil }}
	NeedBacking    = EvidenceKind{"orders query or provider ledger", func(s *evidence.Set) bool { return s.Orders != nil || s.Charges != nil }}
	NeedCounters   = EvidenceKind{"counters (or a replica was restarted)", func(s *evidence.Set) bool { return s.Counters != nil }}
	NeedResources  = EvidenceKind{"count of connections and goroutines before the first fault and after the last one", func(s *evidence.Set) bool { return s.Before != nil && s.After != nil }}
	NeedSearch     = EvidenceKind{"place to search for credentials", func(s *evidence.Set) bool { return s.Secrets != nil }}
)

// find judges one invariant and says how far the judgement reaches. res has what a finding does not show.
func (inv Invariant) find(ix *index, claimed bool) (f verdict.Finding, res *checked) {
	res = &checked{}
	f = verdict.Finding{Invariant: inv.ID, Unit: inv.Unit, Claimed: claimed}
	f.Status = result.NotJudged
	if claimed {
		f.Status = result.Inconclusive
	}
	if why, unstated := ix.contract.Unstated[inv.ID]; unstated {
		f.Why, f.Addable = why, slices.Contains(ix.contract.Addable, inv.ID) || ix.leavesMismatches(inv.ID)
		return f, res
	}
	lacks := slices.IndexFunc(inv.Needs, func(need EvidenceKind) bool { return !need.Has(ix.set) })
	if lacks >= 0 && !ix.effects.standsIn(inv.ID) {
		f.Why = cmp.Or(ix.missing, fmt.Sprintf("no %s named", inv.Needs[lacks].Name))
		if ix.effects.Declared.NoEvidence && ix.missing == "" {
			f.Status, f.Why, f.Addable = result.NotJudged, noKeyRows, true
		}
		return f, res
	}
	if inv.Whole && ix.partial != "" {
		f.Why = "needs the whole history: " + ix.partial
		return f, res
	}
	if inv.judge(ix, res); lacks >= 0 {
		res.looked = int64(ix.effects.Operations)
		if slices.ContainsFunc(ix.scopes, func(sc *scope) bool { return !ix.isTraced(sc) }) {
			f.Unit = "executions, by their sums"
		}
	}
	sure := res.doubt == "" || res.asked
	ix.effects.addTo(ix, inv.ID, res)
	res.nameAll(inv.ID, ix.effects)
	res.finish(&f, ix.partial)
	f.Asked = sure && res.doubt != "" && f.Status == result.Inconclusive
	if why := ix.effects.masks(inv.ID); why != "" && lacks >= 0 && f.Status == result.Held {
		f.Status, f.Why, f.Addable = result.NotJudged, why, true
	}
	if never := ix.contract.Claims.Excludes(inv.ID); never != "" && res.looked == 0 && res.doubt == "" && ix.partial == "" {
		f.Status, f.Why = result.NotJudged, never
	}
	f.FailedOpen = res.failedOpen
	if inv.ByFault { // a fault in which nothing was looked at has zeros
		for i := range ix.windows {
			t := res.byFault[ix.windows[i].id]
			t.Fault = ix.windows[i].id
			f.Faults = append(f.Faults, t)
		}
		slices.SortFunc(f.Faults, func(a, b verdict.FaultCounts) int { return cmp.Compare(a.Fault, b.Fault) })
	}
	if f.FirstNS != 0 {
		for _, sc := range ix.scopes {
			for _, op := range sc.ops() {
				if op.firstSent <= f.FirstNS {
					f.FirstOps++
				}
			}
		}
	}
	return f, res
}

// IDs names every invariant, in the order of the report.
func IDs() (ids []string) {
	for _, inv := range Invariants {
		ids = append(ids, inv.ID)
	}
	return ids
}

// AllIDs lists the names that a scenario may claim: IDs, and those about the situations and the evidence of a target.
func AllIDs() (ids []string) {
	for _, inv := range slices.Concat(Invariants, situational) {
		ids = append(ids, inv.ID)
	}
	return ids
}

// Minor reports whether a violation of an invariant costs no money.
func Minor(id string) bool {
	return slices.ContainsFunc(Invariants, func(inv Invariant) bool { return inv.ID == id && inv.Minor })
}

// Known reports whether an invariant of that name is judged.
func Known(id string) bool { return slices.Contains(AllIDs(), id) }
