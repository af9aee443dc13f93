package effect

import (
	"maps"
	"math/big"
	"regexp"
	"slices"
	"strings"

	"github.com/idemstorm/idemstorm/harness/internal/facts/delta"
	"github.com/idemstorm/idemstorm/harness/internal/facts/verdict"
)

// rule accounts for changes that are not compared with those of one execution. No other code may leave a change out.
type rule struct {
	account           verdict.Account
	ground, name, why string
}

func harmless(ground, name, why string) *rule {
	return &rule{verdict.AccountHarmless, ground, name, why}
}

func declared(field, why string) *rule {
	return &rule{verdict.AccountDeclared, groundDeclared, field, why}
}

// The harmless rules. Each follows from values. Each comment says what the rule accepts, and then which
// mistake it must not hide. The tests in compose_test.go plant those mistakes.
var (
	// Accepts a time that each attempt sets anew, such as updated_at or the end of a session.
	// Not: a date that each retry moves by a little.
	byClock = harmless(groundShown, "clock", "holds the time of the attempt, or that time plus a constant")
	// Accepts a value of the latest attempt, such as its trace id.
	// Not: a code that each retry replaces after the client was told it.
	byOverwrite = harmless(groundAssumed, "overwrite", "each attempt overwrites it with a value of its own, which no client is told")
	// Accepts a counter that hands out the ids of new rows, and a pointer to the latest row.
	// Not: a seat that each retry uses up, where the counter of seats also numbers the tickets.
	byRowID = harmless(groundShown, "row-id", "holds the id of a new row, and those rows are counted")
	// Accepts the counter of a rate limit.
	// Not: a daily sum that each retry adds to.
	byAttemptCounter = harmless(groundAssumed, "attempt-counter", "expires, and no attempt moves it by more than one step")
	// Accepts locks and cached values.
	// Not: a reservation that each retry makes again, and that expires.
	byExpiry = harmless(groundAssumed, "expiry", "expires, and is a lock, a copy of another value, or gone")
	// Accepts what the idle service writes too, such as a heartbeat.
	// Not: an event that each retry adds to a table which a timer also writes.
	byTimer = harmless(groundShown, "timer", "the service writes the same values without a request")
	// Accepts a change that a later one takes back, as a saga does.
	// Not: a second pair of double entries, whose sum is zero too.
	byUndone = harmless(groundShown, "undone", "was taken back")
	// Accepts rows that come and go.
	// Not: a balance in a table from which the service also deletes rows.
	byTransient = harmless(groundShown, "transient", "the service deletes such rows again, as it does with jobs and locks")
	// Accepts the values in the row of a key and its answer.
	// Not: a doubled amount beside the stored answer, or a second row with the same key.
	byStoredAnswer = harmless(groundShown, "stored-answer", "holds the key and its answer, which the checks of replays judge")
	// Accepts a new row that records a failure.
	// Not: a part of the work that a failed operation leaves behind.
	byFailureNote = harmless(groundAssumed, "failure-note", "only failed or refused operations write it, into new rows")
	// Accepts a message that only wakes its receivers.
	// Not: a message that names the operation, or one that each retry sends.
	bySignal = harmless(groundAssumed, "signal", "is the same message for every operation, and no repetition sends it")
	// Accepts a rejected message that the broker keeps.
	// Not: a message whose work is missing because it was rejected. The operation then counts as refused.
	byDeadLetter = harmless(groundKnown, verdict.RuleDeadLetter, "the broker keeps these messages, and nobody takes them for done")
	// Accepts a log, a counter or a meter of all requests.
	// Not: a file of orders that each retry appends to, or an event of the work in a table that also logs.
	byNoWork = harmless(groundShown, "log", "also grows with requests that do nothing")
	// Accepts a message that the service sends to itself.
	// Not: a message that is queued twice and worked on twice. The changes of its consumer are compared.
	byOwnQueue = harmless(groundKnown, "own-queue", "the service consumes these messages itself, and their work is compared")
	// Accepts what a job library keeps for itself.
	// Not: a job that is queued twice and worked on twice, or a key of the service below the library's prefix.
	byJobLibrary = harmless(groundKnown, "job-library", "the library keeps these for itself, and the work of its jobs is compared")
	// Accepts the session of a client.
	// Not: a cart or a wallet that a cookie names, or a quantity in the session that each retry adds to.
	bySession = harmless(groundAssumed, "session", "is the session of a client: a cookie names it, it expires, and it is one document")
	// Accepts the entry that a process removes when it stops.
	// Not: work that the service saves only when it stops.
	byShutdown = harmless(groundAssumed, "shutdown", "the service removes or marks its own entries when it stops")
	// Accepts a look-up at another service.
	// Not: a message that each retry sends through a gateway that acts on GET.
	byRead = harmless(groundAssumed, "read", "is a GET that passes on nothing of the operation, and no repetition sends it a query")
)

