package kafka

import (
	"encoding/binary"
	"hash/crc32"
	"iter"
	"maps"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/idemstorm/idemstorm/harness/store"
)

// Positions in a record batch: https://kafka.apache.org/documentation/#recordbatch
const (
	lengthAt     = 8
	lengthEnds   = 12 // the length counts from here
	checksumEnds = 21 // the checksum covers the rest
	lastDeltaAt  = 23
	headerEnds   = 61
)

// idHeader carries the identity of a message, since a record has no field for it. CloudEvents and Debezium's outbox
// put theirs into a header, too.
const idHeader = "id"

// encodeBatch returns a batch whose only record is a message.
func encodeBatch(m store.Message, at time.Time) []byte {
	r := kmsg.Record{Value: m.Body}
	if m.Key != "" {
		r.Key = []byte(m.Key)
	}
	for _, name := range slices.Sorted(maps.Keys(m.Headers)) {
		r.Headers = append(r.Headers, kmsg.Header{Key: name, Value: []byte(m.Headers[name])})
	}
	if _, taken := m.Headers[idHeader]; m.ID != "" && !taken {
		r.Headers = append(r.Headers, kmsg.Header{Key: idHeader, Value: []byte(m.ID)})
	}
	r.Length = int32(len(r.AppendTo(nil)) - 1) // a length of 0 takes one byte
	b := kmsg.RecordBatch{
		Magic: 2, PartitionLeaderEpoch: -1, ProducerID: -1, ProducerEpoch: -1, FirstSequence: -1,
		FirstTimestamp: at.UnixMilli(), MaxTimestamp: at.UnixMilli(), NumRecords: 1, Records: r.AppendTo(nil),
	}
	raw := b.AppendTo(nil)
	b.Length = int32(len(raw) - lengthEnds)
	b.CRC = int32(crc32.Checksum(raw[checksumEnds:], crc32.MakeTable(crc32.Castagnoli)))
	return b.AppendTo(nil)
}

// batch has the records from the offset first up to, and without, end.
type batch struct {
	first, end int64
	raw        []byte
}

// batches divides what the cluster has answered to a fetch.
func batches(raw []byte) iter.Seq[batch] {
	return func(yield func(batch) bool) {
		for len(raw) >= headerEnds {
			size := lengthEnds + int(binary.BigEndian.Uint32(raw[lengthAt:]))
			if size > len(raw) {
				return
			}
			first := int64(binary.BigEndian.Uint64(raw))
			if !yield(batch{first, first + int64(binary.BigEndian.Uint32(raw[lastDeltaAt:])) + 1, raw[:size]}) {
				return
			}
			raw = raw[size:]
		}
	}
}
