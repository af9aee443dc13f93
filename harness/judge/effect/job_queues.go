package effect

import (
	"cmp"
	"maps"
	"slices"
	"strings"
)

// This file finds what may be the records of a job library that has no description. That only joins their questions.

// queueFinder searches the controls for each JobQueue.
type queueFinder struct {
	declared     Declared
	tables       *tableSet
	controls     *controlSet
	answers      *answerSet
	dependencies *dependencies
	queues       *queueSet
	work         *workSet
}

// JobQueue is such a table, or such a prefix of keys with its channels.
type JobQueue struct {
	Place          // the table, or all keys with the prefix
	Parts  []Place // that a declaration must name: that place, and the channels
	prefix string  // "" for a table
}

func (q JobQueue) holds(p Place, store Store) bool {
	if q.prefix == "" {
		return p.Table == q.Table
	}
	_, name, named := splitName(p.Table, store)
	return named && strings.HasPrefix(name, q.prefix)
}

// splitName splits the table of keys or of a channel, such as "Redis." and "jobs:wait", or "PUBLISH " and "jobs:events".
func splitName(table string, store Store) (kind, name string, named bool) {
	if kind, name, named = strings.Cut(table, " "); store == Messages {
		return kind + " ", name, named
	}
	kind, name, named = strings.Cut(table, ".")
	return kind + ".", name, named && store.HoldsKeys()
}

// collections are the columns of the keys that can hold waiting or finished jobs.
var collections = []string{"items", "members", "scores"}

// jobQueues lists the queues of a service with background work. The work itself must show in another place.
func (qf *queueFinder) jobQueues() (queues []JobQueue) {
	if !qf.declared.MayHaveJobs() || !qf.controls.usable() {
		return nil
	}
	changed, effects := aspectsOf(slices.Concat(qf.controls.fresh, qf.controls.late, qf.controls.idle)...), qf.work.effects()
	for _, a := range changed {
		q, found := qf.jobQueueAround(a, effects)
		if found && q.prefix != "" {
			q = qf.widen(q, a, changed)
		}
		inside := func(a aspect) bool { return q.holds(a.Place, qf.tables.stores[a.Table]) }
		if !found || slices.ContainsFunc(queues, func(known JobQueue) bool { return known.Place == q.Place }) ||
			slices.ContainsFunc(changed, func(a aspect) bool { return inside(a) && qf.work.isMain(a.Place) }) ||
			!slices.ContainsFunc(effects, func(a aspect) bool { return !inside(a) }) {
			continue
		}
		for _, table := range slices.Sorted(maps.Keys(qf.tables.stores)) {
			kind, _, _ := splitName(table, Messages)
			channels := Place{Table: kind + q.prefix + "**"}
			if qf.tables.stores[table] == Messages && q.holds(Place{Table: table}, Messages) && !slices.Contains(q.Parts, channels) {
				q.Parts = append(q.Parts, channels)
			}
		}
		queues = append(queues, q)
	}
	slices.SortStableFunc(queues, func(a, b JobQueue) int { return cmp.Compare(len(a.prefix), len(b.prefix)) })
	return queues
}

// jobQueueAround returns the prefix of a collection in Redis, or the table whose rows a worker takes and removes. Rows
// that stay are only taken for jobs if a repetition adds some too.
func (qf *queueFinder) jobQueueAround(a aspect, effects []aspect) (q JobQueue, found bool) {
	if kind, name, isKey := splitName(a.Table, qf.tables.stores[a.Table]); isKey && qf.tables.stores[a.Table].HoldsKeys() {
		fixed, _, _ := strings.Cut(name, "*")
		column, _, _ := strings.Cut(a.Column, ".")
		q.prefix = fixed[:strings.LastIndex(fixed, ":")+1]
		q.Table, found = kind+q.prefix+"**", q.prefix != "" && slices.Contains(collections, column)
	} else if qf.tables.stores[a.Table].holdsRows() {
		q.Table, found = a.Table, qf.queues.isHandedOver(a.Table) &&
			(qf.queues.drained[a.Table] || !slices.Contains(effects, rowsOf(a.Table, added)))
	}
	q.Parts = []Place{q.Place}
	return q, found
}

// widen lets a queue in Redis cover all keys that begin with the same word, since a library keeps its jobs and its workers
// beside its queues. The queue stays as it is if one of those keys may hold the service's own work.
func (qf *queueFinder) widen(q JobQueue, collection aspect, changed []aspect) JobQueue {
	kind, _, _ := splitName(collection.Table, qf.tables.stores[collection.Table])
	word, _, _ := strings.Cut(q.prefix, ":")
	all, prefix := JobQueue{prefix: word + ":"}, q.prefix
	for _, a := range changed {
		store := qf.tables.stores[a.Table]
		other, name, _ := splitName(a.Table, store)
		if other != kind || !all.holds(a.Place, store) || q.holds(a.Place, store) {
			continue
		}
		column, _, _ := strings.Cut(a.Column, ".")
		isSum := a.quantity == amount && !slices.Contains(collections, column) && talliesOf(qf.controls.fresh, a).some((*tally).updated)
		if isSum && !qf.tables.expires[a.Table] || qf.work.isMain(a.Place) || qf.answers.keepsAnswers(a.Table) ||
			qf.dependencies.holdsAmountOfRequest(a.Table) {
			return q
		}
		for !strings.HasPrefix(name, prefix) {
			prefix = prefix[:strings.LastIndex(prefix[:len(prefix)-1], ":")+1]
		}
	}
	whole := Place{Table: kind + prefix + "**"}
	return JobQueue{Place: whole, Parts: []Place{whole}, prefix: prefix}
}
