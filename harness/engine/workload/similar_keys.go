package workload

import (
	"bytes"
	"strconv"
	"strings"

	"github.com/idemstorm/idemstorm/harness/facts/history"
	"github.com/idemstorm/idemstorm/harness/target"
)

// similarKeys are two valid keys that differ in one place.
type similarKeys struct {
	keys    [2]string
	differs string
}

// longKeys are the lengths of keys that differ only at their end. A column that is too short for them may make them equal.
var longKeys = []int{255, 128, 64}

// allSimilarKeys makes a pair of new keys for each way in which keys of the target's format can be similar.
func (b *builder) allSimilarKeys() (pairs []similarKeys) {
	add := func(key string, at int, place string) {
		other := byte('a')
		switch c := key[at]; {
		case c == 'a':
			other = 'b'
		case c < 'a':
			other = c ^ 1 // another digit
		}
		pairs = append(pairs, similarKeys{[2]string{key, key[:at] + string(other) + key[at+1:]}, "only the " + place + " character of the key is different"})
	}
	switch b.target.Key.Format {
	case target.KeyOpaque:
		add(b.key(), 0, "first")
		add(b.key(), 12, "middle")
		add(b.key(), 23, "last")
		key := b.key()
		if upper := strings.ToUpper(key); upper != key {
			pairs = append(pairs, similarKeys{[2]string{key, upper}, "only the letter case of the key is different"})
		}
		length := longKeys[b.rnd.IntN(len(longKeys))]
		add(strings.Repeat(b.key(), 1+length/len(key))[:length], length-1, "last, "+strconv.Itoa(length)+"th")
	case target.KeyUUID7:
		add(b.key(), 7, "eighth") // the digits before it would move the key's time by hours
		add(b.key(), 16, "middle")
		add(b.key(), 35, "last")
	default: // letter case has no meaning in a UUID
		add(b.key(), 0, "first")
		add(b.key(), 16, "middle") // a digit that says nothing of the version
		add(b.key(), 35, "last")
	}
	return pairs
}

// withKey makes an operation under a given key. Its generated values are those of another key, so that the evidence tells it from requests under similar
// keys.
func (b *builder) withKey(e *target.Endpoint, key string) history.Operation {
	seed := b.key()
	o := b.withoutKey(e, target.Usual, seed)
	o.Path, o.Body = strings.ReplaceAll(o.Path, seed, key), bytes.ReplaceAll(o.Body, []byte(seed), []byte(key)) // {{key}}
	o.Keys, o.Key = []string{b.target.Key.HeaderValue(key)}, key
	return o
}
