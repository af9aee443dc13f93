package compete

import (
	"context"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/idemstorm/idemstorm/harness/facts/request"
)

// This file makes a second operation for a request that has none: the same request with one other value.

// mostVaried bounds the fields and the users that are tried.
const mostVaried = 12

// CanVary reports whether a request has a value that the test can change.
func CanVary(r request.Request) bool { return len(nextValues(r)) > 0 }

// namedFields lists the fields of the body, and then those of the query.
func namedFields(r request.Request) []request.Field {
	return slices.Concat(fieldsIn(r, request.Body), fieldsIn(r, request.Query))
}

func fieldsIn(r request.Request, place request.Place) []request.Field {
	return slices.DeleteFunc(r.Fields(), func(f request.Field) bool {
		return f.In != place || f.Syntax == request.File || f.Middle && isElement(f)
	})
}

var firstWord = regexp.MustCompile(`^\w+`)

// nextValues changes the first word of each field, so that the value keeps its form: ann@example.com to ano@example.com.
func nextValues(r request.Request) (all []Replacement) {
	for _, field := range namedFields(r) {
		next := firstWord.ReplaceAllStringFunc(field.Value, func(word string) string { return shifted(word, 1) })
		if next != field.Value && len(all) < mostVaried {
			all = append(all, Replacement{field, next})
		}
	}
	return all
}

// shifted adds to a number, or to the last character of a word. A hexadecimal word stays hexadecimal.
func shifted(word string, by int) string {
	n, err := strconv.Atoi(word)
	if err == nil {
		return strconv.Itoa(n + by)
	}
	if word == "" || word == "true" || word == "false" {
		return word
	}
	last := len(word) - 1
	for _, run := range []string{"0123456789", "abcdef", "ABCDEF", "ghijklmnopqrstuvwxyz", "GHIJKLMNOPQRSTUVWXYZ"} {
		at := strings.IndexByte(run, word[last])
		if at < 0 {
			continue
		}
		if at+by < 0 || at+by >= len(run) {
			by = -by
		}
		return word[:last] + string(run[at+by])
	}
	return word
}

// findVariation looks for a value with which the second request is executed after the first, and moves the same counter.
func (s *session) findVariation(ctx context.Context) (pair Trial, found bool) {
	r := s.newRoomSearch(ctx, Trial{})
	counters := slices.DeleteFunc(s.limitsIn(r.plain.Rows), func(l limit) bool { return !isCounter(l) })
	if !r.plain.succeeded() || len(counters) == 0 {
		return pair, false
	}
	r.widen(ctx, counters)
	once := readAll(counters, s.run(ctx, r.trial().sending(0)).Rows)
	withRoom := r.trial().sending(0, 1)
	unvaried := s.run(ctx, withRoom)
	if !unvaried.succeeded() || movedFurther(once, unvaried) != "" {
		return pair, false
	}
	for _, next := range nextValues(s.service.Requests[1]) {
		pair.Vary = Variation{Replacement: next}
		withRoom.Vary = pair.Vary
		varied := s.run(ctx, withRoom)
		if varied.succeeded() && movedFurther(once, varied) != "" && s.isHarmlessInTurn(ctx, pair) {
			s.assumeVariation(pair.Vary)
			return pair, true
		}
	}
	return Trial{}, false
}

// isHarmlessInTurn reports whether the second request succeeds alone, and breaks no rule in any serial order. Only then
// does a finding come from the race, and not from the made-up value.
func (s *session) isHarmlessInTurn(ctx context.Context, pair Trial) bool {
	pair.CheckRules = true
	for _, order := range [][]int{{1}, {0, 1}, {1, 0}} {
		r := s.run(ctx, pair.sending(order...))
		if !r.succeeded() || r.Harmful {
			return false
		}
	}
	return true
}

func (s *session) assumeVariation(v Variation) {
	s.runner.Assume("a request with another " + v.Name() + ", which the service executes, can also come in use")
}