// The declarations.
var (
	byNotCompared = declared("not_compared", "may change with each attempt")
	byProfile     = declared("profile", "is the audit row of a replay, which the contract demands")
	byEvidence    = declared("evidence", "a query of the target file says what its rows are")
	byCalls       = declared("calls", "the target file says how often it may happen")
	byPublishes   = declared("publishes", "the target file says that these messages may be lost or repeated")
	byURL         = declared("url", "others use the running service too")
)

// ruleFor returns the rule that accounts for an aspect in every window; nil if the aspect is compared.
func (m *Model) ruleFor(a aspect) *rule {
	switch d := m.facts.Declared; {
	case d.ignores(a.Place):
		return byNotCompared
	case m.replayRecord != "" && a.Table == m.replayRecord:
		return byProfile
	case a.In(d.Once):
		return nil
	case m.namedSessions[a.Table]:
		return bySession
	case slices.Contains(d.Elsewhere, a.Table) && !slices.Contains(d.Counted, a.Table):
		return byEvidence
	case slices.Contains(d.OwnQueues, a.Table) && m.hasWorkBesideMessages():
		return byOwnQueue
	case m.countsAttempts(a):
		return byNoWork
	case m.expires[a.Table]:
		return m.ruleForExpiring(a)
	case m.keepsAnswers(a.Table) && a.quantity != added && !m.isAmountBesideAnswer(a):
		return byStoredAnswer
	case m.stores[a.Table] == Messages && strings.HasPrefix(a.Table, DeadLettersIn):
		return byDeadLetter
	case m.stores[a.Table] == Messages && m.isSignal(a.Table):
		return bySignal
	}
	return m.overwrites[overwriteOf(a)]
}

// hasWorkBesideMessages reports whether each fresh control changes more than the queues of the service.
func (m *Model) hasWorkBesideMessages() bool {
	return !slices.ContainsFunc(m.facts.Controls, func(w Window) bool {
		isWork := func(c Change) bool { return !slices.Contains(m.facts.Declared.OwnQueues, c.Table) }
		return w.Kind == Fresh && !slices.ContainsFunc(m.facts.Declared.WithoutSessions(w.Changes), isWork)
	})
}

func (m *Model) exempt(a aspect) bool { return m.ruleFor(a) != nil }

// ruleForChange returns the rule that accounts for a whole change by its own values; nil if none does.
func (e *meter) ruleForChange(c Change) *rule {
	switch table := e.table(c); {
	case e.declaresOnceIn(table):
	case c.Store == Files && delta.At(c.New, "log").IsTrue():
		return byNoWork
	case c.Store == Calls && e.isRead(table):
		return byRead
	case !e.expires[table]:
	case c.New == nil:
		return byExpiry
	case c.Old == nil && e.startsCount(delta.Flatten(c.New)):
		return byAttemptCounter
	}
	return nil
}

// startsCount reports whether a row holds nothing but ones and the time.
func (e *meter) startsCount(v values) bool {
	for _, text := range v {
		if text != "1" && !e.now.explains(scalar{}, delta.Parse(text)) {
			return false
		}
	}
	return true
}

// ruleForNumber returns the rule that accounts for one update of a number or a time; nil if none does.
func (e *meter) ruleForNumber(r *row, p Place, u delta.Delta) *rule {
	was, is := delta.Parse(u.Old), delta.Parse(u.New)
	cleared := is.N.Sign() == 0 && e.now.unit(was) != 0
	deadline := e.learned && (e.now.renews(was, is) || !r.existed && e.now.unit(is) != 0)
	overtaken := e.learned && e.out.Kind == Tested && e.timed[p] && e.now.overtakes(was, is)
	switch {
	case slices.Contains(e.facts.Declared.Once, p.String()):
	case !e.advanced[p] && (e.now.explains(was, is) || cleared || deadline || overtaken || e.sliding[p] == u.Old):
		return byClock
	case e.isCached(r, u.New):
		return byExpiry
	case e.numbersRow(r, p, u):
		return byRowID
	}
	return nil
}

