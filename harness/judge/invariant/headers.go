package invariant

import (
	"fmt"
	"hash/maphash"
	"slices"
	"strings"

	"github.com/idemstorm/idemstorm/harness/facts/contract"
)

// headerTable holds the different header lines of successful answers. Answers of one key have the same ones, so that there are few.
type headerTable struct {
	names []string // of headers
	facts []headerFacts
	sets  [][]headerValue // the first is empty
	known map[uint64]uint32
	first map[headerValue]bool // the values of unknown headers in first answers; only where names are not used
}

// headerValue is a header of an answer: the place of its name, and a hash of its value.
type headerValue struct {
	name  uint32
	value uint32
}

// headerFacts say what the replays of all keys show of a header.
type headerFacts struct {
	role     contract.HeaderRole
	repeated bool // two replays of a key have the same value
	own      bool // two replays of a key have different values: each response has a value of its own
}

// unknownHeaders is the place of answers whose headers are not kept.
const unknownHeaders = ^uint32(0)

// spareSets is how many sets are kept beyond one for each key. There are more only if a header has another value in each response.
const spareSets = 1 << 16

// add returns the place of some header lines.
func (h *headerTable) add(lines []string, keys int) uint32 {
	if len(lines) == 0 {
		return 0
	}
	sum := uint64(0)
	for _, line := range lines {
		sum = mergeHash(sum, maphash.String(seed, line))
	}
	if place, known := h.known[sum]; known {
		return place
	}
	if h.known == nil {
		h.known, h.sets = map[uint64]uint32{}, make([][]headerValue, 1)
	}
	if len(h.sets) > keys+spareSets {
		return unknownHeaders
	}
	set := make([]headerValue, 0, len(lines))
	for _, line := range lines {
		name, value, _ := strings.Cut(line, ": ")
		if name == "Content-Type" { // parameters such as charset=utf-8 may be left out
			value, _, _ = strings.Cut(strings.ToLower(value), ";")
		}
		at := slices.Index(h.names, name)
		if at < 0 {
			at = len(h.names)
			h.names, h.facts = append(h.names, strings.Clone(name)), append(h.facts, headerFacts{})
		}
		set = append(set, headerValue{uint32(at), uint32(maphash.String(seed, strings.TrimSpace(value)))})
	}
	place := uint32(len(h.sets))
	h.sets = append(h.sets, set)
	h.known[sum] = place
	return place
}

// compareReplays finds the headers that have a value of their own in each response.
func (ix *index) compareReplays() {
	h := &ix.headers
	if len(h.sets) < 2 {
		return
	}
	h.first = map[headerValue]bool{}
	for i, name := range h.names {
		h.facts[i].role = ix.contract.RoleOf(name)
	}
	for _, s := range ix.scopes {
		var first, last *attempt // successful answer, and replay
		for i := range s.attempts() {
			a := &s.attempts()[i]
			switch {
			case !a.acked() || a.headers == unknownHeaders:
			case !a.marked && first == nil:
				first = a
				for _, v := range h.sets[a.headers] {
					if ix.isUndeclared(v) {
						h.first[v] = true
					}
				}
			case !a.marked && (ix.contract.Marker.Stated() || a.sent < first.done || a.op.request != first.op.request):
			case last == nil || a.op.request != last.op.request:
				last = a
			default:
				for _, v := range h.sets[a.headers] {
					for _, other := range h.sets[last.headers] {
						if v.name == other.name {
							h.facts[v.name].repeated = h.facts[v.name].repeated || v.value == other.value
							h.facts[v.name].own = h.facts[v.name].own || v.value != other.value
						}
					}
				}
				last = a
			}
		}
	}
}

// stableHeaders never have a value of their own in each response.
var stableHeaders = []string{"Location", "Content-Type"}

// isUndeclared says whether only the answers can tell if replays must repeat a header.
func (ix *index) isUndeclared(v headerValue) bool {
	return ix.contract.Meanings.Undeclared == contract.ByControls && ix.headers.facts[v.name].role == contract.HeaderUnknown
}

// wrongHeader says which header of the original a replay lacks or has with another value; "" if there is none.
// An undeclared header may be part of the result, or mark replays, so a difference in it is only a doubt.
func (ix *index) wrongHeader(original, replay *attempt, res *checked) string {
	h := &ix.headers
	if original == nil || original.headers == replay.headers || original.headers == unknownHeaders || replay.headers == unknownHeaders {
		return ""
	}
	for _, v := range h.sets[original.headers] {
		name, facts := h.names[v.name], h.facts[v.name]
		stable := slices.Contains(stableHeaders, name) ||
			slices.ContainsFunc(ix.contract.Meanings.ReplayedHeaders, func(n string) bool { return strings.EqualFold(n, name) })
		if facts.own && !stable || facts.role == contract.HeaderVaries {
			continue
		}
		wrong := "without the header " + name
		if at := slices.IndexFunc(h.sets[replay.headers], func(other headerValue) bool { return other.name == v.name }); at >= 0 {
			// A value that first answers have too follows the time or the process.
			if got := h.sets[replay.headers][at]; got == v || !facts.repeated && !stable || h.first[got] {
				continue
			}
			wrong = "with another value of the header " + name
		}
		if !ix.isUndeclared(v) {
			return wrong
		}
		res.doubt = fmt.Sprintf("a replay came %s. If it may, write answers: {varying_headers: [%s]}; "+
			"otherwise write replayed_headers in place of varying_headers", wrong, name)
	}
	return ""
}
