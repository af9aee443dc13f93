package effect

import (
	"maps"
	"slices"
	"strings"
)

// ruleSet applies the harmless rules and the declarations that hold for a place in every window. ruleFor has their order.
type ruleSet struct {
	declared     Declared
	facts        *Facts
	names        *naming
	tables       *tableSet
	controls     *controlSet
	answers      *answerSet
	dependencies *dependencies
	secrets      *secrets

	replayRecord string              // the kind of row by which the service audits a replay; "" for none
	overwritten  map[Place]bool      // requests give one row new values again and again
	overwrites   map[overwrite]*rule // each attempt blindly writes a value of its own there
	ofAttempts   map[Place]bool      // every request adds to it alike, also one that can do no work
	expiringWork map[aspect]bool     // it expires, and may be work all the same
	signals      map[string]bool     // the results of isSignal
}

// learnOverwritten finds the places at which the fresh controls give the same row new values.
func (rs *ruleSet) learnOverwritten() {
	for _, a := range aspectsOf(rs.controls.fresh...) {
		if a.quantity != changed || !talliesOf(rs.controls.fresh, a).shareRows() {
			continue
		}
		if !rs.declared.Rewound || talliesOf(rs.controls.repetitions, a).some((*tally).nonzero) {
			rs.overwritten[a.Place] = true
		}
	}
}

// ruleFor returns the rule that accounts for an aspect in every window; nil if the aspect is compared.
func (rs *ruleSet) ruleFor(a aspect) *rule {
	switch d := rs.declared; {
	case d.ignores(a.Place):
		return byNotCompared
	case rs.replayRecord != "" && a.Table == rs.replayRecord:
		return byProfile
	case a.In(d.Once):
		return nil
	case rs.tables.namedSessions[a.Table]:
		return bySession
	case slices.Contains(d.Elsewhere, a.Table) && !slices.Contains(d.Counted, a.Table):
		return byEvidence
	case slices.Contains(d.OwnQueues, a.Table) && rs.hasWorkBesideMessages():
		return byOwnQueue
	case rs.countsAttempts(a):
		return byNoWork
	case rs.tables.expires[a.Table]:
		return rs.ruleForExpiring(a)
	case rs.answers.keepsAnswers(a.Table) && a.quantity != added && !rs.isAmountBesideAnswer(a):
		return byStoredAnswer
	case rs.tables.stores[a.Table] == Messages && strings.HasPrefix(a.Table, DeadLettersIn):
		return byDeadLetter
	case rs.tables.stores[a.Table] == Messages && rs.isSignal(a.Table):
		return bySignal
	}
	return rs.overwrites[overwriteOf(a)]
}

// hasWorkBesideMessages reports whether each fresh control changes more than the queues of the service.
func (rs *ruleSet) hasWorkBesideMessages() bool {
	return !slices.ContainsFunc(rs.facts.Controls, func(w Window) bool {
		isWork := func(c Change) bool { return !slices.Contains(rs.declared.OwnQueues, c.Table) }
		return w.Kind == Fresh && !slices.ContainsFunc(rs.declared.WithoutSessions(w.Changes), isWork)
	})
}

func (rs *ruleSet) exempt(a aspect) bool { return rs.ruleFor(a) != nil }

func (rs *ruleSet) ruleForExpiring(a aspect) *rule {
	switch meaning := rs.declared.meaningOf(a.Place); {
	case a.quantity.isSum() && meaning == RateLimit:
		return byRateLimit
	case a.quantity.isSum() && meaning.mayBeWork(), rs.expiringWork[a], a.quantity == amount && !rs.tables.inControls[a.Table]: // nothing shows the step of one attempt
		return nil
	case a.quantity.isSum():
		return byAttemptCounter
	}
	return byExpiry
}

// learnExpiringWork finds what may be work in rows that expire: rows that each request adds, amounts, and values that
// the client is told.
func (rs *ruleSet) learnExpiringWork() {
	for _, a := range aspectsOf(slices.Concat(rs.controls.firsts, rs.controls.agains)...) {
		if !rs.tables.expires[a.Table] {
			continue
		}
		for _, each := range []tallies{talliesOf(rs.controls.firsts, a), talliesOf(rs.controls.agains, a)} {
			pacesAttempts := each.some(func(t *tally) bool { return t.timelike }) && each.constant() && a.Column != KeyExpiry
			switch {
			case !each.accumulates():
			case a.quantity == added && !(rs.answers.keepsAnswers(a.Table) && !talliesOf(rs.controls.agains, a).accumulates()),
				a.quantity.isSum() && each.all((*tally).exceedsOne) && !pacesAttempts,
				a.quantity == shift && !pacesAttempts,
				a.quantity == changed && talliesOf(rs.controls.agains, a).accumulates() && rs.secrets.mayHoldSecret(a.Place),
				a.quantity == changed && rs.answers.isTold(a.Place) && !rs.overwritten[a.Place]:
				rs.expiringWork[a] = true
			}
		}
	}
}

