package evidence

import (
	"bytes"
	"hash/maphash"

	"github.com/idemstorm/idemstorm/harness/internal/base/pile"
)

// Replays are packed replay audit rows. A long run leaves millions, one for nearly every repeated request. Those of a key differ only in id, operation
// and time, so the rest is stored once. A nil pointer means that the rows were not queried. The zero value is empty and ready to use.
type Replays struct {
	common  pile.Of[Audit]    // what rows have in common: all fields but ID, Operation and At
	places  map[uint64]uint32 // index in common, by a hash; after a collision the same value is stored twice
	blocks  []replayChunk
	strings *stringStore
}

// replayChunk holds some of the rows, with their ids and times as text. The common beginning of the times is stored once.
type replayChunk struct {
	rows   []replayRow
	text   []byte
	begins string // the common beginning of times
}

type replayRow struct {
	operation int64
	common    uint32 // index in Replays.common
	from, mid uint32 // in the block's text, the id begins at from and the time at mid; the time ends where the next row begins
	cut       bool   // the time lacks the common beginning
}

const (
	replayBlockRows = 4096
	beginsAlike     = len("2006-01-02T15:04:")
)

// rawAudit is an audit row whose text may change after the call that it is passed to.
type rawAudit struct {
	id, execution, endpoint, key, action, hash, at []byte
	user, operation                                int64
	code                                           int
}

// PackReplays packs rows; nil stays nil.
func PackReplays(rows []Audit) *Replays {
	if rows == nil {
		return nil
	}
	r := new(Replays)
	for i := range rows {
		raw := rows[i].raw()
		r.add(&raw)
	}
	r.done()
	return r
}

func (a *Audit) raw() rawAudit {
	return rawAudit{
		id: []byte(a.ID), execution: []byte(a.Execution), endpoint: []byte(a.Endpoint), key: []byte(a.Key), action: []byte(a.Action),
		hash: []byte(a.Hash), at: []byte(a.At), user: a.User, operation: a.Operation, code: a.Code,
	}
}

// Len is the number of rows.
func (r *Replays) Len() int {
	if r == nil || len(r.blocks) == 0 {
		return 0
	}
	last := len(r.blocks) - 1
	return last*replayBlockRows + len(r.blocks[last].rows)
}

// At is row i, from 0, in the order of the file.
func (r *Replays) At(i int) Audit {
	block := &r.blocks[i/replayBlockRows]
	rows := block.rows[i%replayBlockRows:]
	row, end := &rows[0], uint32(len(block.text))
	if len(rows) > 1 {
		end = rows[1].from
	}
	a := *r.common.At(int(row.common))
	a.ID, a.At, a.Operation = string(block.text[row.from:row.mid]), string(block.text[row.mid:end]), row.operation
	if row.cut {
		a.At = block.begins + a.At
	}
	return a
}

// Operation is that of row i.
func (r *Replays) Operation(i int) int64 {
	return r.blocks[i/replayBlockRows].rows[i%replayBlockRows].operation
}

// Common is what row i has in common with others, without ID, Operation and At. place is its index, from 0 to Shared()-1.
func (r *Replays) Common(i int) (place int, common *Audit) {
	place = int(r.blocks[i/replayBlockRows].rows[i%replayBlockRows].common)
	return place, r.common.At(place)
}

// Shared is how many different results Common has.
func (r *Replays) Shared() int {
	if r == nil {
		return 0
	}
	return r.common.Len()
}

// add packs a copy of the row.
func (r *Replays) add(a *rawAudit) {
	// Begin a new block if there is none or the last one is full.
	if n := len(r.blocks); n == 0 {
		r.places, r.strings = map[uint64]uint32{}, newStringStore()
		r.blocks = append(r.blocks, replayChunk{})
	} else if last := &r.blocks[n-1]; len(last.rows) == replayBlockRows {
		r.blocks = append(r.blocks, replayChunk{rows: make([]replayRow, 0, replayBlockRows), text: make([]byte, 0, len(last.text)+len(last.text)/32)})
	}
	block := &r.blocks[len(r.blocks)-1]

	// Find what the row has in common with earlier ones, or add it.
	hash := maphash.Bytes(replaySeed, a.key) ^ uint64(a.user)<<32 ^ uint64(a.code)
	place, known := r.places[hash]
	if !known || !a.matches(r.common.At(int(place))) {
		place = uint32(r.common.Len())
		r.places[hash] = place
		s := r.strings
		*r.common.Next() = Audit{
			Execution: s.add(a.execution), User: a.user, Endpoint: s.shared(a.endpoint), Key: s.add(a.key), Action: s.shared(a.action), Hash: s.add(a.hash), Code: a.code,
		}
	}

	// Add the row itself. The first time of a block says how the block's times begin.
	if len(block.rows) == 0 {
		block.begins = string(a.at[:min(beginsAlike, len(a.at))])
	}
	at, cut := bytes.CutPrefix(a.at, []byte(block.begins))
	from := uint32(len(block.text))
	block.text = append(append(block.text, a.id...), at...)
	block.rows = append(block.rows, replayRow{operation: a.operation, common: place, from: from, mid: from + uint32(len(a.id)), cut: cut})
}

var replaySeed = maphash.MakeSeed()

// matches says whether the row equals c in everything but id, operation and time.
func (a *rawAudit) matches(c *Audit) bool {
	return a.user == c.User && a.code == c.Code && string(a.key) == c.Key && string(a.endpoint) == c.Endpoint && string(a.hash) == c.Hash &&
		string(a.execution) == c.Execution && string(a.action) == c.Action
}

// done frees the memory that only add needs.
func (r *Replays) done() { r.places, r.strings = nil, nil }
