package httpwire

import (
	"context"
	"fmt"
	"maps"
	"net/http"
	"regexp"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/idemstorm/idemstorm/harness/provider/callkey"
)

// Ledger keeps the calls that a service has carried out, also those whose answer never reached the caller. All methods
// but Follow are about the calls that must happen once. Several proxies may share one.
type Ledger struct {
	mu       sync.Mutex // guards the following
	identify func(text string) string
	entries  []entry
	writes   []write  // see Follow
	open     []string // calls that may write, to services of which nobody said which calls these are
	unclear  []Unclear
	guessed  []string // see Assumed
	running  int
	settled  chan struct{} // closed when no call is running; nil if nobody waits

	recordings []*Recording
	hosts
}

// ExecutedCall is a call that was carried out.
type ExecutedCall struct {
	Kind    string    // such as "POST /transfers at BANK_URL"
	At      time.Time // when the call came
	Name    string    // of the request that it belongs to; "" if that is not known
	Repeats int       // later calls under its key, which the service replayed or refused
}

type entry struct {
	ExecutedCall
	call    string            // as it was sent
	key     callKey           // by which the service tells a repeated call; zero for none
	sent    bool              // the key was sent as such, and does not follow from the method
	guess   string            // says that the key was found by a guess; "" if it was not
	fields  map[string]string // of a call without a key, as far as they could be one
	refused bool              // the service has not carried it out
	exempt  bool              // it belongs to a request that nobody judges
}

// callKey is a key at one endpoint of one service.
type callKey struct {
	endpoint, value string
	life            int // see callkey.Lives
}

// Unclear is a field that was equal in several calls of one request, and in no other: by it, the service may tell a repeated call.
type Unclear struct{ Kind, Service, Field string }

// NoKey says in place of a field's name that the service carries out every call.
const NoKey = callkey.None

// The lengths of a text that can name one payment among many.
const (
	shortest = 8
	longest  = 255
)

// findKey finds out by what the service can tell a repeated call.
func (e *entry) findKey(r *http.Request, params callkey.Params, o Options) {
	endpoint := r.Method + " " + r.URL.EscapedPath() + " at " + o.Service
	key := callkey.Rule{Name: o.Key}.Find(r.Header, params)
	switch {
	case key.Value != "":
		e.key, e.sent = callKey{endpoint: endpoint, value: key.Value}, true
		if o.Key == "" && !key.Standard() {
			e.guess = fmt.Sprintf("%[1]s knows a repeated call by %[2]s. To state it, write calls: {%[1]s: {…, key: %[2]s}}", o.Service, key.Name)
		}
	case o.Key != "":
	case r.Method == http.MethodPut: // the same again changes nothing
		e.key = callKey{endpoint: endpoint, value: r.URL.RequestURI()}
	default:
		e.fields = map[string]string{}
		for name, values := range params.Fields {
			if n := len(values[0]); n >= shortest && n <= longest {
				e.fields[name] = strings.Clone(values[0])
			}
		}
	}
}

// generated are the parts of a path that differ between requests: numbers, and ids of any kind.
var generated = regexp.MustCompile(`[0-9a-fA-F]{8}-[0-9a-fA-F-]{27}|[0-9A-Za-z_-]*[0-9][0-9A-Za-z_-]*`)

var version = regexp.MustCompile(`^v[0-9]{1,2}$`) // of an interface

// Form is a path without what differs between requests. part names its n-th such part, from 1.
func Form(path string, part func(n int) string) string {
	n := 0
	return generated.ReplaceAllStringFunc(path, func(found string) string {
		if version.MatchString(found) {
			return found
		}
		n++
		return part(n)
	})
}

// Reads reports whether a method changes nothing.
func Reads(method string) bool {
	return method == http.MethodGet || method == http.MethodHead || method == http.MethodOptions
}

// uncounted notes a call that may write, once for each form.
func (l *Ledger) uncounted(form string) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if !slices.Contains(l.open, form) {
		l.open = append(l.open, form)
	}
}

// Uncounted lists the calls that may write, to services of which nobody said which calls must happen once.
func (l *Ledger) Uncounted() []string {
	l.mu.Lock()
	defer l.mu.Unlock()
	return slices.Sorted(slices.Values(l.open))
}

func (l *Ledger) begin() {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.running++
}

// end notes the answer to a call. listed says that the call must happen once.
func (l *Ledger) end(e entry, listed, done bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if e.refused = !done; listed && (done || e.sent) {
		l.entries = append(l.entries, e)
	}
	if e.guess != "" && !slices.Contains(l.guessed, e.guess) {
		l.guessed = append(l.guessed, e.guess)
	}
	if l.running--; l.running == 0 && l.settled != nil {
		close(l.settled)
		l.settled = nil
	}
}

// Settle waits until the service has answered all calls, or ctx ends.
func (l *Ledger) Settle(ctx context.Context) error {
	l.mu.Lock()
	if l.running == 0 {
		l.mu.Unlock()
		return nil
	}
	if l.settled == nil {
		l.settled = make(chan struct{})
	}
	settled := l.settled
	l.mu.Unlock()
	select {
	case <-settled:
		return nil
	case <-ctx.Done():
		return fmt.Errorf("a call to another service is still at work: %w", ctx.Err())
	}
}

