package mongostore

import (
	"cmp"
	"context"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"time"

	"go.mongodb.org/mongo-driver/v2/bson"
	"go.mongodb.org/mongo-driver/v2/mongo"
	"go.mongodb.org/mongo-driver/v2/mongo/options"

	"github.com/idemstorm/idemstorm/harness/evidence"
	"github.com/idemstorm/idemstorm/harness/internal/store"
)

// checkpoint saves the documents in a MongoDB server, and puts them back. All of them are copied and compared, which takes long if there are many.
type checkpoint struct {
	client *mongo.Client
	saved  map[documentID]bson.Raw
}

// documentID is the place of a document, and the value of its _id.
type documentID struct{ database, collection, id string }

// Checkpoint implements store.Rewinder.
func (of *Store) Checkpoint(ctx context.Context) (store.Checkpoint, error) {
	if of.spec.Foreign {
		return nil, store.ErrCannotRewind
	}
	client, err := evidence.OpenMongo(of.url)
	if err != nil {
		return nil, err
	}
	s := &checkpoint{client: client}
	if err := s.save(ctx); err != nil {
		return nil, errors.Join(err, s.Close(ctx))
	}
	return s, nil
}

// Close ends the connections. It leaves the documents as they are.
func (s *checkpoint) Close(ctx context.Context) error { return s.client.Disconnect(ctx) }

// save makes the present documents those that Rewind puts back.
func (s *checkpoint) save(ctx context.Context) (err error) {
	s.saved, err = s.read(ctx)
	return err
}

func (s *checkpoint) read(ctx context.Context) (map[documentID]bson.Raw, error) {
	found := map[documentID]bson.Raw{}
	err := evidence.EachDocument(ctx, s.client, func(collection *mongo.Collection, document bson.Raw) error {
		found[documentID{collection.Database().Name(), collection.Name(), document.Lookup("_id").String()}] = slices.Clone(document)
		return nil
	})
	return found, err
}

// Rewind puts the documents back, and returns what had changed. Nothing else may be writing.
func (s *checkpoint) Rewind(ctx context.Context) (changes []store.RowChange, err error) {
	now, err := s.read(ctx)
	if err != nil {
		return nil, err
	}
	all := maps.Clone(now)
	maps.Copy(all, s.saved)
	var changed []documentID
	for id := range all {
		if !slices.Equal(s.saved[id], now[id]) {
			changed = append(changed, id)
		}
	}
	slices.SortFunc(changed, func(a, b documentID) int {
		return cmp.Or(cmp.Compare(a.database, b.database), cmp.Compare(a.collection, b.collection), cmp.Compare(a.id, b.id))
	})
	for _, added := range []bool{true, false} { // an added document may have what is unique in a removed one
		for _, id := range changed {
			before, collection := s.saved[id], s.client.Database(id.database).Collection(id.collection)
			filter := bson.D{{Key: "_id", Value: all[id].Lookup("_id")}}
			switch {
			case added != (before == nil):
				continue
			case added:
				_, err = collection.DeleteOne(ctx, filter)
			default:
				_, err = collection.ReplaceOne(ctx, filter, before, options.Replace().SetUpsert(true))
			}
			if err != nil {
				return nil, fmt.Errorf("put the documents of %s back: %w", id.collection, err)
			}
		}
	}
	for _, id := range changed {
		if before := s.saved[id]; before != nil {
			changes = append(changes, documentChange(id.collection, before, false))
		}
		if after := now[id]; after != nil {
			changes = append(changes, documentChange(id.collection, after, true))
		}
	}
	return changes, nil
}

// documentChange describes a document as the row of a table. The members of inner documents are columns of their own.
func documentChange(collection string, document bson.Raw, added bool) store.RowChange {
	columns := map[string]any{}
	addSaved(columns, "", document)
	object, _ := json.Marshal(columns) // texts and numbers always can be
	return store.RowChange{Table: collection, Key: []string{"_id"}, Added: added, Row: object}
}

func addSaved(columns map[string]any, path string, document bson.Raw) {
	elements, _ := document.Elements() // it was read from the database
	for _, e := range elements {
		name, value := path+e.Key(), e.Value()
		if inner, ok := value.DocumentOK(); ok {
			addSaved(columns, name+".", inner)
			continue
		}
		if list, ok := value.ArrayOK(); ok {
			addSaved(columns, name+".", bson.Raw(list))
			continue
		}
		columns[name] = column(value)
	}
}

// column is a single value as JSON has it.
func column(value bson.RawValue) any {
	switch value.Type {
	case bson.TypeInt32, bson.TypeInt64:
		return json.Number(strconv.FormatInt(value.AsInt64(), 10))
	case bson.TypeDouble:
		return value.Double()
	case bson.TypeDecimal128:
		return json.Number(value.Decimal128().String())
	case bson.TypeString:
		return value.StringValue()
	case bson.TypeObjectID:
		return value.ObjectID().Hex()
	case bson.TypeDateTime:
		return value.Time().UTC().Format(time.RFC3339Nano)
	case bson.TypeBoolean:
		return value.Boolean()
	case bson.TypeNull:
		return nil
	case bson.TypeBinary:
		_, data := value.Binary()
		return hex.EncodeToString(data)
	}
	return value.String()
}