// isAmountBesideAnswer reports whether a number in the store of keys behaves like an amount: each execution or each
// repetition adds the same, and that is more than a count.
func (rs *ruleSet) isAmountBesideAnswer(a aspect) bool {
	fresh, again := talliesOf(rs.controls.fresh, a), talliesOf(rs.controls.repetitions, a)
	isAmount := func(each tallies) bool { return each.accumulates() && each.all((*tally).exceedsOne) }
	return a.quantity == amount && (isAmount(fresh) && fresh.constant() || isAmount(again) && again.all((*tally).updated))
}

// isSignal reports whether the messages of a channel say nothing about an operation, as those that wake a worker.
func (rs *ruleSet) isSignal(channel string) bool {
	if known, found := rs.signals[channel]; found {
		return known
	}
	senders, texts := 0, map[string]bool{}
	for _, w := range slices.Concat(rs.controls.firsts, rs.controls.serial) {
		rows := w.newRows(channel)
		for _, content := range w.contents(rows) {
			texts[content] = true
		}
		senders += min(len(rows), max(1, w.Done))
	}
	signal := senders >= leastFresh && len(texts) == 1 && !talliesOf(rs.controls.agains, rowsOf(channel, added)).some((*tally).nonzero) &&
		!rs.declared.Rewound && !rs.dependencies.holdsValueOfRequest(channel) // equal requests make equal messages
	rs.signals[channel] = signal
	return signal
}

// setAnew lists the places of older rows that each execution writes, and at which a rule has set a write of a
// repetition aside. One repetition is enough, since a time in whole seconds may stay as it is.
func (rs *ruleSet) setAnew(by *rule) []string {
	written := inAll(rs.controls.fresh, func(w *measured) map[Place]bool {
		out := map[Place]bool{}
		for p := range w.postings {
			if p.Column != "" && !p.ofNewRow {
				out[p.Place] = true
			}
		}
		return out
	})
	found := map[string]bool{}
	for _, w := range rs.controls.ownRepetitions() {
		for p := range w.postings {
			if written[p.Place] && (p.rule == by || rs.ruleFor(p.aspect) == by) {
				found[p.Place.String()] = true
			}
		}
	}
	return slices.Sorted(maps.Keys(found))
}

// findReplayRecord returns the kind of row by which the service audits a replay, as its profile demands: each
// repetition adds one such row, and no execution does. It is "" if several kinds fit, since the profile allows one.
func (rs *ruleSet) findReplayRecord() string {
	own := rs.controls.ownRepetitions()
	if !rs.declared.AuditsReplays || len(own) == 0 {
		return ""
	}
	var found []string
	for _, a := range aspectsOf(own...) {
		ofExecutions := talliesOf(rs.controls.fresh, a).some((*tally).nonzero)
		if a.quantity == added && rs.names.kinds.isKind(a.Table) && !ofExecutions && !rs.declared.ignores(a.Place) {
			found = append(found, a.Table)
		}
	}
	if len(found) != 1 {
		return ""
	}
	kind := found[0]
	isOther := func(w *measured) bool { return len(w.newRows(kind)) != 1 || rs.dependencies.addsAmount(w, kind) }
	if slices.ContainsFunc(own, isOther) || rs.answers.isKindOfMainRows(kind) || slices.Contains(rs.declared.Once, kind) {
		return ""
	}
	return kind
}

// isAudit reports whether the rows of a table are those that the profile demands once for each execution.
func (rs *ruleSet) isAudit(table string) bool {
	return rs.replayRecord != "" && table == rs.names.kinds.stored(rs.replayRecord) &&
		talliesOf(rs.controls.fresh, rowsOf(table, added)).all((*tally).nonzero)
}

// isBesideAnswer reports whether a place is set aside with the row of the stored answer.
func (rs *ruleSet) isBesideAnswer(a aspect) bool {
	return rs.answers.answerStores[a.Table] && slices.Contains([]*rule{byStoredAnswer, byExpiry, byEvidence}, rs.ruleFor(a))
}

// suspectsHash reports whether a place that may be a hash is worth a question, if it is replaced.
func (rs *ruleSet) suspectsHash(a aspect) bool {
	return rs.secrets.holdsDigest(a.Place) || rs.secrets.mayHoldSecret(a.Place) && !(rs.exempt(a) && rs.secrets.holdsUUID(a.Place))
}
