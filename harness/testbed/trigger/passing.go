package trigger

import (
	"cmp"
	"context"
	"maps"
	"regexp"
	"slices"
	"sync"
	"time"

	"github.com/idemstorm/idemstorm/harness/base/process"
	"github.com/idemstorm/idemstorm/harness/store"
	"github.com/idemstorm/idemstorm/harness/target"
)

// mostExamples bounds the operations from which outputs learns.
const mostExamples = 256

// outputs knows what a consumer publishes when nothing disturbs it. That is its work, and anything else with the
// identity of a message is a copy. All testbeds share it.
type outputs struct {
	mu         sync.Mutex
	operations map[string]bool
	usual      map[output]bool
	known      bool // an undisturbed message was acknowledged
}

type output struct {
	queue string
	whole bool
}

// isNew reports whether an operation is delivered for the first time. A duplicate may well be passed on.
func (o *outputs) isNew(operation string) bool {
	o.mu.Lock()
	defer o.mu.Unlock()
	if o.operations[operation] || len(o.operations) >= mostExamples {
		return false
	}
	if o.operations == nil {
		o.operations, o.usual = map[string]bool{}, map[output]bool{}
	}
	o.operations[operation] = true
	return true
}

// isUsual learns from an undisturbed delivery. Later ones may add an event that only some messages cause, but no whole
// copy: that shows a failure which the test has not caused.
func (o *outputs) isUsual(out store.Output, undisturbed bool) bool {
	o.mu.Lock()
	defer o.mu.Unlock()
	kind := output{out.Queue, out.Whole}
	if undisturbed && !(o.known && (out.Whole || out.Returns)) {
		o.usual[kind] = true
	}
	return o.usual[kind]
}

func (o *outputs) noteAcknowledged() {
	o.mu.Lock()
	defer o.mu.Unlock()
	o.known = true
}

// passingOn makes an attempt with deliver, and says what has become of the message if the consumer has passed it on.
//
// The delay of a retry passes at once, unless a fault is in force. Otherwise a consumer would use up its retries on a
// short fault that it would have outlasted.
func (g *gateway) passingOn(
	ctx context.Context, retries *store.Retries, m store.Message, deliver func(store.Message) (store.Settlement, error),
) (store.Settlement, error) {
	faults := &g.Stores.Faults
	isDue := func() bool { return !faults.InForce() || time.Now().After(retries.Due(m.Operation)) }
	if err := process.Poll(ctx, nil, isDue); err != nil {
		return store.Settlement{}, err
	}
	isNew, struck := g.outputs.isNew(m.Operation), faults.Watch()
	followed := &store.Followed{Message: m, Identity: identity(m, g.Target.Message), IsWork: func(out store.Output) bool {
		_, declared := g.Target.Publishes[out.Queue]
		return declared && !out.Returns || g.outputs.isUsual(out, isNew && !out.Overlaps && !faults.Ever())
	}}
	retries.Follow(followed)
	activity, stop := g.Stores.Watch(g.Number)
	defer stop()
	s, err := deliver(retries.Next(m))
	if s.IsDone() && struck() {
		g.awaitCopy(ctx, activity, func() bool { return retries.IsPassedOn(m.Operation) })
	}
	if s = retries.End(followed, s); s.Fate == store.Acknowledged {
		g.outputs.noteAcknowledged()
	}
	return s, err
}

// awaitCopy waits for a copy that follows the acknowledgement. Most messages have none: the wait ends when the consumer
// has had its turns, and nothing that it publishes is on its way. If it then still holds the message, it does so only in
// its memory, where a kill would lose it.
func (g *gateway) awaitCopy(ctx context.Context, a *store.Activity, hasCome func() bool) {
	if hasCome() {
		return
	}
	enough := g.turns.count() + turnsForCopy
	_ = process.Poll(ctx, nil, func() bool { return hasCome() || g.turns.count() >= enough && !a.Publishes() })
}

var timestamp = regexp.MustCompile(`\d{4}-\d\d-\d\dT[\d:]{8}(Z|[+-][\d:]{5})`)

// identity returns the words of a message that stand for placeholders, the longest first. All messages have one time.
func identity(m store.Message, template target.Message) []string {
	written := store.Message{ID: template.ID, Key: template.Key, Headers: template.Headers, Body: []byte(template.Body.Text)}
	own := map[string]bool{}
	for _, word := range store.Words(timestamp.ReplaceAllString(m.Text(), " ")) {
		own[word] = true
	}
	for _, word := range store.Words(written.Text()) {
		delete(own, word)
	}
	return slices.SortedFunc(maps.Keys(own), func(a, b string) int { return cmp.Or(len(b)-len(a), cmp.Compare(a, b)) })
}
