// Package redact replaces secrets by pseudonyms. Equal values get equal pseudonyms, and different values different ones, so
// redacted facts can still be compared.
//
// A secret is recognised by its value, if that was added or learned, or by its place: a credential field, or a URL.
package redact

import (
	"crypto/hmac"
	"crypto/rand"
	"crypto/sha256"
	"encoding/hex"
	"maps"
	"regexp"
	"slices"
	"strings"
	"sync"
)

// Redactor knows the secrets of one target. It is safe for concurrent use.
type Redactor struct {
	key    string   // of the pseudonyms
	fields []string // named by the user; see normalize

	mu    sync.RWMutex
	known index
	kept  map[string]bool
	typed map[string][]string // by the last word of their field; see AddTyped
}

// processKey is never saved, so that a pseudonym cannot confirm a guess.
var processKey = rand.Text()

// New returns a redactor for the usual credential fields, and for these.
func New(fields ...string) *Redactor {
	r := &Redactor{key: processKey, known: newIndex(), kept: map[string]bool{}}
	for _, name := range fields {
		r.fields = append(r.fields, string(normalize(nil, name)))
	}
	return r
}

// Fork returns a copy that learns on its own. Facts that are compared must be redacted with the same knowledge.
func (r *Redactor) Fork() *Redactor { return r.ForkWithKey(r.key) }

// ForkWithKey is Fork for processes that must agree on their pseudonyms.
func (r *Redactor) ForkWithKey(key string) *Redactor {
	r.mu.RLock()
	defer r.mu.RUnlock()
	return &Redactor{key: key, fields: r.fields, known: r.known.clone(), kept: maps.Clone(r.kept), typed: r.typed}
}

// ForkWithField is Fork with one more field whose values are secret.
func (r *Redactor) ForkWithField(name string) *Redactor {
	fork := r.Fork()
	fork.fields = append(slices.Clip(r.fields), string(normalize(nil, name)))
	return fork
}

// Add makes values secret wherever they appear.
func (r *Redactor) Add(values ...string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, value := range values {
		r.known.add(value)
	}
}

// AddAllOf adds the secrets that another redactor knows by now.
func (r *Redactor) AddAllOf(other *Redactor) {
	from := other.Fork()
	r.mu.Lock()
	defer r.mu.Unlock()
	for value := range from.known.values {
		if !from.kept[value] {
			r.known.insert(value)
		}
	}
	r.known.short = slices.Concat(r.known.short, from.known.short)
	r.addTyped(from.typed)
}

// Keep takes back values that were learned but are no secrets, such as an idempotency key in a field named token.
func (r *Redactor) Keep(values ...string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, value := range values {
		if r.known.values[value] {
			r.kept[value] = true
		}
	}
}

// Learn adds what stands in the place of a credential anywhere in v, so that it is also replaced in other places.
// It leaves out plain words: a service may well answer {"password": "required"}.
func (r *Redactor) Learn(v any) { r.learn(v, Distinctive) }

// LearnAll is Learn with plain words, for what the user has written.
func (r *Redactor) LearnAll(v any) { r.learn(v, func(string) bool { return true }) }

func (r *Redactor) learn(v any, wanted func(string) bool) {
	var found []string
	walk(pass{Redactor: r, learning: true, replace: func(secret string) string {
		if wanted(secret) {
			found = append(found, secret)
		}
		return secret
	}}, v)
	r.Add(found...)
}

// Text redacts a text of any format.
func (r *Redactor) Text(s string) string { return Value(r, s) }

// JSON redacts a document. It stays valid, and all other bytes stay as they are. What is not JSON is redacted as text.
func (r *Redactor) JSON(document []byte) []byte { return Value(r, document) }

// Value returns a deep copy of v with its strings and bytes redacted. The keys of maps count as names of fields.
func Value[T any](r *Redactor, v T) T { return walk(pass{Redactor: r, replace: r.pseudonym}, v) }

// ValueAnd is Value. It also calls mend for each struct of type S in v, before and after its redaction.
func ValueAnd[T, S any](r *Redactor, v T, mend func(before S, after *S)) T {
	return walk(pass{Redactor: r, replace: r.pseudonym, enter: func(pointer any) (leave func()) {
		after, wanted := pointer.(*S)
		if !wanted {
			return func() {}
		}
		before := *after
		return func() { mend(before, after) }
	}}, v)
}

// Digest stands for a text with a secret that another process must recognise. It is short, so that many texts have it.
func Digest(text string) string {
	sum := sha256.Sum256([]byte(text))
	return "digest " + hex.EncodeToString(sum[:3])
}

// Error redacts the message of err. errors.Is and errors.As see through the result.
func (r *Redactor) Error(err error) error { return Reword(err, r.Text) }

// Reword changes the message of err, and keeps what it wraps.
func Reword(err error, change func(string) string) error {
	if err == nil {
		return nil
	}
	if message := change(err.Error()); message != err.Error() {
		return &reworded{message, err}
	}
	return err
}

type reworded struct {
	message string
	err     error
}

func (e *reworded) Error() string { return e.message }
func (e *reworded) Unwrap() error { return e.err }

// A pseudonym needs no escaping in JSON, SQL, URLs or headers.
const (
	mark        = "redacted-"
	markedBytes = 8
)

func (r *Redactor) pseudonym(secret string) string {
	if r.kept[secret] {
		return secret
	}
	sum := hmac.New(sha256.New, []byte(r.key))
	sum.Write([]byte(secret))
	return mark + hex.EncodeToString(sum.Sum(nil)[:markedBytes])
}

// pass goes over data once, to learn its secrets or to replace them.
type pass struct {
	*Redactor
	replace  func(secret string) string
	enter    func(pointer any) (leave func()) // is called for each struct; may be nil
	learning bool
	depth    int // of encodings inside one another
}

// signatureForm is a header under webhook, such as sha256={{signature}}.
var signatureForm = regexp.MustCompile(`^\w{1,10}[=,]\{\{signature\}\}$`)

// secret replaces a value, unless it is a pseudonym already, or a placeholder of a target file.
func (p pass) secret(s string) string {
	pseudonym := strings.HasPrefix(s, mark) && len(s) == len(mark)+2*markedBytes
	placeholder := strings.HasPrefix(s, "{{") || strings.HasPrefix(s, "${") || signatureForm.MatchString(s)
	if s == "" || pseudonym || placeholder {
		return s
	}
	return p.replace(s)
}
