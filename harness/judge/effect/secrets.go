package effect

import (
	"math/big"
	"regexp"
	"slices"
	"strings"
	"sync"

	"github.com/idemstorm/idemstorm/harness/facts/delta"
)

// This file is about tokens that a client is told, and of which the service keeps only a hash.

// secrets finds the codes in the answers, and the places that may hold their hashes.
type secrets struct {
	tables       *tableSet
	controls     *controlSet
	answers      *answerSet
	dependencies *dependencies

	inAnswers func() []path // the result of findSecrets
}

// forget lets the next question search the answers anew, since the controls were measured again.
func (se *secrets) forget() { se.inAnswers = sync.OnceValue(se.findSecrets) }

// holdsDigest reports whether each execution writes the hash of a token in its answer to a place.
func (se *secrets) holdsDigest(p Place) bool {
	return se.controls.eachOwnValue(p, func(w *measured, value string) bool { return w.answer.hasDigest(value) })
}

// mayHoldSecret reports whether each execution generates a text at a place, which may be derived from a secret that
// its client is shown.
func (se *secrets) mayHoldSecret(p Place) bool {
	return se.holdsUntoldText(p) && slices.ContainsFunc(se.inAnswers(), func(at path) bool { return at.Column != inMarkup })
}

// holdsUntoldText reports whether each execution generates a text at a place that is neither its key nor its answer.
func (se *secrets) holdsUntoldText(p Place) bool {
	return !se.answers.isTold(p) && se.controls.eachOwnValue(p, func(w *measured, value string) bool {
		isIn := func(form string) bool { return strings.Contains(value, form) }
		return delta.Parse(value).N == nil && value != w.Key &&
			!(se.answers.answerStores[p.Table] && slices.ContainsFunc(w.answer.forms(), isIn))
	})
}

// findSecrets lists the parts of the answers that each execution makes up, and that its replays have too.
func (se *secrets) findSecrets() []path {
	own := se.controls.ownRepetitions()
	if len(own) == 0 || len(se.controls.fresh) < leastFresh {
		return nil
	}
	return slices.DeleteFunc(se.controls.fresh[0].answer.parts().values().Paths(), func(at path) bool {
		return !se.differsEachTime(at) || se.isComputed(at) || slices.ContainsFunc(own, func(again *measured) bool {
			w := se.controls.firstOf(again)
			return !again.answer.parts().hasMember(w.answer.parts().values()[at]) || se.isExplained(w, at)
		})
	})
}

// differsEachTime tells a code from a flag. Among many executions, two short codes may be equal by chance.
func (se *secrets) differsEachTime(at path) bool {
	seen := map[string]bool{}
	for _, w := range se.controls.fresh {
		seen[w.answer.parts().values()[at]] = true
	}
	return len(seen) == len(se.controls.fresh) || len(seen) > 2
}

var anyWord = regexp.MustCompile(`[\pL\d]+`)

// isExplained reports whether a member of an answer is a time or a fraction, or has only words that its request, its
// changes or another answer show. The stored answer does not count, and a cache may copy that.
func (se *secrets) isExplained(w *measured, at path) bool {
	text := w.answer.parts().values()[at]
	s := delta.Parse(text)
	if w.now.unit(s) != 0 || s.IsNumber() && !s.N.IsInt() {
		return true
	}
	sources := []string{w.Key, w.Request}
	for _, other := range se.controls.fresh {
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
		if !se.answers.answerStores[r.table] && !se.tables.expires[r.table] && !storesWord {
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
func (se *secrets) isComputed(at path) bool {
	first, second := se.controls.fresh[0], se.controls.fresh[1]
	was, is := lastNumbers(delta.Delta{Old: first.answer.parts().values()[at], New: second.answer.parts().values()[at]})
	if was == nil {
		return false
	}
	distance := func(a, b *big.Rat) *big.Rat { return new(big.Rat).Abs(new(big.Rat).Sub(a, b)) }
	step, before := distance(was, is), se.dependencies.numbersOf(first, Place{})
	for source, now := range se.dependencies.numbersOf(second, Place{}) {
		then := before[source]
		if then == nil || strings.HasPrefix(source, "answer"+null) || se.answers.copiesAnswer(source) {
			continue
		}
		byFactor := new(big.Rat).Quo(was, then).Cmp(new(big.Rat).Quo(is, now)) == 0
		if byFactor || step.Cmp(distance(then, now)) == 0 || step.Cmp(new(big.Rat).Abs(now)) == 0 {
			return true
		}
	}
	return step.Cmp(one) == 0
}

// mayBeHash reports whether a place may hold the hash, plain or salted, of any part of the answers.
func (se *secrets) mayBeHash(p Place) bool {
	return se.holdsDigest(p) || se.holdsUntoldText(p) && len(se.inAnswers()) > 0
}

// holdsUUID reports whether the values of a place say that they were drawn, so that they are no hashes.
func (se *secrets) holdsUUID(p Place) bool {
	return se.controls.eachOwnValue(p, func(_ *measured, value string) bool { return randomUUID.MatchString(value) })
}
