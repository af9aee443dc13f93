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
	"time"

	"go.mongodb.org/mongo-driver/v2/bson"
	"go.mongodb.org/mongo-driver/v2/mongo"
	"go.mongodb.org/mongo-driver/v2/mongo/options"

	"github.com/idemstorm/idemstorm/harness/facts/evidence"
	"github.com/idemstorm/idemstorm/harness/store"
)

// checkpoint has a copy of all documents, and compares those that were written.
type checkpoint struct {
	server *mongoServer         // says which these are
	saved  map[string]documents // by namespace
	names  *databaseNames
	state  store.State // nil before Advance
}

// documents are by idKey.
type documents map[string]bson.Raw

// Checkpoint implements store.Rewinder.
func (s *Store) Checkpoint(ctx context.Context) (store.Checkpoint, error) {
	if s.spec.Foreign {
		return nil, store.ErrCannotRewind
	}
	c, err := s.emptyCheckpoint()
	if err != nil {
		return nil, err
	}
	if err := c.eachWritten(ctx, func(namespace string, now documents) error { c.saved[namespace] = now; return nil }); err != nil {
		return nil, errors.Join(err, c.Close(ctx))
	}
	return c, nil
}

func (s *Store) emptyCheckpoint() (*checkpoint, error) {
	client, err := evidence.OpenMongo(s.url)
	if err != nil {
		return nil, err
	}
	server := &mongoServer{client: client, collections: map[string]*collection{}}
	return &checkpoint{server: server, saved: map[string]documents{}, names: &s.names}, nil
}

// Close implements store.Checkpoint.
func (c *checkpoint) Close(ctx context.Context) error { return c.server.Close(ctx) }

// eachWritten reads the documents that may differ from the copy; at first, all. One that is gone is nil.
func (c *checkpoint) eachWritten(ctx context.Context, visit func(namespace string, now documents) error) error {
	if err := store.AwaitRest(ctx, store.OpenTransaction, func() (bool, error) { return c.isAtRest(ctx) }); err != nil {
		return err
	}
	return c.eachCommitted(ctx, visit)
}

// eachCommitted is eachWritten without the wait for open transactions.
func (c *checkpoint) eachCommitted(ctx context.Context, visit func(namespace string, now documents) error) error {
	s := c.server
	writes, next, err := s.writes(ctx)
	if err != nil {
		return err
	}
	uuids, err := s.findCollections(ctx)
	if err != nil {
		return err
	}
	for _, namespace := range slices.Sorted(maps.Keys(s.collections)) {
		in, uuid, filter, now := s.collections[namespace], uuids[namespace], bson.M{}, documents{}
		switch ids := writes.ids[namespace]; {
		case uuid == "" || uuid != in.uuid || writes.unknown || writes.collections[namespace]:
			for id := range c.saved[namespace] {
				now[id] = nil
			}
		case len(ids) > 0:
			filter["_id"] = bson.M{"$in": ids}
			for _, id := range ids {
				now[idKey(id)] = nil
			}
		default:
			continue
		}
		err := eachDocument(ctx, in.source, filter, func(document bson.Raw) error {
			now[idKey(document.Lookup("_id"))] = slices.Clone(document)
			return nil
		})
		if err == nil {
			err = visit(namespace, now)
		}
		if err != nil {
			return fmt.Errorf("collection %s: %w", namespace, err)
		}
		in.uuid = uuid
	}
	s.position, s.begun = next, true
	return nil
}

// isAtRest reports whether no transaction is open. It ends those whose connection is gone, which the server would keep.
func (c *checkpoint) isAtRest(ctx context.Context) (bool, error) {
	var operations []struct {
		Type        string
		Connection  int64    `bson:"connectionId"`
		Session     bson.Raw `bson:"lsid"`
		Transaction struct{ Parameters struct{ Autocommit *bool } }
	}
	admin := c.server.client.Database("admin")
	cursor, err := admin.Aggregate(ctx, bson.A{
		bson.M{"$currentOp": bson.M{"allUsers": true, "idleConnections": true, "idleSessions": true}},
		bson.M{"$project": bson.M{"type": 1, "connectionId": 1, "lsid": 1, "transaction.parameters.autocommit": 1}},
	})
	if _, refused := errors.AsType[mongo.ServerError](err); refused && !mongo.IsNetworkError(err) { // the server cannot tell
		return true, nil
	} else if err == nil {
		err = cursor.All(ctx, &operations)
	}
	atRest, connected := true, map[int64]bool{}
	for _, o := range operations {
		connected[o.Connection] = connected[o.Connection] || o.Type != "idleSession"
	}
	for _, o := range operations {
		if auto := o.Transaction.Parameters.Autocommit; auto == nil || *auto {
			continue
		}
		if atRest = false; !connected[o.Connection] && err == nil {
			err = admin.RunCommand(ctx, bson.M{"killSessions": bson.A{o.Session}}).Err()
		}
	}
	return atRest, err
}

// Rewind implements store.Checkpoint.
func (c *checkpoint) Rewind(ctx context.Context) (undone []store.RowChange, err error) {
	err = c.eachWritten(ctx, func(namespace string, now documents) error {
		in := c.server.collections[namespace].source
		var added, changed, restored []mongo.WriteModel
		for _, id := range slices.Sorted(maps.Keys(now)) {
			was, is := c.saved[namespace][id], now[id]
			switch {
			case slices.Equal(was, is):
				continue
			case was == nil:
				added = append(added, mongo.NewDeleteOneModel().SetFilter(bson.M{"_id": is.Lookup("_id")}))
			default:
				filter := bson.M{"_id": was.Lookup("_id")}
				changed = append(changed, mongo.NewDeleteOneModel().SetFilter(filter))
				restored = append(restored, mongo.NewReplaceOneModel().SetFilter(filter).SetReplacement(was).SetUpsert(true))
				undone = append(undone, documentChange(in.Name(), was, false))
			}
			if is != nil {
				undone = append(undone, documentChange(in.Name(), is, true))
			}
		}
		err := writeAll(ctx, in, slices.Concat(added, restored))
		if mongo.IsDuplicateKeyError(err) { // a unique value has moved to another document
			err = writeAll(ctx, in, slices.Concat(changed, restored))
		}
		return err
	})
	return undone, err
}

func writeAll(ctx context.Context, in *mongo.Collection, writes []mongo.WriteModel) (err error) {
	if len(writes) > 0 {
		_, err = in.BulkWrite(ctx, writes, options.BulkWrite().SetBypassDocumentValidation(true))
	}
	return err
}

// documentChange describes a document as the row of a table. The members of inner documents are columns of their own.
func documentChange(collection string, document bson.Raw, added bool) store.RowChange {
	columns := map[string]any{}
	addColumns(columns, "", document)
	object, _ := json.Marshal(columns) // texts and numbers always can be
	return store.RowChange{Table: collection, Key: []string{"_id"}, Added: added, Row: object}
}

func addColumns(columns map[string]any, path string, document bson.Raw) {
	elements, _ := document.Elements() // it was read from the database
	for _, e := range elements {
		name, value := path+e.Key(), e.Value()
		if inner, ok := value.DocumentOK(); ok {
			addColumns(columns, name+".", inner)
			continue
		}
		if list, ok := value.ArrayOK(); ok {
			addColumns(columns, name+".", bson.Raw(list))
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
