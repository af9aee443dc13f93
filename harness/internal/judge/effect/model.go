package effect

import (
	"bytes"
	"encoding/base64"
	"encoding/hex"
	"encoding/json"
	"maps"
	"reflect"
	"slices"
	"strings"
	"sync"

	"github.com/idemstorm/idemstorm/harness/internal/facts/contract"
	"github.com/idemstorm/idemstorm/harness/internal/facts/delta"
)

// Model is what the controls show about each place of a service. It is not safe for concurrent use.
type Model struct {
	facts Facts
	*naming
	jobs  jobRecords
	ticks []tick

	idle, late, fresh, repetitions, refusals, keyless, others, serial []*measured
	varied, noWork, invalid                                           []*measured    // the experiments
	deliveries                                                        [][3]*measured // first, again, other
	firsts, agains                                                    []*measured    // fresh and repetitions, with the deliveries

	// By table.
	stores       map[string]Store
	showsWrites  map[string]bool // its store shows each write
	expires      map[string]bool // its store removes its rows
	inControls   map[string]bool // a control changes it
	answerStores map[string]bool // it keeps the answer to each key
	drained      map[string]bool // its new rows are deleted again: queues and locks
	exchanged    map[Place]bool  // see exchangedPlaces
	addedAgain   map[string]bool // it expires, and each repetition adds to it, so it is no cache
	signals      map[string]bool // see isSignal
	actingGETs   map[string]bool // see learnGETs

	namedSessions map[string]bool // it holds sessions, of which once names at least a part
	replayRecord  string          // see findReplayRecord

	// By place.
	grounds      map[aspect]ground
	background   map[write]habit
	advanced     map[Place]bool   // a request moves it further than the clock explains
	smallSteps   map[Place]bool   // although each step could be that of the clock
	timed        map[Place]bool   // the controls write a time there
	touched      map[Place]bool   // see learnTouches
	retouched    map[Place]bool   // the same
	sliding      map[Place]string // the first value of a deadline; see learnSliding
	numbering    map[Place]numbers
	copied       map[Place]bool // a new row has its value in another column
	overwritten  map[Place]bool // requests give one row new values again and again
	superseded   map[Place]bool // each execution writes it in older rows, and never in its own
	overwrites   map[overwrite]*rule
	told         map[Place]bool // see isTold
	ofAttempts   map[Place]bool // see learnAttempts
	expiringWork map[aspect]bool
	signs        map[signedForm]bool
	repeated     []string // places that cannot be compared, mostly because repetitions change them
	usual        []aspect // of the fresh controls, sorted

	learned       bool                   // the rules that follow from the controls are in force
	toldTables    func() map[string]bool // those whose new row each answer names
	pendingStates func() []pendingState
	does          func() map[Place]string
	main          func() map[Place]bool // see isMain
	secrets       func() []path         // see findSecrets
	queues        func() []JobQueue
	reference     func() *Model // of Facts.Reference
	controls      Comparison    // what the controls alone show
}

// leastFresh is how many fresh controls it takes to tell generated values from others.
const leastFresh = 2