// Identify lets the ledger find out from now on which request a call belongs to. nameIn returns the name that a text of the call contains; "" for none.
func (l *Ledger) Identify(nameIn func(text string) string) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.identify = nameIn
}

// Exempt takes the latest calls since a moment out of the count: of each kind, at most one for each of some requests.
func (l *Ledger) Exempt(from time.Time, requests int) {
	l.mu.Lock()
	defer l.mu.Unlock()
	taken := map[string]int{}
	calls, _ := l.since(from)
	for _, e := range slices.Backward(calls) {
		taken[e.Kind]++
		e.exempt = taken[e.Kind] <= requests
	}
}

// Since lists the calls that one request has made since a moment, as they were sent. It leaves out the same as CallsSince.
func (l *Ledger) Since(from time.Time) (calls []string) {
	l.mu.Lock()
	defer l.mu.Unlock()
	counted, _ := l.since(from)
	l.noteUnclear(counted, from, true)
	for _, e := range counted {
		calls = append(calls, e.call)
	}
	return calls
}

// CallsSince lists the calls that came after a moment, without those that are exempt or repeat the key of an earlier one.
func (l *Ledger) CallsSince(from time.Time) (calls []ExecutedCall) {
	l.mu.Lock()
	defer l.mu.Unlock()
	counted, uses := l.since(from)
	l.noteUnclear(counted, from, false)
	for _, e := range counted {
		call := e.ExecutedCall
		call.Repeats = max(0, uses[e.key]-1)
		calls = append(calls, call)
	}
	return calls
}

// since lists the calls that were carried out after a moment, each once. uses counts the calls under each of their keys.
func (l *Ledger) since(from time.Time) (counted []*entry, uses map[callKey]int) {
	uses = map[callKey]int{}
	for i := range l.entries {
		e := &l.entries[i]
		if e.At.Before(from) || e.refused && uses[e.key] == 0 {
			continue
		}
		if e.key.value != "" {
			uses[e.key]++
		}
		if uses[e.key] <= 1 && !e.exempt {
			counted = append(counted, e)
		}
	}
	return counted, uses
}

// noteUnclear looks for fields that one request has repeated, and no other has sent. one says that the calls all belong to one request.
func (l *Ledger) noteUnclear(calls []*entry, from time.Time, one bool) {
	type value struct{ kind, field, text string }
	senders := map[value][]string{}
	for _, e := range calls {
		for field, text := range e.fields {
			at := value{e.Kind, field, text}
			senders[at] = append(senders[at], e.Name)
		}
	}
	maps.DeleteFunc(senders, func(_ value, names []string) bool {
		return len(names) < 2 || !one && names[0] == "" || len(slices.Compact(names)) > 1
	})
	for _, e := range l.entries {
		if len(senders) > 0 && e.At.Before(from) {
			for field, text := range e.fields {
				delete(senders, value{e.Kind, field, text})
			}
		}
	}
	for at := range senders {
		kind, service, _ := strings.Cut(at.kind, " at ")
		if u := (Unclear{kind, service, at.field}); !slices.Contains(l.unclear, u) {
			l.unclear = append(l.unclear, u)
		}
	}
}

// Unclear lists the fields by which services may tell repeated calls, although nobody has said so. Each of these calls counts.
func (l *Ledger) Unclear() []Unclear {
	l.mu.Lock()
	defer l.mu.Unlock()
	return slices.Clone(l.unclear)
}

// Assumed says what the count of calls takes for granted about other services, and how a target file says otherwise.
func (l *Ledger) Assumed() []string {
	l.mu.Lock()
	defer l.mu.Unlock()
	lines := slices.Clone(l.guessed)
	for _, u := range l.unclear {
		lines = append(lines, fmt.Sprintf("%[1]s carries out each %[2]s without an Idempotency-Key. If it knows a repeated call by %[3]s, "+
			"write calls: {%[1]s: {…, key: %[3]s}}", u.Service, u.Kind, u.Field))
	}
	slices.Sort(lines)
	return lines
}

// Shared lists the calls since a moment that had the key of a call from before it. The service has not carried them out.
func (l *Ledger) Shared(from time.Time) (out []ExecutedCall) {
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, e := range l.entries {
		if !e.At.Before(from) && e.sent && slices.ContainsFunc(l.entries, func(other entry) bool {
			return other.At.Before(from) && !other.refused && other.key == e.key
		}) {
			out = append(out, ExecutedCall{Kind: e.Kind, At: e.At, Name: e.key.value})
		}
	}
	return out
}

// nameOf finds out which request a call belongs to, by what it contains.
func (l *Ledger) nameOf(c *Call, body []byte) string {
	l.mu.Lock()
	identify := l.identify
	l.mu.Unlock()
	if identify == nil {
		return ""
	}
	text := []string{c.Path, string(body[:min(len(body), nameLimit)])}
	for _, values := range c.Header {
		text = append(text, values...)
	}
	for _, t := range text {
		if name := identify(t); name != "" {
			return name
		}
	}
	return ""
}

// Empty reports whether no such call was ever carried out.
func (l *Ledger) Empty() bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	return !slices.ContainsFunc(l.entries, func(e entry) bool { return !e.refused })
}

// Forget takes the calls so far out of the counts and the hints of a ledger.
func Forget(l *Ledger) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.identify, l.entries, l.open, l.unclear, l.guessed = nil, nil, nil, nil, nil
	l.neutral, l.unread = nil, nil
}