// isFirstTouch reports whether an old row gets its first time at a place that each execution touches.
func (e *meter) isFirstTouch(r *row, p Place, is scalar) bool {
	return r.existed && e.touched[p] && !e.advanced[p] && e.now.says(is) && !slices.Contains(e.facts.Declared.Once, p.String())
}

// isCached reports whether a number in a row that expires is a copy of one that the window has written to last.
func (e *meter) isCached(r *row, text string) bool {
	return e.learned && e.expires[r.table] && !e.addedAgain[r.table] && e.lasting()[text]
}

// lastingNumbers lists the old and new values of the updates in rows that do not expire.
func lastingNumbers(changes []Change) map[string]bool {
	out := map[string]bool{}
	for _, c := range changes {
		if !c.Expires && c.Old != nil && c.New != nil {
			for _, u := range delta.Of(c.Old, c.New) {
				out[u.Old], out[u.New] = true, true
			}
		}
	}
	return out
}

// numbersRow reports whether an update has handed out the id of a new row, or points to one. Where only the last value
// of a counter shows, it would hide the numbers that were used up before.
func (e *meter) numbersRow(r *row, p Place, u delta.Delta) bool {
	n, numbers := e.numbering[p]
	if !numbers || n.counts && !e.showsWrites[r.table] || p.In(e.facts.Declared.Once) {
		return false
	}
	if n.byOldValue {
		return e.ids()[[2]string{n.table, u.Old}]
	}
	return e.ids()[[2]string{n.table, u.New}]
}

func (m *Model) ruleForExpiring(a aspect) *rule {
	switch {
	case m.expiringWork[a], a.quantity == amount && !m.inControls[a.Table]: // nothing shows the step of one attempt
		return nil
	case a.quantity.isSum():
		return byAttemptCounter
	}
	return byExpiry
}

// learnExpiringLists takes a list that expires for a lasting one, if executions write nothing that lasts. Each of them
// must add to it, and no repetition may. It is then the work, as a cart is.
func (m *Model) learnExpiringLists() {
	executions, repetitions := m.facts.singleRequests()
	if slices.ContainsFunc(executions, func(w *Window) bool {
		return slices.ContainsFunc(w.Changes, func(c Change) bool { return !c.Expires })
	}) {
		return
	}
	for table := range m.expires {
		grows := func(w *Window) bool {
			return slices.ContainsFunc(w.Changes, func(c Change) bool {
				return m.table(c) == table && delta.At(c.New, "items").Float() > delta.At(c.Old, "items").Float()
			})
		}
		if !slices.ContainsFunc(executions, func(w *Window) bool { return !grows(w) }) && !slices.ContainsFunc(repetitions, grows) {
			m.expires[table] = false
		}
	}
}

// learnExpiringWork finds what may be work in rows that expire: rows that each request adds, amounts, and values that
// the client is told.
func (m *Model) learnExpiringWork() {
	for _, a := range aspectsOf(slices.Concat(m.firsts, m.agains)...) {
		if !m.expires[a.Table] {
			continue
		}
		if a.quantity == amount && talliesOf(m.agains, a).all((*tally).updated) {
			m.addedAgain[a.Table] = true
		}
		for _, each := range []tallies{talliesOf(m.firsts, a), talliesOf(m.agains, a)} {
			pacesAttempts := each.some(func(t *tally) bool { return t.timelike }) && each.constant()
			switch {
			case !each.accumulates():
			case a.quantity == added && !(m.keepsAnswers(a.Table) && !talliesOf(m.agains, a).accumulates()),
				a.quantity.isSum() && each.all((*tally).exceedsOne) && !pacesAttempts,
				a.quantity == shift && !pacesAttempts,
				a.quantity == changed && talliesOf(m.agains, a).accumulates() && m.mayHoldSecret(a.Place),
				a.quantity == changed && m.isTold(a.Place) && !m.overwritten[a.Place]:
				m.expiringWork[a] = true
			}
		}
	}
}