// Classify learns from the controls how each place behaves. It measures the single requests twice: first as they are, and
// then with the rules that they have shown.
func Classify(f Facts) *Model {
	m := &Model{
		facts: f, naming: learnNames(f), jobs: newJobRecords(f.Declared.JobRecords),
		stores: map[string]Store{}, showsWrites: map[string]bool{}, expires: map[string]bool{}, drained: map[string]bool{},
		inControls: map[string]bool{}, addedAgain: map[string]bool{}, signals: map[string]bool{}, background: map[write]habit{}, advanced: map[Place]bool{}, smallSteps: map[Place]bool{},
		timed: map[Place]bool{}, numbering: map[Place]numbers{}, copied: map[Place]bool{}, overwritten: map[Place]bool{}, told: map[Place]bool{},
		overwrites: map[overwrite]*rule{}, expiringWork: map[aspect]bool{}, signs: map[signedForm]bool{},
		actingGETs: map[string]bool{}, grounds: map[aspect]ground{}, ofAttempts: map[Place]bool{}, touched: map[Place]bool{},
		superseded: map[Place]bool{}, namedSessions: map[string]bool{}, retouched: map[Place]bool{},
	}
	m.reference = sync.OnceValue(func() *Model {
		return Classify(Facts{Declared: f.Declared, Started: f.Started, Controls: f.Reference})
	})
	m.toldTables = sync.OnceValue(func() map[string]bool { return inAll(m.fresh, (*measured).toldRows) })
	m.pendingStates = sync.OnceValue(m.findPendingStates)
	m.does, m.main = sync.OnceValue(m.whatExecutionsDo), sync.OnceValue(m.mainPlaces)
	for _, w := range f.Controls {
		for _, c := range w.Changes {
			m.noteTable(c)
			table := m.table(c)
			m.inControls[table], m.expires[table] = true, m.expires[table] && c.Expires
		}
	}
	m.learnExpiringLists()
	m.learnBackground()
	m.learnSmallSteps()
	m.learnTouches()
	m.learnSliding()
	m.learnTicks()
	m.measureSingleRequests()
	m.answerStores = inAll(m.fresh, (*measured).answerStores)
	m.secrets = sync.OnceValue(m.findSecrets)
	for _, a := range aspectsOf(m.fresh...) {
		fresh := talliesOf(m.fresh, a)
		if a.quantity.isSum() && fresh.all((*tally).updated) {
			m.advanced[a.Place] = true
		}
		if a.quantity == changed && fresh.shareRows() && (!f.Declared.Rewound || talliesOf(m.repetitions, a).some((*tally).nonzero)) {
			m.overwritten[a.Place] = true
		}
		if a.quantity == changed && fresh.all((*tally).nonzero) && !talliesOf(m.fresh, a.as(filled)).some((*tally).updated) {
			m.superseded[a.Place] = true
		}
	}
	m.learnNumbering()
	m.learnExpiringWork()
	m.learnSigns()
	m.learnGETs()

	m.learned = true
	m.measureSingleRequests()
	m.secrets = sync.OnceValue(m.findSecrets) // by the new measures
	m.idle, m.late = m.measureAll(f.Controls, Idle), m.measureAll(f.Controls, Late)
	m.refusals, m.keyless = m.measureAll(f.Controls, Refusal), m.measureAll(f.Controls, Keyless)
	m.others, m.serial = m.measureAll(f.Controls, Other), m.measureAll(f.Controls, Serial)
	for _, w := range m.serial {
		w.optional, w.controls = m.measure(w.Window, w.Optional), m.measureAll(w.Controls, Fresh)
	}
	for _, a := range aspectsOf(m.fresh...) {
		if generated := (a.quantity == holds || a.quantity == became) && !talliesOf(m.fresh, a).constant(); !generated {
			m.usual = append(m.usual, a)
		}
	}
	m.replayRecord = m.findReplayRecord()
	m.findDrained()
	m.learnOverwrites()
	m.learnAttempts()
	m.queues = m.jobQueues
	m.controls = m.compareControls()
	m.queues = sync.OnceValue(m.jobQueues) // nothing is learned any more
	return m
}

// singleRequests lists the windows of single executions, and those of their repetitions.
func (f Facts) singleRequests() (executions, repetitions []*Window) {
	for i := range f.Controls {
		switch w := &f.Controls[i]; w.Kind {
		case Fresh:
			executions = append(executions, w)
		case Repetition:
			repetitions = append(repetitions, w)
		}
	}
	for i := range f.Deliveries {
		executions, repetitions = append(executions, &f.Deliveries[i].First), append(repetitions, &f.Deliveries[i].Again)
	}
	return executions, repetitions
}

func (m *Model) measureSingleRequests() {
	m.fresh, m.deliveries = m.measureAll(m.facts.Controls, Fresh), nil
	m.repetitions = m.measureAll(m.facts.Controls, Repetition)
	m.varied, m.noWork = m.measureAll(m.facts.Controls, Varied), m.measureAll(m.facts.Controls, NoWork)
	m.invalid = m.measureAll(m.facts.Controls, Invalid)
	m.firsts, m.agains = slices.Clip(m.fresh), slices.Clip(m.repetitions)
	for _, d := range m.facts.Deliveries {
		d.Other.Kind = Fresh // it may do the rest of the work
		first, again := m.measure(&d.First, d.First.Changes), m.measure(&d.Again, d.Again.Changes)
		m.deliveries = append(m.deliveries, [3]*measured{first, again, m.measure(&d.Other, d.Other.Changes)})
		m.firsts, m.agains = append(m.firsts, first), append(m.agains, again)
	}
}

