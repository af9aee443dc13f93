package callkey

import (
	"cmp"
	"maps"
	"net/http"
	"regexp"
	"slices"
)

// None in place of a name says that the service carries out every call.
const None = "none"

var (
	// standardName is Idempotency-Key in any spelling.
	standardName = regexp.MustCompile(`(?i)^(x[-_])?idempotency[-_]?key$`)
	// guessedName is what the placeholder {{key}} of a declared answer also takes for the name of a key.
	guessedName = regexp.MustCompile(`(?i)idempoten|^paypal-request-id$`)
)

// Rule says where a service looks for the key of a call.
type Rule struct {
	Name  string // of a header or field, or None; "" is Idempotency-Key in any spelling
	Guess bool   // without Name, a similar name counts, too
}

// Key is the idempotency key of a call. Its Value is "" if the call has none.
type Key struct{ Name, Value string }

// Standard reports whether the key was sent as Idempotency-Key.
func (k Key) Standard() bool { return standardName.MatchString(k.Name) }

// Find returns the key of a call.
func (r Rule) Find(header http.Header, p Params) Key {
	if r.Name == None {
		return Key{}
	}
	if r.Name != "" {
		return Key{r.Name, cmp.Or(p.Fields.Get(r.Name), header.Get(r.Name))}
	}
	key := firstMatch(standardName, header, p.Fields)
	if key.Value == "" && r.Guess {
		key = firstMatch(guessedName, header, p.Fields)
	}
	return cmp.Or(key, topicKey(p))
}

func firstMatch(pattern *regexp.Regexp, places ...map[string][]string) Key {
	for _, place := range places {
		for _, name := range slices.Sorted(maps.Keys(place)) {
			if values := place[name]; pattern.MatchString(name) && len(values) > 0 && values[0] != "" {
				return Key{name, values[0]}
			}
		}
	}
	return Key{}
}
