package store

import (
	"bytes"
	"regexp"
	"slices"
	"strings"
	"sync"
	"time"
)

// Retries follows the messages of a test that a consumer passes on: it publishes a copy, and acknowledges the message.
// A copy that would come back to its queue is a retry, which the next attempt delivers. Any other copy is a dead
// letter. The zero value is ready.
type Retries struct {
	mu     sync.Mutex
	open   []*Followed
	recent []*Followed             // have ended, and a copy may still follow
	passed map[string][]Settlement // by operation, as the next two; no attempt has ended with them yet
	copies map[string][]Message    // wait for an attempt
	due    map[string]time.Time    // when the broker would deliver again
}

// mostRecent bounds Retries.recent.
const mostRecent = 1024

// Followed is a message during one attempt.
type Followed struct {
	Message
	// Identity has the words that tell the message from others, the longest first.
	Identity []string
	// IsWork tells the usual output of the consumer from a copy. Both carry the identity.
	IsWork func(Output) bool

	overlaps bool
}

// Output describes a message that a consumer has published, and that carries the identity of one that it has got.
type Output struct {
	Queue    string
	Whole    bool // it has all the words of that message
	Returns  bool // to the queue of that message
	Overlaps bool // the attempt did not run alone
}

// Publication is a message of the service, with what it means for the test.
type Publication struct {
	Message
	// Fate is Returned for a retry, which the broker must not deliver, and DeadLettered for a dead letter. It is ""
	// for any other message.
	Fate  Fate
	Delay time.Duration // of a retry

	of *Followed
}

// Follow begins an attempt. End must follow.
func (r *Retries) Follow(f *Followed) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.passed == nil {
		r.passed, r.copies, r.due = map[string][]Settlement{}, map[string][]Message{}, map[string]time.Time{}
	}
	if r.open = append(r.open, f); len(r.open) > 1 {
		r.open[0].overlaps, f.overlaps = true, true
	}
}

// Forget drops all that past attempts have left.
func (r *Retries) Forget() {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.recent = nil
	clear(r.passed)
	clear(r.copies)
	clear(r.due)
}

// Due is when the broker would deliver an operation again; zero if it would not wait.
func (r *Retries) Due(operation string) time.Time {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.due[operation]
}

// Next returns what an attempt delivers: a retry that waits, or else the message itself.
func (r *Retries) Next(m Message) Message {
	r.mu.Lock()
	defer r.mu.Unlock()
	delete(r.due, m.Operation)
	waiting := r.copies[m.Operation]
	if len(waiting) == 0 {
		return m
	}
	if r.copies[m.Operation] = waiting[1:]; len(waiting) == 1 {
		delete(r.copies, m.Operation)
	}
	next := waiting[0]
	next.Operation, next.Queue, next.Key = m.Operation, m.Queue, m.Key
	return next
}

// IsPassedOn reports whether a copy of an operation was published for which no attempt has ended yet.
func (r *Retries) IsPassedOn(operation string) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	return len(r.passed[operation]) > 0
}

// End returns what has become of the message, given what the consumer has told the broker.
func (r *Retries) End(f *Followed, s Settlement) Settlement {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.open = slices.DeleteFunc(r.open, func(other *Followed) bool { return other == f })
	if passed := r.passed[f.Operation]; len(passed) > 0 && s.IsDone() {
		at := max(0, slices.IndexFunc(passed, func(p Settlement) bool { return p.Fate == Returned }))
		s.Fate, s.DeadLetters = passed[at].Fate, passed[at].DeadLetters
		r.passed[f.Operation] = slices.Delete(passed, at, at+1)
	}
	if !r.isOpen(f.Operation) {
		delete(r.passed, f.Operation)
	}
	if !s.IsDone() {
		r.recent = append(r.recent[max(0, len(r.recent)-mostRecent+1):], f)
	}
	return s
}

func (r *Retries) isOpen(operation string) bool {
	return slices.ContainsFunc(r.open, func(f *Followed) bool { return f.Operation == operation })
}

// Recognise says what a message is that the service publishes. reaches reports whether it gets to a queue, at once or
// after a delay. If that is nil, the message gets only to its own queue.
func (r *Retries) Recognise(m Message, reaches func(queue string) bool) Publication {
	r.mu.Lock()
	defer r.mu.Unlock()
	text := m.Text()
	f := r.original(m, text)
	if f == nil {
		return Publication{Message: m}
	}
	out := Output{Queue: m.Queue, Whole: HasAllWords(text, f.Text()), Returns: m.Queue == f.Queue, Overlaps: f.overlaps}
	if reaches != nil {
		out.Returns = reaches(f.Queue)
	}
	switch {
	case out.Returns && (bytes.Equal(m.Body, f.Body) || !f.IsWork(out)):
		return Publication{Message: m, Fate: Returned, of: f}
	case out.Returns || f.IsWork(out):
		return Publication{Message: m}
	}
	return Publication{Message: m, Fate: DeadLettered, of: f}
}

// original finds the message whose identity another one carries; nil for none. An equal body counts too, since a copy
// may lose the headers.
func (r *Retries) original(m Message, text string) (found *Followed) {
	most := 0
	for _, f := range slices.Concat(r.open, r.recent) {
		matches := 0
		for _, word := range f.Identity {
			if !strings.Contains(text, word) {
				break
			}
			matches += len(word)
		}
		if matches == 0 && len(m.Body) > 0 && bytes.Equal(m.Body, f.Body) {
			matches = 1
		}
		if matches > most {
			found, most = f, matches
		}
	}
	return found
}

// Note takes a publication that has become visible.
func (r *Retries) Note(p Publication) {
	switch p.Fate {
	case Returned:
		r.Return(p.of.Operation, p.Message, p.Delay)
	case DeadLettered:
		r.mu.Lock()
		defer r.mu.Unlock()
		r.notePassed(p.of.Operation, Settlement{Fate: DeadLettered, DeadLetters: p.Queue})
	}
}

// Return keeps a copy that the broker would deliver after a delay.
func (r *Retries) Return(operation string, m Message, delay time.Duration) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.copies != nil {
		r.copies[operation], r.due[operation] = append(r.copies[operation], m), time.Now().Add(delay)
		r.notePassed(operation, Settlement{Fate: Returned})
	}
}

// Delay notes that the broker would wait before it delivers a message again that the consumer has given back.
func (r *Retries) Delay(operation string, delay time.Duration) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.isOpen(operation) {
		r.due[operation] = time.Now().Add(delay)
	}
}

func (r *Retries) notePassed(operation string, s Settlement) {
	if r.isOpen(operation) {
		r.passed[operation] = append(r.passed[operation], s)
	}
}

// Text has the values of all fields of a message.
func (m Message) Text() string {
	parts := []string{m.ID, m.Key, string(m.Body)}
	for _, value := range m.Headers {
		parts = append(parts, value)
	}
	return strings.Join(parts, "\n")
}

var word = regexp.MustCompile(`[\pL\pN][\pL\pN-]*`)

// Words splits a text. A UUID is one word.
func Words(text string) []string { return word.FindAllString(text, -1) }

// HasAllWords reports whether a text has each word of a message. Numbers do not count, since a copy may count its attempts.
func HasAllWords(text, message string) bool {
	return !slices.ContainsFunc(Words(message), func(word string) bool {
		return strings.Trim(word, "0123456789") != "" && !strings.Contains(text, word)
	})
}
