package record

import (
	"bytes"
	"cmp"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strings"

	"github.com/idemstorm/idemstorm/harness/facts/request"
	"github.com/idemstorm/idemstorm/harness/judge/serial"
)

// Under load the stores cannot go back. This file finds the requests that have made what another one needs, such as the
// order that it cancels. They are guesses, of which an experiment takes one.

// Prepared is a request with the steps that come before it. Each id that a step gives has a stand-in.
type Prepared struct {
	Request
	Steps Session
}

const (
	mostMakers = 12
	mostReads  = 4
	mostAlike  = 4 // routes that have given the same id
)

// keysOfValues lists those in the path and the body of a request, by Value.key.
func keysOfValues(req Request) map[string]bool {
	keys := map[string]bool{}
	req.Header = http.Header{"Content-Type": req.Header["Content-Type"]}
	walkerFor(req, func(v Value) string {
		keys[v.key()] = true
		return v.Text
	}).request(req)
	return keys
}

// noteIDs takes the values that a write has got and not sent. The latest answer counts, since tests may empty their tables.
func (s *sessions) noteIDs(e *exchange, a answer) {
	if !e.writes() || len(s.ids) >= mostHeard {
		return
	}
	members, sent := serial.Values(a.body, nil), keysOfValues(e.Request)
	places := slices.SortedFunc(maps.Keys(members), func(a, b string) int { // of equal numbers, that which names something
		return cmp.Or(ones(namesSomething.MatchString(b))-ones(namesSomething.MatchString(a)), len(a)-len(b), cmp.Compare(a, b))
	})
	for _, v := range valuesOf(e.Request, a) {
		at := slices.IndexFunc(places, func(place string) bool { return place != "" && members[place] == v.Text })
		_, isKnown := s.ids[v.key()]
		if at < 0 || sent[v.key()] || ofSession.MatchString(places[at]) {
			continue
		}
		o := origin{e, places[at], v.Text}
		if !isKnown || v.Kind == nounOf(walkerFor(e.Request, nil).resource) {
			s.ids[v.key()] = o
		}
		if s.told == nil {
			s.told = map[string][]origin{}
		}
		if alike := s.told[v.Text]; len(alike) < mostAlike && !slices.ContainsFunc(alike, func(a origin) bool { return a.route == e.route }) {
			s.told[v.Text] = append(alike, o)
		}
	}
}

func ones(is bool) int {
	if is {
		return 1
	}
	return 0
}

func (s *sessions) neededBy(req Request) map[string]origin {
	needs := map[string]origin{}
	if len(req.Body) > largestStep {
		return needs
	}
	for key := range keysOfValues(req) {
		if o, known := s.ids[key]; known {
			needs[key] = o
		}
	}
	return needs
}

// prepare lists the ways for a request: with all its makers and theirs, with its own, with each of those, and with none.
func (s *sessions) prepare(last *exchange) (ways []Prepared) {
	own := slices.Sorted(maps.Keys(last.needs))
	choices := [][]string{own}
	if len(own) > 1 {
		choices = slices.AppendSeq(choices, slices.Chunk(own, 1))
	}
	add := func(of *exchange, keys []string) {
		for _, deep := range []bool{true, false} {
			way := s.withMakers(of, keys, deep)
			isSame := func(p Prepared) bool {
				sameRoute := func(a, b SessionStep) bool { return a.Route == b.Route }
				return slices.EqualFunc(p.Steps, way.Steps, sameRoute) && p.Path == way.Path && bytes.Equal(p.Body, way.Body)
			}
			if len(way.Steps) <= mostMakers && !slices.ContainsFunc(ways, isSame) {
				ways = append(ways, way)
			}
		}
	}
	for _, keys := range choices {
		if len(keys) > 0 {
			add(last, keys)
		}
	}
	for _, key := range s.unmatched(last) {
		_, text, _ := strings.Cut(key, "/")
		for _, o := range s.told[text] {
			if other := *last; o.number < last.number && o.route != last.route {
				other.needs = maps.Collect(maps.All(last.needs))
				other.needs[key] = o
				add(&other, append(slices.Clone(own), key))
			}
		}
	}
	add(last, nil)
	return ways
}

// unmatched lists the ids in the path of a request whose kind no answer has given, as in /cancellations/7 for order 7.
func (s *sessions) unmatched(e *exchange) []string {
	keys := keysOfValues(Request{Method: e.Method, Path: e.Path})
	maps.DeleteFunc(keys, func(key string, _ bool) bool { _, isMatched := e.needs[key]; return isMatched })
	return slices.Sorted(maps.Keys(keys))
}

// withMakers repeats the requests that gave some ids, and the other writes that have used those since, such as the
// payment before a refund.
func (s *sessions) withMakers(last *exchange, keys []string, deep bool) Prepared {
	standIns, steps := map[origin]string{}, map[*exchange]bool{}
	var follow func(o origin)
	follow = func(o origin) {
		if standIns[o] != "" || len(steps) > mostMakers {
			return
		}
		standIns[o] = fmt.Sprint(7_319_000_100 + len(standIns)) // a number fits wherever a text does
		for _, e := range s.all {
			uses := slices.Contains(slices.Collect(maps.Values(e.needs)), o)
			if e != o.exchange && (!uses || !e.writes() || e.number >= last.number || e.route == last.route) {
				continue
			}
			steps[e] = true
			for _, key := range slices.Sorted(maps.Keys(e.needs)) {
				if deep {
					follow(e.needs[key])
				}
			}
		}
	}
	for _, key := range keys {
		follow(last.needs[key])
	}
	withStandIns := func(e *exchange) Request {
		r := walkerFor(e.Request, func(v Value) string { return cmp.Or(standIns[e.needs[v.key()]], v.Text) }).request(e.Request)
		r.Header = e.Header
		return r
	}
	way := Prepared{Request: withStandIns(last)}
	for _, e := range slices.SortedFunc(maps.Keys(steps), func(a, b *exchange) int { return a.number - b.number }) {
		step := SessionStep{Request: withStandIns(e), Route: e.route, Values: map[string]string{}, Makes: true}
		for o, standIn := range standIns {
			if o.exchange == e {
				step.Values[o.place] = standIn
			}
		}
		isRetry := func(earlier SessionStep) bool {
			return earlier.Path == step.Path && bytes.Equal(earlier.Body, step.Body)
		}
		if len(step.Values) > 0 || !slices.ContainsFunc(way.Steps, isRetry) {
			way.Steps = append(way.Steps, step)
		}
	}
	return way
}

// WithNewText lists a request with a mark in each text of its body in turn. mark returns "" for a text that is to stay.
func (r Request) WithNewText(mark func(old string) string) (list []Request) {
	const most = 8
	for _, f := range r.fields(request.Body) {
		if f.Syntax != request.JSONLiteral && f.Syntax != request.File && !f.Middle && len(list) < most && mark(f.Value) != "" {
			list = append(list, r.with(f, mark(f.Value)))
		}
	}
	return list
}

// reads takes the last request of some routes that have changed nothing.
func (s *sessions) reads(changesStores func(route string) bool) (reads []*Kept) {
	for _, e := range slices.Backward(s.all) {
		isListed := slices.ContainsFunc(reads, func(k *Kept) bool { return k.Route == e.route })
		if e.asksForPage() && !isListed && !changesStores(e.route) && len(reads) < mostReads {
			reads = append(reads, &Kept{Request: e.Request, Name: e.route, Route: e.route, heard: e})
		}
	}
	return reads
}
