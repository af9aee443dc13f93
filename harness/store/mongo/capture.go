package mongostore

import (
	"context"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"go.mongodb.org/mongo-driver/v2/bson"
	"go.mongodb.org/mongo-driver/v2/mongo"
	"go.mongodb.org/mongo-driver/v2/mongo/options"

	"github.com/idemstorm/idemstorm/harness/facts/evidence"
	"github.com/idemstorm/idemstorm/harness/judge/effect"
	"github.com/idemstorm/idemstorm/harness/store/capture"
)

// mongoServer keeps a copy of all documents, and reads those again that were written.
type mongoServer struct {
	client      *mongo.Client
	collections map[string]*collection // by namespace: "database.collection"
	replicated  bool
	position    mongoPosition
	begun       bool
	foreign     bool // see store.Spec
}

type collection struct {
	capture.Table
	source    *mongo.Collection
	uuid      string            // changes when another collection takes its name
	documents map[string][]byte // as JSON, by idKey
}

// Server implements capture.Shared. All databases of a server are captured, as far as the user may read them.
func (s *Store) Server() string {
	o := options.Client().ApplyURI(s.url)
	server := strings.Join(o.Hosts, ",")
	if o.Auth != nil {
		server += " " + o.Auth.Username
	}
	return server
}

// Capture implements capture.Source.
func (s *Store) Capture(capture.Options) (capture.Reader, error) {
	client, err := evidence.OpenMongo(s.url)
	return &mongoServer{client: client, collections: map[string]*collection{}, foreign: s.spec.Foreign}, err
}

func (s *mongoServer) Read(ctx context.Context) (changes []effect.Change, err error) {
	writes, next, err := s.writes(ctx)
	if err != nil {
		return nil, fmt.Errorf("ask MongoDB what was written: %w", err)
	}
	uuids, err := s.findCollections(ctx)
	if err != nil {
		return nil, fmt.Errorf("list the collections of MongoDB: %w", err)
	}
	for _, namespace := range slices.Sorted(maps.Keys(s.collections)) {
		c, uuid := s.collections[namespace], uuids[namespace]
		const batch = 1000
		batches := slices.Collect(slices.Chunk(writes.ids[namespace], batch))
		if replaced := uuid == "" || uuid != c.uuid; replaced || writes.unknown || writes.collections[namespace] {
			batches = [][]bson.RawValue{nil}
		}
		for _, ids := range batches {
			before, after, err := c.refresh(ctx, ids)
			if err != nil {
				return changes, fmt.Errorf("read the documents of %s: %w", namespace, err)
			}
			if s.begun {
				changes = c.AppendDifference(changes, before, after)
			}
		}
		c.uuid = uuid
		if _, exists := uuids[namespace]; !exists && len(c.documents) == 0 {
			delete(s.collections, namespace)
		}
	}
	s.position, s.begun = next, true
	return changes, nil
}

// findCollections adds new collections, and returns the UUIDs of all. That of a time series is "", because its writes
// are counted under another name.
func (s *mongoServer) findCollections(ctx context.Context) (map[string]string, error) {
	databases, err := s.client.ListDatabaseNames(ctx, bson.M{"name": bson.M{"$nin": bson.A{"admin", "config", "local"}}})
	if err != nil {
		return nil, err
	}
	uuids := map[string]string{}
	for _, database := range databases {
		db := s.client.Database(database)
		found, err := db.ListCollectionSpecifications(ctx, bson.D{})
		if err != nil {
			return nil, err
		}
		for _, spec := range found {
			if spec.Type == "view" || strings.HasPrefix(spec.Name, "system.") {
				continue
			}
			namespace := database + "." + spec.Name
			if uuids[namespace] = ""; spec.UUID != nil && spec.Type == "collection" {
				uuids[namespace] = string(spec.UUID.Data)
			}
			if s.collections[namespace] == nil {
				s.add(namespace, db.Collection(spec.Name))
			}
		}
	}
	return uuids, nil
}

func (s *mongoServer) add(namespace string, source *mongo.Collection) {
	t := capture.Table{Store: effect.Mongo, Name: source.Name(), Key: []string{"_id"}}
	for _, other := range s.collections {
		if other.Name == source.Name() {
			t.Name = namespace
		}
	}
	s.collections[namespace] = &collection{Table: t, source: source, documents: map[string][]byte{}}
}

func idKey(id bson.RawValue) string { return string(rune(id.Type)) + string(id.Value) }

// refresh reads the documents with these ids, or all for nil. It returns both states of those that differ.
func (c *collection) refresh(ctx context.Context, ids []bson.RawValue) (before, after capture.RowSet, err error) {
	filter, now := bson.M{}, map[string][]byte{} // nil for a document that is gone
	if ids == nil {
		for id := range c.documents {
			now[id] = nil
		}
	} else {
		filter["_id"] = bson.M{"$in": ids}
		for _, id := range ids {
			now[idKey(id)] = nil
		}
	}
	if err := eachDocument(ctx, c.source, filter, func(document bson.Raw) (err error) {
		now[idKey(document.Lookup("_id"))], err = json.Marshal(plainDocument(document))
		return err
	}); err != nil {
		return nil, nil, err
	}
	before, after = capture.RowSet{}, capture.RowSet{}
	for id, document := range now {
		old := c.documents[id]
		if slices.Equal(old, document) {
			continue
		}
		if old != nil {
			before[string(old)]++
			delete(c.documents, id)
		}
		if document != nil {
			after[string(document)]++
			c.documents[id] = document
		}
	}
	return before, after, nil
}

func eachDocument(ctx context.Context, c *mongo.Collection, filter bson.M, visit func(bson.Raw) error) error {
	cursor, err := c.Find(ctx, filter)
	if err != nil {
		return err
	}
	for err == nil && cursor.Next(ctx) {
		err = visit(cursor.Current)
	}
	return errors.Join(err, cursor.Err(), cursor.Close(ctx))
}

func plainDocument(document bson.Raw) map[string]any {
	elements, _ := document.Elements() // the server has checked it
	out := make(map[string]any, len(elements))
	for _, e := range elements {
		out[capture.Text(e.Key())] = plainValue(e.Value())
	}
	return out
}

func plainValue(v bson.RawValue) any {
	switch v.Type {
	case bson.TypeEmbeddedDocument:
		return plainDocument(v.Document())
	case bson.TypeArray:
		values, _ := v.Array().Values() // the server has checked it
		list := make([]any, len(values))
		for i, value := range values {
			list[i] = plainValue(value)
		}
		return list
	case bson.TypeInt32, bson.TypeInt64:
		return v.AsInt64()
	case bson.TypeDouble:
		return capture.Number(strconv.FormatFloat(v.Double(), 'f', -1, 64))
	case bson.TypeDecimal128:
		return capture.Number(v.Decimal128().String())
	case bson.TypeString:
		return capture.Text(v.StringValue())
	case bson.TypeObjectID:
		return v.ObjectID().Hex()
	case bson.TypeDateTime:
		return v.Time().UTC().Format(time.RFC3339Nano)
	case bson.TypeBoolean:
		return v.Boolean()
	case bson.TypeNull, bson.TypeUndefined:
		return nil
	case bson.TypeBinary:
		_, data := v.Binary()
		return hex.EncodeToString(data)
	}
	return v.String()
}

// remove only frees the copy: nothing is installed in the server.
func (s *mongoServer) Remove(context.Context) error {
	s.collections = nil
	return nil
}

func (s *mongoServer) Close(ctx context.Context) error { return s.client.Disconnect(ctx) }