// noteTable learns from the first change of a table what its store does.
func (m *Model) noteTable(c Change) {
	table := m.table(c)
	if _, known := m.stores[table]; !known {
		m.expires[table] = c.Expires && !m.declaresOnceIn(table)
	}
	m.stores[table], m.showsWrites[table] = c.Store, c.Tx != ""
}

func (m *Model) measureAll(windows []Window, kind Kind) (list []*measured) {
	for i := range windows {
		if w := &windows[i]; w.Kind == kind {
			list = append(list, m.measure(w, w.Changes))
		}
	}
	return list
}

// inAll returns what is found in each of the windows.
func inAll[T comparable](windows []*measured, find func(*measured) map[T]bool) map[T]bool {
	seen, out := map[T]int{}, map[T]bool{}
	for _, w := range windows {
		for found := range find(w) {
			if seen[found]++; seen[found] == len(windows) {
				out[found] = true
			}
		}
	}
	return out
}

// answerStores finds the tables with a new row that has the key of a request and its answer.
func (w *measured) answerStores() map[string]bool {
	out := map[string]bool{}
	if w.answer.isOneWord() { // "ok" or "7" stands in many rows
		return out
	}
	stores := w.answer.finder()
	for _, r := range w.rows {
		keyed := strings.Contains(r.id, w.Key) || bytes.Contains(r.last, []byte(w.Key))
		if r.isNew() && keyed && stores(string(r.last)) {
			out[r.table] = true
		}
	}
	return out
}

func (d *document) isOneWord() bool {
	return len(d.values()) == 0 && !strings.ContainsAny(strings.TrimSpace(d.text), " <")
}

// forms lists the texts as which a service may store an answer.
func (d *document) forms() []string {
	answer := strings.TrimSpace(d.text)
	return []string{answer, hex.EncodeToString([]byte(answer)), base64.StdEncoding.EncodeToString([]byte(d.text))}
}

// finder returns a function that reports whether a row has the whole answer.
func (d *document) finder() func(row string) bool {
	var document any
	if json.Unmarshal([]byte(d.text), &document) != nil {
		document = nil
	}
	forms := d.forms()
	return func(row string) bool { return forms[0] != "" && hasAnswer(delta.Read([]byte(row)), document, forms, 0) }
}

// hasAnswer reports whether a member of an object is an answer, as a document or in one of its written forms.
func hasAnswer(object delta.Node, document any, forms []string, depth int) bool {
	for _, member := range object.Members {
		if slices.ContainsFunc(forms, func(form string) bool { return strings.Contains(member.Text(), form) }) {
			return true
		}
		inner := member.Unwrap()
		if inner.IsDocument() && depth < delta.Deepest && (isDocument(inner, document) || hasAnswer(inner, document, forms, depth+1)) {
			return true
		}
	}
	return false
}

func isDocument(member delta.Node, document any) bool {
	var value any
	return document != nil && json.Unmarshal([]byte(member.JSON()), &value) == nil && reflect.DeepEqual(value, document)
}

// isUsual reports whether the fresh controls have an aspect.
func (m *Model) isUsual(a aspect) bool {
	_, found := slices.BinarySearchFunc(m.usual, a, compareAspects)
	return found
}

func (m *Model) findDrained() {
	for _, w := range slices.Concat(m.idle, m.fresh, m.serial) {
		for _, r := range w.rows {
			if r.gone && (!r.existed || talliesOf(m.fresh, rowsOf(r.table, added)).some((*tally).nonzero)) {
				m.drained[r.table] = true
			}
		}
	}
	m.exchanged = m.exchangedPlaces()
	for p := range m.exchanged {
		delete(m.drained, p.Table)
	}
	maps.DeleteFunc(m.drained, func(table string, _ bool) bool { return m.isSavedWhole(table) })
}

func (m *Model) declaresOnceIn(table string) bool { return m.facts.Declared.namesOnceIn(table) }

// keepsAnswers reports whether a table is the store of keys. The rules about replays judge what it holds.
func (m *Model) keepsAnswers(table string) bool {
	return m.answerStores[table] && !slices.Contains(m.facts.Declared.Counted, table) && !m.declaresOnceIn(table)
}

func (m *Model) words() contract.Words { return m.facts.Declared.Words() }
