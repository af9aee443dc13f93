package record

import (
	"maps"
	"net/http"
	"slices"
)

// This file puts a recording together when its source has ended.

// result adds the routes without a request.
func (r *recorder) result() Recording {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.persisted.noteRefusals()
	for _, name := range slices.Sorted(maps.Keys(r.routes)) {
		of := r.routes[name]
		if len(of.kept) == 0 && of.quiet != nil && !of.isGET && r.hasRoom(of, of.quiet) {
			of.kept, r.Quiet = []*Kept{of.quiet}, append(r.Quiet, of.quiet)
			of.quiet.Name = withLabel(name, of.quiet.did.procedure)
			if len(of.asked) > 1 { // as accountFor names the others
				of.quiet.Name = withLabel(name, of.quiet.did.String())
			}
		} else if len(of.kept) > 0 {
			nameOperations(of.kept)
		}
		if len(of.kept) > 0 && !of.isGET {
			r.accountFor(of)
		}
	}
	out := r.Recording
	out.Notes = r.upkeep.notes()
	out.Reads = r.sessions.reads(r.changesStores)
	for _, k := range slices.Concat(out.Kept, out.Quiet, out.Reads) {
		k.Prepared = r.sessions.prepare(k.heard)
		k.Senders = r.sendersNear(k)
		k.Session = r.sessions.of(k.heard, r.changesStores)
	}
	for _, name := range r.names.Documented {
		if of := r.routes[name]; of == nil {
			out.Missed = append(out.Missed, Missed{Name: name, Why: neverCalled})
		} else if len(of.shapes) == 0 {
			of.Reads = false // it exists
		}
	}
	var strays []*route
	for _, name := range slices.Sorted(maps.Keys(r.routes)) {
		of := r.routes[name]
		if len(of.kept) > 0 || of.isGET || r.belongsElsewhere(of) {
			continue
		}
		switch {
		case r.meantBy(of) == "":
			out.Missed = append(out.Missed, of.Missed)
		case !of.Reads:
			strays = append(strays, of)
		}
	}
	out.Notes = append(out.Notes, r.explainStrays(strays)...)
	return out
}

func (r *recorder) changesStores(route string) bool {
	return slices.ContainsFunc(r.Kept, func(k *Kept) bool { return k.Route == route })
}

// sendersNear lists the users that may exist in the state of a request. A test may use one only after that request.
func (r *recorder) sendersNear(k *Kept) (near []http.Header) {
	const mostSenders, farthest = 8, 200
	add := func(h http.Header) {
		same := func(known http.Header) bool { return maps.EqualFunc(known, h, slices.Equal) }
		if len(h) > 0 && len(near) < mostSenders && !slices.ContainsFunc(near, same) {
			near = append(near, h)
		}
	}
	add(k.credentials())
	for distance := range farthest {
		for _, at := range []int{k.at - distance, k.at + distance} {
			if at >= 0 && at < len(r.senders) {
				add(r.senders[at])
			}
		}
	}
	return near
}
