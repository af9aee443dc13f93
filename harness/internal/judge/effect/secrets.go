package effect

import (
	"crypto"
	_ "crypto/md5"    // for hashes
	_ "crypto/sha1"   // the same
	_ "crypto/sha256" // the same
	_ "crypto/sha512" // the same
	"encoding/base64"
	"encoding/hex"
	"math/big"
	"regexp"
	"slices"
	"strings"

	"github.com/idemstorm/idemstorm/harness/internal/facts/delta"
)

// This file is about tokens that a client is told, and of which the service keeps only a hash.

var hashes = []crypto.Hash{crypto.MD5, crypto.SHA1, crypto.SHA256, crypto.SHA512}

// tells reports whether an answer has a value, or the token whose hash that value is.
func (d *document) tells(value string) bool { return d.mentions(value) || d.hasDigest(value) }

func (d *document) hasDigest(value string) bool {
	if len(value) < crypto.MD5.Size() { // no hash is shorter
		return false
	}
	if d.digests == nil {
		d.digests = map[string]bool{}
		for _, member := range d.values() {
			for _, hash := range hashes {
				h := hash.New()
				h.Write([]byte(member))
				sum := h.Sum(nil)
				for _, encode := range []func([]byte) string{hex.EncodeToString, base64.RawStdEncoding.EncodeToString, base64.RawURLEncoding.EncodeToString} {
					d.digests[encode(sum)] = true
				}
			}
		}
	}
	return d.digests[strings.TrimRight(strings.TrimPrefix(value, `\x`), "=")]
}

// holdsDigest reports whether each execution writes the hash of a token in its answer to a place.
func (m *Model) holdsDigest(p Place) bool {
	return m.eachOwnValue(p, func(w *measured, value string) bool { return w.answer.hasDigest(value) })
}

// mayHoldSecret reports whether each execution generates a text at a place, which may be derived from a secret that
// its client is shown.
func (m *Model) mayHoldSecret(p Place) bool {
	return m.holdsUntoldText(p) && slices.ContainsFunc(m.secrets(), func(at path) bool { return at.Column != inMarkup })
}

// holdsUntoldText reports whether each execution generates a text at a place that is neither its key nor its answer.
func (m *Model) holdsUntoldText(p Place) bool {
	return !m.isTold(p) && m.eachOwnValue(p, func(w *measured, value string) bool {
		isIn := func(form string) bool { return strings.Contains(value, form) }
		return delta.Parse(value).N == nil && value != w.Key && !(m.answerStores[p.Table] && slices.ContainsFunc(w.answer.forms(), isIn))
	})
}

// findSecrets lists the parts of the answers that each execution makes up, and that its replays have too.
func (m *Model) findSecrets() []path {
	own := m.repetitions[:m.ownRepetitions()]
	if len(own) == 0 || len(m.fresh) < leastFresh {
		return nil
	}
	return slices.DeleteFunc(m.fresh[0].answer.parts().values().Paths(), func(at path) bool {
		return !m.differsEachTime(at) || m.isComputed(at) || slices.ContainsFunc(own, func(again *measured) bool {
			w := m.firstOf(again)
			return !again.answer.parts().hasMember(w.answer.parts().values()[at]) || m.isExplained(w, at)
		})
	})
}

// differsEachTime tells a code from a flag. Among many executions, two short codes may be equal by chance.
func (m *Model) differsEachTime(at path) bool {
	seen := map[string]bool{}
	for _, w := range m.fresh {
		seen[w.answer.parts().values()[at]] = true
	}
	return len(seen) == len(m.fresh) || len(seen) > 2
}

var anyWord = regexp.MustCompile(`[\pL\d]+`)

// isExplained reports whether a member of an answer is a time or a fraction, or has only words that its request, its
// changes or another answer show. The stored answer does not count, and a cache may copy that.
func (m *Model) isExplained(w *measured, at path) bool {
	text := w.answer.parts().values()[at]
	s := delta.Parse(text)
	if newClock(m.facts.Started, w.End).unit(s) != 0 || s.IsNumber() && !s.N.IsInt() {
		return true
	}
	sources := []string{w.Key, w.Request}
	for _, other := range m.fresh {
		if other == w {
			continue
		}
		if w.answer.isPage() && other.answer.parts().hasMember(text) { // a list has moved it
			return true
		}
		sources = append(sources, other.answer.parts().values()[at])
	}
	for _, r := range w.rows {
		storesWord := w.answer.isOneWord() && w.Key != "" && strings.Contains(r.id, w.Key) // see answerStores
		if !m.answerStores[r.table] && !m.expires[r.table] && !storesWord {
			sources = append(sources, r.id, string(r.last))
		}
	}
	shown := document{text: strings.ToLower(strings.Join(sources, " "))}
	words := anyWord.FindAllString(shown.text, -1)
	return !slices.ContainsFunc(anyWord.FindAllString(strings.ToLower(text), -1), func(word string) bool {
		return !slices.Contains(words, word) && !shown.mentions(word)
	})
}

// isComputed reports whether the number in a member of the answers counts, or follows a number of the requests or their
// changes: by an offset, by a factor, or as its running total.
func (m *Model) isComputed(at path) bool {
	first, second := m.fresh[0], m.fresh[1]
	was, is := lastNumbers(delta.Delta{Old: first.answer.parts().values()[at], New: second.answer.parts().values()[at]})
	if was == nil {
		return false
	}
	distance := func(a, b *big.Rat) *big.Rat { return new(big.Rat).Abs(new(big.Rat).Sub(a, b)) }
	step, before := distance(was, is), m.numbersOf(first, Place{})
	for source, now := range m.numbersOf(second, Place{}) {
		then := before[source]
		if then == nil || strings.HasPrefix(source, "answer"+null) || m.copiesAnswer(source) {
			continue
		}
		byFactor := new(big.Rat).Quo(was, then).Cmp(new(big.Rat).Quo(is, now)) == 0
		if byFactor || step.Cmp(distance(then, now)) == 0 || step.Cmp(new(big.Rat).Abs(now)) == 0 {
			return true
		}
	}
	return step.Cmp(one) == 0
}

// copiesAnswer reports whether the name of a place lies in a store of answers.
func (m *Model) copiesAnswer(place string) bool {
	for table := range m.answerStores {
		if strings.HasPrefix(place, table+".") {
			return true
		}
	}
	return false
}
