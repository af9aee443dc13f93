package nats

import (
	"encoding/json"
	"strconv"
	"strings"

	"github.com/idemstorm/idemstorm/harness/judge/effect"
	"github.com/idemstorm/idemstorm/harness/store/broker"
)

// buckets follows the key-value buckets. A bucket is a stream, but its messages are rows: a later one replaces an
// earlier one. The zero value is ready.
type buckets struct {
	last    map[string]*message // by subject
	writes  int
	changes []effect.Change
}

// parseKey reads the subject $KV.bucket.key.
func parseKey(subject string) (bucket, key string, ok bool) {
	rest, isKey := strings.CutPrefix(subject, "$KV.")
	bucket, key, ok = strings.Cut(rest, ".")
	return bucket, key, ok && isKey
}

// rowOf is nil for a message that removes a key.
func rowOf(key string, m message) (row json.RawMessage) {
	if m.fields()["KV-Operation"] == "" { // otherwise it is DEL or PURGE
		row, _ = json.Marshal(map[string]any{"key": key, "value": broker.Payload(m.body)}) // a text, or valid JSON
	}
	return row
}

// write takes a message that the stream of a bucket has stored.
func (b *buckets) write(bucket, key string, m message) {
	if b.last == nil {
		b.last = map[string]*message{}
	}
	var old json.RawMessage
	if last := b.last[m.subject]; last != nil {
		old = rowOf(key, *last)
	}
	if row := rowOf(key, m); old != nil || row != nil {
		b.writes++
		b.changes = append(b.changes, effect.Change{
			Store: name, Tx: "key " + strconv.Itoa(b.writes), Table: "bucket " + bucket, Row: key, Old: old, New: row,
		})
	}
	b.last[m.subject] = &m
}

func (b *buckets) take() []effect.Change {
	changes := b.changes
	b.changes = nil
	return changes
}
