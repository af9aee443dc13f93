package mongostore

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/tidwall/gjson"
	"go.mongodb.org/mongo-driver/v2/bson"
	"go.mongodb.org/mongo-driver/v2/mongo"

	"github.com/idemstorm/idemstorm/harness/store"
	"github.com/idemstorm/idemstorm/harness/store/capture"
)

// Apply implements capture.Backdater. It changes nothing on a server that ran before the test.
func (s *mongoServer) Apply(ctx context.Context, e capture.Edit) (err error) {
	if s.foreign {
		return store.ErrCannotRewind
	}
	if set, is := e.(capture.Set); is {
		return s.Backdate(ctx, set.Lease())
	}
	for _, c := range s.collections {
		if c.Name == e.Rows().Table {
			err = errors.Join(err, applyEdit(ctx, c.source, e))
		}
	}
	return err
}

// UniqueColumns implements capture.Backdater.
func (s *mongoServer) UniqueColumns(ctx context.Context, table string) (columns []string, _ error) {
	for _, c := range s.collections {
		if c.Name != table {
			continue
		}
		var indexes []struct {
			Key     bson.D
			Unique  bool
			Partial bson.D `bson:"partialFilterExpression"`
		}
		cursor, err := c.source.Indexes().List(ctx)
		if err == nil {
			err = cursor.All(ctx, &indexes)
		}
		if err != nil {
			return nil, err
		}
		for _, index := range indexes {
			if index.Unique && len(index.Key) == 1 && index.Partial == nil {
				columns = append(columns, index.Key[0].Key)
			}
		}
	}
	return columns, nil
}

func filterOf(g capture.Group) bson.M {
	filter := bson.M{}
	for _, column := range g.By {
		filter[column] = equalTo(g.Value(column))
	}
	return filter
}

// applyEdit takes its values from the stored document, since a change does not show their types.
func applyEdit(ctx context.Context, in *mongo.Collection, e capture.Edit) error {
	filter := filterOf(e.Rows())
	document, err := in.FindOne(ctx, filter).Raw()
	if errors.Is(err, mongo.ErrNoDocuments) {
		return nil
	}
	if err != nil {
		return err
	}
	switch e := e.(type) {
	case capture.Delete:
		return deleteFew(ctx, in, filter)
	case capture.Assign:
		return assign(ctx, in, filter, document, e)
	case capture.Reopen:
		return reopen(ctx, in, document, e)
	case capture.Rename:
		return renameDocument(ctx, in, document, e.Column)
	case capture.Resize:
		return resize(ctx, in, document, e)
	}
	return fmt.Errorf("%T: %w", e, errors.ErrUnsupported)
}

func deleteFew(ctx context.Context, in *mongo.Collection, filter bson.M) error {
	n, err := in.CountDocuments(ctx, filter)
	if err == nil && n <= capture.MostEmptied {
		_, err = in.DeleteMany(ctx, filter)
	}
	return err
}

func assign(ctx context.Context, in *mongo.Collection, filter bson.M, document bson.Raw, e capture.Assign) error {
	to := gjson.ParseBytes(e.To)
	value := to.Value()
	if fieldOf(document, e.Column).Type == bson.TypeDateTime && to.Type == gjson.String {
		value = to.Time()
	}
	n, err := in.CountDocuments(ctx, filter)
	if err == nil && n <= capture.MostAssigned {
		_, err = in.UpdateMany(ctx, filter, bson.M{"$set": bson.M{e.Column: value}})
	}
	return err
}

func fieldOf(document bson.Raw, column string) bson.RawValue {
	return document.Lookup(strings.Split(column, ".")...)
}