// isAmountBesideAnswer reports whether a number in the store of keys behaves like an amount: each execution or each
// repetition adds the same, and that is more than a count.
func (m *Model) isAmountBesideAnswer(a aspect) bool {
	fresh, again := talliesOf(m.fresh, a), talliesOf(m.repetitions, a)
	isAmount := func(each tallies) bool { return each.accumulates() && each.all((*tally).exceedsOne) }
	return a.quantity == amount && (isAmount(fresh) && fresh.constant() || isAmount(again) && again.all((*tally).updated))
}

// isSignal reports whether the messages of a channel say nothing about an operation, as those that wake a worker.
func (m *Model) isSignal(channel string) bool {
	if known, found := m.signals[channel]; found {
		return known
	}
	senders, texts := 0, map[string]bool{}
	for _, w := range slices.Concat(m.firsts, m.serial) {
		rows := w.newRows(channel)
		for _, content := range m.contents(rows, w) {
			texts[content] = true
		}
		senders += min(len(rows), max(1, w.Done))
	}
	signal := senders >= leastFresh && len(texts) == 1 && !talliesOf(m.agains, rowsOf(channel, added)).some((*tally).nonzero) &&
		!m.facts.Declared.Rewound && !m.holdsValueOfRequest(channel) // equal requests make equal messages
	if m.learned {
		m.signals[channel] = signal
	}
	return signal
}

// overwrite is a place, apart from whether numbers or texts are written there.
type overwrite struct {
	Place
	number bool
}

func overwriteOf(a aspect) overwrite { return overwrite{a.Place, a.quantity.isSum()} }

// learnOverwrites finds the places into which each attempt blindly writes a value of its own, such as its trace id.
func (m *Model) learnOverwrites() {
	for _, a := range aspectsOf(m.agains...) {
		if again := talliesOf(m.agains, a); again.some((*tally).nonzero) && again.some((*tally).exists) && m.isBlindOverwrite(a) {
			m.overwrites[overwriteOf(a)] = byOverwrite
		}
	}
}

func (m *Model) isBlindOverwrite(a aspect) bool {
	var writes []delta.Delta
	for _, w := range m.agains {
		first := m.firstOf(w)
		for r, c := range m.cellsAt(w, a.Place) {
			if first != nil && !first.wrote(r) && a.quantity == changed { // it takes another row
				return false
			}
			writes = append(writes, delta.Delta{Old: c.first, New: c.last})
		}
	}
	if m.isTold(a.Place) || !m.overwritten[a.Place] && m.isHeldElsewhere(a.Place) {
		return false
	}
	switch again := talliesOf(m.agains, a); a.quantity {
	case amount, shift: // it is set, as a duration is, if it goes up and down
		toggles := !slices.ContainsFunc(writes, func(u delta.Delta) bool { return u.Old+u.New != "01" && u.Old+u.New != "10" })
		turns := again.some(func(t *tally) bool { return t.net.Sign() > 0 }) && again.some(func(t *tally) bool { return t.net.Sign() < 0 })
		return turns && !toggles
	case changed:
		return areGenerated(writes) && !m.mayHoldSecret(a.Place)
	}
	return false
}

// areGenerated reports whether updates write values that are made for each attempt. A state comes again, a word has no
// digit, and the next number of a series follows from the old one.
func areGenerated(writes []delta.Delta) bool {
	seen := map[string]bool{}
	for _, u := range writes {
		if seen[u.New] {
			return false
		}
		seen[u.New] = true
	}
	return slices.ContainsFunc(slices.Collect(maps.Keys(seen)), hasDigit) &&
		slices.ContainsFunc(writes, func(u delta.Delta) bool { return !isNextInSeries(u) })
}

var lastNumber = regexp.MustCompile(`^(.*?)(\d+)(\D*)$`)

func isNextInSeries(u delta.Delta) bool {
	before, after := lastNumbers(u)
	return before != nil && after.Sub(after, before).Cmp(one) == 0
}

// lastNumbers returns the last numbers of two texts that differ in nothing else; otherwise nil.
func lastNumbers(u delta.Delta) (before, after *big.Rat) {
	if was, is := delta.Parse(u.Old), delta.Parse(u.New); was.IsNumber() && is.IsNumber() {
		return was.N, is.N
	}
	was, is := lastNumber.FindStringSubmatch(u.Old), lastNumber.FindStringSubmatch(u.New)
	if was == nil || is == nil || was[1] != is[1] || was[3] != is[3] {
		return nil, nil
	}
	before, _ = new(big.Rat).SetString(was[2])
	after, _ = new(big.Rat).SetString(is[2])
	return before, after
}
