package record

import (
	"bytes"
	"maps"
	"net/http"
	"slices"

	"github.com/idemstorm/idemstorm/harness/facts/delta"
	"github.com/idemstorm/idemstorm/harness/facts/request"
)

// This file finds a second request of a route, for a kept one that cannot be sent as a new operation.

// noteOther keeps a success as a possible rival of the kept request of its operation.
func (a *asked) noteOther(req Request) {
	if k := a.last; k != nil {
		k.others = k.withRival(k.others, req)
	}
}

// noteLoser does so for a refused request, which may only have come too late.
func (a *asked) noteLoser(req Request) {
	if k := a.last; k != nil {
		k.losers = k.withRival(k.losers, req)
	}
}

func (k *Kept) withRival(list []Request, req Request) []Request {
	if len(list) == mostOthers || len(req.Body) > largestBody || req.asksSame(k.Request) || slices.ContainsFunc(list, req.asksSame) {
		return list
	}
	return append(list, req)
}

func (r Request) asksSame(other Request) bool {
	return r.Path == other.Path && bytes.Equal(r.Body, other.Body)
}

func (r Request) isSame(other Request) bool {
	return r.asksSame(other) && maps.EqualFunc(r.credentials(), other.credentials(), slices.Equal)
}

func (r Request) sentWith(credentials http.Header) Request {
	r.Header = r.Header.Clone()
	maps.Copy(r.Header, credentials)
	return r
}

// Others lists the requests of its route that may compete with a kept one. Most tests make their own rows. So if it moves
// a number, such as a stock, the others are led to that row, and other users send it too.
func (k *Kept) Others() (ways []Request) {
	names := k.namesOfMovedRows()
	if len(names) == 0 || k.Signer.Active() { // its provider may never send an event that we have put together
		return k.others
	}
	add := func(more ...Request) {
		for _, way := range more {
			if !way.isSame(k.Request) && !slices.ContainsFunc(ways, way.isSame) {
				ways = append(ways, way)
			}
		}
	}
	for _, other := range slices.Concat(k.others, k.losers) {
		add(k.lead(other, names)...)
	}
	add(k.others...)
	if len(k.credentials()) > 0 {
		for _, credentials := range k.Senders {
			add(k.sentWith(credentials))
		}
	}
	return ways
}

// namesOfMovedRows has their ids, and their texts, such as a code or a slug.
func (k *Kept) namesOfMovedRows() (names []string) {
	for _, m := range movesOf(k.Changes) {
		names = append(names, idOf(m.change))
		for _, value := range delta.Read(m.change.Old).Members {
			if value.Text() != "" {
				names = append(names, value.Text())
			}
		}
	}
	return names
}

// lead gives another request the parts of the kept one that hold such names: all of them, and then each by itself, since
// a user may have the same id as the row.
func (k *Kept) lead(other Request, names []string) []Request {
	all, each := other, []Request(nil)
	for _, f := range k.fields(request.Path, request.Body) {
		if slices.Contains(names, f.Value) {
			all = all.with(f, f.Value)
			each = append(each, other.with(f, f.Value))
		}
	}
	return append([]Request{all}, each...)
}