func reopen(ctx context.Context, in *mongo.Collection, model bson.Raw, e capture.Reopen) error {
	rank := bson.A{}
	for column, weight := range e.Weights {
		value := fieldOf(model, column)
		if !value.IsZero() {
			rank = append(rank, bson.M{"$cond": bson.A{bson.M{"$eq": bson.A{"$" + column, bson.M{"$literal": value}}}, weight, 0}})
		}
	}
	cursor, err := in.Aggregate(ctx, bson.A{
		bson.M{"$project": bson.M{"rank": bson.M{"$add": rank}}},
		bson.M{"$sort": bson.D{{Key: "rank", Value: -1}, {Key: "_id", Value: 1}}},
		bson.M{"$limit": capture.MostReopened},
		bson.M{"$project": bson.M{"_id": 1}},
	})
	var first []bson.D
	if err == nil {
		err = cursor.All(ctx, &first)
	}
	if err == nil {
		_, err = in.UpdateMany(ctx, bson.M{"$or": first}, copying(model, e.Columns))
	}
	return err
}

// copying is the update that takes some fields from a model. Where that has no inner document, the whole one goes.
func copying(model bson.Raw, columns []string) map[string]bson.M {
	update := map[string]bson.M{}
	for _, column := range columns {
		path := strings.Split(column, ".")
		for len(path) > 1 && model.Lookup(path[:len(path)-1]...).Type != bson.TypeEmbeddedDocument {
			path = path[:len(path)-1]
		}
		operator, value := "$set", any(model.Lookup(path...))
		if model.Lookup(path...).IsZero() {
			operator, value = "$unset", ""
		}
		if update[operator] == nil {
			update[operator] = bson.M{}
		}
		update[operator][strings.Join(path, ".")] = value
	}
	return update
}

func renameDocument(ctx context.Context, in *mongo.Collection, document bson.Raw, column string) error {
	id, value := document.Lookup("_id"), otherValue(fieldOf(document, column))
	if column != "_id" {
		_, err := in.UpdateByID(ctx, id, bson.M{"$set": bson.M{column: value}})
		return err
	}
	renamed := bson.D{{Key: "_id", Value: value}} // no update can change that
	elements, _ := document.Elements()            // the server has checked it
	for _, e := range elements {
		if e.Key() != "_id" {
			renamed = append(renamed, bson.E{Key: e.Key(), Value: e.Value()})
		}
	}
	return writeAll(ctx, in, []mongo.WriteModel{
		mongo.NewDeleteOneModel().SetFilter(bson.M{"_id": id}), mongo.NewInsertOneModel().SetDocument(renamed),
	})
}

func resize(ctx context.Context, in *mongo.Collection, document bson.Raw, e capture.Resize) error {
	array, isArray := document.Lookup(e.Path...).ArrayOK()
	if !isArray {
		return nil
	}
	values, _ := array.Values() // the server has checked it
	var own, others bson.A
	for _, value := range values {
		own, others = append(own, value), append(others, otherValue(value))
	}
	list := append(bson.A{}, slices.Concat(own, others)[:min(e.Length, 2*len(own))]...)
	_, err := in.UpdateByID(ctx, document.Lookup("_id"), bson.M{"$set": bson.M{strings.Join(e.Path, "."): list}})
	return err
}

// otherValue has the same type.
func otherValue(value bson.RawValue) any {
	switch value.Type {
	case bson.TypeString:
		return capture.OtherText(value.StringValue())
	case bson.TypeInt32:
		return value.Int32() + capture.OtherNumber
	case bson.TypeInt64:
		return value.Int64() + capture.OtherNumber
	case bson.TypeDouble:
		return value.Double() + capture.OtherNumber
	case bson.TypeObjectID:
		id := value.ObjectID()
		id[len(id)/2]++ // neither its time nor its counter, which the neighbours differ in
		return id
	case bson.TypeEmbeddedDocument:
		other := bson.D{}
		elements, _ := value.Document().Elements() // the server has checked it
		for _, e := range elements {
			other = append(other, bson.E{Key: e.Key(), Value: otherValue(e.Value())})
		}
		return other
	}
	return value
}
