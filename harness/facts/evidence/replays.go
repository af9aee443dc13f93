package evidence

import (
	"bytes"
	"encoding/binary"
	"hash/maphash"

	"github.com/idemstorm/idemstorm/harness/base/pile"
)

// Replays are packed replay audit rows. A long run leaves millions, one for nearly every repeated request. Those of a key differ only in id, operation
// and time, so the rest is stored once. A nil pointer means that the rows were not queried. The zero value is empty and ready to use.
type Replays struct {
	common  pile.Of[Audit]    // what rows have in common: all fields but ID, Operation and At
	places  map[uint64]uint32 // index in common, by a hash; after a collision the same value is stored twice
	placeOf pile.Of[uint32]   // of each row, its index in common
	blocks  [][]byte          // the rest of each row, as its difference from the one before it in the block
	last    ownFields         // of the row that was added last
	strings *stringStore
}

// ownFields are what a row does not have in common with others.
type ownFields struct {
	operation int64
	id, at    []byte
}

// replayBlockRows is how many rows must be unpacked at most to get one.
const replayBlockRows = 64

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
	if r == nil {
		return 0
	}
	return r.placeOf.Len()
}

// At is row i, from 0, in the order of the file.
func (r *Replays) At(i int) Audit {
	_, common := r.Common(i)
	a, own := *common, r.own(i)
	a.ID, a.At, a.Operation = string(own.id), string(own.at), own.operation
	return a
}

// Operation is that of row i.
func (r *Replays) Operation(i int) int64 { return r.own(i).operation }

func (r *Replays) own(i int) (row ownFields) {
	block := r.blocks[i/replayBlockRows]
	for range i%replayBlockRows + 1 {
		difference, size := binary.Varint(block)
		row.operation += difference
		row.id, block = nextText(row.id, block[size:])
		row.at, block = nextText(row.at, block)
	}
	return row
}

// appendText appends how much of the text before it a text begins with, and its rest.
func appendText(block, before, text []byte) []byte {
	same := 0
	for same < min(len(before), len(text)) && before[same] == text[same] {
		same++
	}
	block = binary.AppendUvarint(block, uint64(same))
	block = binary.AppendUvarint(block, uint64(len(text)-same))
	return append(block, text[same:]...)
}

// nextText reads what appendText wrote, and overwrites the text before it.
func nextText(before, block []byte) (text, rest []byte) {
	same, size := binary.Uvarint(block)
	block = block[size:]
	more, size := binary.Uvarint(block)
	block = block[size:]
	return append(before[:same], block[:more]...), block[more:]
}

// Common is what row i has in common with others, without ID, Operation and At. place is its index, from 0 to Shared()-1.
func (r *Replays) Common(i int) (place int, common *Audit) {
	place = int(*r.placeOf.At(i))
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
	if r.Len() == 0 {
		r.places, r.strings = map[uint64]uint32{}, newStringStore()
	}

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

	// Add the row itself.
	if r.Len()%replayBlockRows == 0 {
		r.blocks = append(r.blocks, nil)
		r.last = ownFields{}
	}
	r.placeOf.Add(place)
	block := &r.blocks[len(r.blocks)-1]
	*block = binary.AppendVarint(*block, a.operation-r.last.operation)
	*block = appendText(*block, r.last.id, a.id)
	*block = appendText(*block, r.last.at, a.at)
	r.last = ownFields{a.operation, append(r.last.id[:0], a.id...), append(r.last.at[:0], a.at...)}
	if r.Len()%replayBlockRows == 0 {
		*block = bytes.Clone(*block) // without its spare room
	}
}

var replaySeed = maphash.MakeSeed()

// matches says whether the row equals c in everything but id, operation and time.
func (a *rawAudit) matches(c *Audit) bool {
	return a.user == c.User && a.code == c.Code && string(a.key) == c.Key && string(a.endpoint) == c.Endpoint && string(a.hash) == c.Hash &&
		string(a.execution) == c.Execution && string(a.action) == c.Action
}

// done frees the memory that only add needs.
func (r *Replays) done() { r.places, r.strings = nil, nil }
