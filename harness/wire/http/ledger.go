package httpwire

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"sync"
	"time"
)

// Ledger keeps the calls that a service must carry out only once, and has carried out. It counts those whose answer never reached the caller, too. Several
// proxies may share one.
type Ledger struct {
	mu       sync.Mutex // guards the following
	identify func(text string) string
	entries  []entry
	excused  []exemptCalls
	open     []string // calls that may write, to services of which nobody said which calls these are
	unclear  []Unclear
	running  int
	settled  chan struct{} // closed when no call is running; nil if nobody waits
}

// ExecutedCall is a call that was carried out.
type ExecutedCall struct {
	Kind string    // such as "POST /transfers at BANK_URL"
	At   time.Time // when the call came
	Name string    // of the request that it belongs to; "" if that is not known
}

type entry struct {
	ExecutedCall
	call   string            // as it was sent
	key    string            // by which the service tells a repeated call; "" for none
	sent   bool              // the key was sent as such, and does not follow from the method
	fields map[string]string // of the body, if the key may be among them under any name
}

// Unclear is a field that was equal in several calls of one request, and in no other: by it, the service may tell a repeated call.
type Unclear struct{ Kind, Service, Field string }

// exemptCalls is how many calls belong to requests that nobody judges.
type exemptCalls struct {
	at    time.Time
	calls int
}

// usualKey is the name of a header or field with an idempotency key.
var usualKey = regexp.MustCompile(`(?i)idempoten|^paypal-request-id$`)

// NoKey says in place of a field's name that the service carries out every call.
const NoKey = "none"

// findKey finds out by what the service can tell a repeated call. named is the header or field that has its key; "" if nobody has said so.
func (e *entry) findKey(c *Call, named string) {
	fields, numbers := bodyFields(c)
	switch {
	case named == NoKey:
		return
	case named != "":
		e.key, e.sent = cmp.Or(fields[named], numbers[named], c.Header.Get(named)), true
		return
	}
	for name, values := range c.Header {
		if usualKey.MatchString(name) {
			e.key, e.sent = values[0], true
			return
		}
	}
	for name, value := range fields {
		if usualKey.MatchString(name) {
			e.key, e.sent = value, true
			return
		}
	}
	if c.Method == http.MethodPut { // the same again changes nothing
		e.key = c.Path
		return
	}
	e.fields = fields
}

// shortest is the length of a text that can name one payment among many.
const shortest = 8

// bodyFields are the fields of a JSON object or a form. Those of inner objects have their path as name.
func bodyFields(c *Call) (fields, numbers map[string]string) {
	fields, numbers = map[string]string{}, map[string]string{}
	if form, err := url.ParseQuery(string(c.Body)); err == nil && strings.Contains(c.Header.Get("Content-Type"), "form") {
		for name, values := range form {
			fields[name] = values[0]
		}
		return fields, numbers
	}
	var add func(name string, v any)
	add = func(name string, v any) {
		switch v := v.(type) {
		case map[string]any:
			for inner, value := range v {
				add(strings.TrimPrefix(name+"."+inner, "."), value)
			}
		case string:
			fields[name] = v
		case json.Number:
			numbers[name] = v.String()
		}
	}
	var body any
	d := json.NewDecoder(bytes.NewReader(c.Body))
	d.UseNumber()
	if d.Decode(&body) == nil {
		add("", body)
	}
	return fields, numbers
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
func (l *Ledger) uncounted(service, method, path string) {
	form := method + " " + Form(path, func(n int) string { return fmt.Sprintf("{id%d}", n) }) + " at " + service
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

func (l *Ledger) end(e entry, done bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if done {
		l.entries = append(l.entries, e)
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

// Exempt takes the calls since a moment out of the count, at most one for each of some requests.
func (l *Ledger) Exempt(from time.Time, requests int) {
	calls := min(len(l.Since(from)), requests)
	l.mu.Lock()
	defer l.mu.Unlock()
	l.excused = append(l.excused, exemptCalls{from, calls})
}

// Since lists the calls that one request has made since a moment. Calls that repeat the key of an earlier one are left out, and so are as many as were excused.
func (l *Ledger) Since(from time.Time) (calls []string) {
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, e := range l.since(from, true) {
		calls = append(calls, e.call)
	}
	for _, e := range l.excused {
		if !e.at.Before(from) {
			calls = calls[:max(0, len(calls)-e.calls)]
		}
	}
	return calls
}

// CallsSince lists the calls that came after a moment, without those that repeat the key of an earlier one.
func (l *Ledger) CallsSince(from time.Time) (calls []ExecutedCall) {
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, e := range l.since(from, false) {
		calls = append(calls, e.ExecutedCall)
	}
	return calls
}

// since lists the calls that were carried out after a moment, each once. one says that they all belong to one request.
func (l *Ledger) since(from time.Time, one bool) (out []entry) {
	type value struct{ call, field, value string }
	sender, shared := map[value]string{}, map[value]bool{} // by its name, and whether another request has sent the same
	for _, e := range l.entries {
		for field, text := range e.fields {
			if at := (value{e.call, field, text}); !e.At.Before(from) {
				first, known := sender[at]
				shared[at] = shared[at] || known && first != e.Name
				sender[at] = e.Name
			}
		}
	}
	for _, e := range l.entries {
		for field, text := range e.fields {
			at := value{e.call, field, text}
			if _, known := sender[at]; known && e.At.Before(from) {
				shared[at] = true
			}
		}
	}
	seen := map[value]bool{}
	for _, e := range l.entries {
		if e.At.Before(from) {
			continue
		}
		repeated := e.key != "" && seen[value{e.call, "", e.key}]
		seen[value{e.call, "", e.key}] = true
		for field, text := range e.fields {
			at := value{e.call, field, text}
			if seen[at] && len(text) >= shortest && !shared[at] && (one || e.Name != "") {
				repeated = true
				kind, service, _ := strings.Cut(e.Kind, " at ")
				if u := (Unclear{kind, service, field}); !slices.Contains(l.unclear, u) {
					l.unclear = append(l.unclear, u)
				}
			}
			seen[at] = true
		}
		if !repeated {
			out = append(out, e)
		}
	}
	return out
}

// Unclear lists the fields by which services may tell repeated calls, as far as calls were left out for that.
func (l *Ledger) Unclear() []Unclear {
	l.mu.Lock()
	defer l.mu.Unlock()
	return slices.Clone(l.unclear)
}

// Shared lists the calls since a moment that had the key of a call from before it. The service has not carried them out.
func (l *Ledger) Shared(from time.Time) (out []ExecutedCall) {
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, e := range l.entries {
		if !e.At.Before(from) && e.sent && e.key != "" && slices.ContainsFunc(l.entries, func(other entry) bool {
			return other.At.Before(from) && other.call == e.call && other.key == e.key
		}) {
			out = append(out, ExecutedCall{Kind: e.Kind, At: e.At, Name: e.key})
		}
	}
	return out
}

// nameOf finds out which request a call belongs to, by what it contains.
func (l *Ledger) nameOf(c *Call) string {
	l.mu.Lock()
	identify := l.identify
	l.mu.Unlock()
	if identify == nil {
		return ""
	}
	text := []string{c.Path, string(c.Body[:min(len(c.Body), nameLimit)])}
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
	return len(l.entries) == 0
}
