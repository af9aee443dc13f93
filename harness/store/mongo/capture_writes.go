package mongostore

import (
	"context"
	"errors"
	"slices"

	"go.mongodb.org/mongo-driver/v2/bson"
	"go.mongodb.org/mongo-driver/v2/mongo"
)

// mongoWrites says what must be read again. Its maps are by namespace.
type mongoWrites struct {
	unknown     bool // everything
	collections map[string]bool
	ids         map[string][]bson.RawValue
}

// mongoPosition is how far the writes of a server are known.
type mongoPosition struct {
	oplog    bson.Timestamp    // of a replica set
	counters map[string]string // of a standalone server
}

// writes asks a replica set for documents, and a standalone server for collections.
func (s *mongoServer) writes(ctx context.Context) (w mongoWrites, next mongoPosition, err error) {
	if !s.begun {
		hello, err := s.client.Database("admin").RunCommand(ctx, bson.M{"isMaster": 1}).Raw()
		if err != nil {
			return w, next, err
		}
		s.replicated = !hello.Lookup("setName").IsZero()
	}
	if s.replicated {
		w, next.oplog, err = s.readOplog(ctx)
	} else {
		w, next.counters, err = s.readCounters(ctx)
	}
	if _, refused := errors.AsType[mongo.ServerError](err); refused { // the user may not ask, or the server cannot tell
		return mongoWrites{unknown: true}, mongoPosition{}, nil
	}
	return w, next, err
}

// readCounters compares the number and duration of the writes of each collection. That does not do for a replica set,
// which counts the writes of a transaction before they are committed.
func (s *mongoServer) readCounters(ctx context.Context) (w mongoWrites, counters map[string]string, err error) {
	top, err := s.client.Database("admin").RunCommand(ctx, bson.M{"top": 1}).Raw()
	if err != nil {
		return w, nil, err
	}
	w.collections, counters = map[string]bool{}, map[string]string{}
	totals, _ := top.Lookup("totals").DocumentOK()
	elements, _ := totals.Elements() // a collection without counters is read again
	for _, e := range elements {
		if usage, ok := e.Value().DocumentOK(); ok {
			for _, kind := range []string{"writeLock", "insert", "update", "remove"} {
				counters[e.Key()] += string(usage.Lookup(kind).Value)
			}
		}
	}
	for namespace := range s.collections {
		w.collections[namespace] = counters[namespace] == "" || counters[namespace] != s.position.counters[namespace]
	}
	return w, counters, nil
}

// readOplog reads from the last known entry on. If that is gone, others may be gone too.
func (s *mongoServer) readOplog(ctx context.Context) (w mongoWrites, last bson.Timestamp, err error) {
	from := s.position.oplog
	if from.IsZero() {
		hello, err := s.client.Database("admin").RunCommand(ctx, bson.M{"isMaster": 1}).Raw()
		if err != nil {
			return w, last, err
		}
		// No write before this entry is still on its way.
		from.T, from.I, _ = hello.Lookup("lastWrite", "majorityOpTime", "ts").TimestampOK()
	}
	w.ids = map[string][]bson.RawValue{}
	continues := false
	oplog := s.client.Database("local").Collection("oplog.rs")
	err = eachDocument(ctx, oplog, bson.M{"ts": bson.M{"$gte": from}}, func(entry bson.Raw) error {
		if last.T, last.I, _ = entry.Lookup("ts").TimestampOK(); last == s.position.oplog {
			continues = true
		} else if continues {
			w.add(entry)
		}
		return nil
	})
	w.unknown = w.unknown || !continues
	return w, last, err
}

// add notes an entry of the oplog.
func (w *mongoWrites) add(entry bson.Raw) {
	kind, _ := entry.Lookup("op").StringValueOK()
	namespace, _ := entry.Lookup("ns").StringValueOK()
	id := entry.Lookup("o", "_id")
	if kind == "u" {
		id = entry.Lookup("o2", "_id")
	}
	switch inner, isTransaction := entry.Lookup("o", "applyOps").ArrayOK(); {
	case kind == "n": // writes nothing
	case kind == "c" && isTransaction:
		entries, _ := inner.Values() // the server has written it
		for _, e := range entries {
			document, _ := e.DocumentOK()
			w.add(document)
		}
	case kind == "c" || id.IsZero():
		w.unknown = true
	default:
		id.Value = slices.Clone(id.Value)
		w.ids[namespace] = append(w.ids[namespace], id)
	}
}
