package evidence

import (
	"context"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"go.mongodb.org/mongo-driver/v2/bson"
	"go.mongodb.org/mongo-driver/v2/mongo"
	"go.mongodb.org/mongo-driver/v2/mongo/options"
)

// OpenMongo connects to the server that a URL names. The caller must Disconnect the client.
func OpenMongo(address string) (*mongo.Client, error) {
	client, err := mongo.Connect(options.Client().ApplyURI(address).SetDirect(true))
	if err != nil {
		return nil, fmt.Errorf("connect to MongoDB: %w", err)
	}
	return client, nil
}

// EachDocument reads all documents of a service: it may choose its database itself, whatever its URL names.
func EachDocument(ctx context.Context, client *mongo.Client, each func(collection *mongo.Collection, document bson.Raw) error) error {
	databases, err := client.ListDatabaseNames(ctx, bson.D{})
	if err != nil {
		return fmt.Errorf("list the databases of MongoDB: %w", err)
	}
	for _, database := range databases {
		if slices.Contains([]string{"admin", "config", "local"}, database) {
			continue
		}
		db := client.Database(database)
		names, err := db.ListCollectionNames(ctx, bson.D{{Key: "type", Value: "collection"}})
		if err != nil {
			return fmt.Errorf("list the collections of MongoDB: %w", err)
		}
		for _, name := range names {
			if strings.HasPrefix(name, "system.") {
				continue
			}
			collection := db.Collection(name)
			documents, err := collection.Find(ctx, bson.D{})
			if err != nil {
				return fmt.Errorf("read the documents of %s: %w", name, err)
			}
			for err == nil && documents.Next(ctx) {
				err = each(collection, documents.Current)
			}
			if err := errors.Join(err, documents.Err(), documents.Close(ctx)); err != nil {
				return fmt.Errorf("read the documents of %s: %w", name, err)
			}
		}
	}
	return nil
}

// HasUniqueIndex says whether at most one document of a collection has the same values in these fields.
func HasUniqueIndex(ctx context.Context, collection *mongo.Collection, fields []string) (bool, error) {
	if slices.Contains(fields, "_id") {
		return true, nil
	}
	indexes, err := collection.Indexes().ListSpecifications(ctx)
	return slices.ContainsFunc(indexes, func(index mongo.IndexSpecification) bool {
		elements, _ := index.KeysDocument.Elements() // the server has sent it
		return index.Unique != nil && *index.Unique && !slices.ContainsFunc(elements, func(e bson.RawElement) bool { return !slices.Contains(fields, e.Key()) })
	}), err
}

// addMongo adds the numbers in all documents.
func (t Totals) addMongo(ctx context.Context, address string) error {
	client, err := OpenMongo(address)
	if err != nil {
		return err
	}
	defer func() { _ = client.Disconnect(context.WithoutCancel(ctx)) }() // it has only read
	return EachDocument(ctx, client, func(collection *mongo.Collection, document bson.Raw) error {
		t[Sum{Table: collection.Name()}]++
		return t.addNumbers(collection.Name(), "", document)
	})
}

// numbersName finds members whose numbers only name something.
var numbersName = regexp.MustCompile(`(?:^|_)[iI][dD]$|I[dD]$`)

// addNumbers adds those of a document. Those of a list have one total.
func (t Totals) addNumbers(collection, path string, document bson.Raw) error {
	elements, err := document.Elements()
	if err != nil {
		return err
	}
	for _, e := range elements {
		value, name := e.Value(), path+e.Key()
		if _, err := strconv.Atoi(e.Key()); err == nil {
			name = strings.TrimSuffix(path, ".")
		}
		inner, nested := value.DocumentOK()
		if list, ok := value.ArrayOK(); ok {
			inner, nested = bson.Raw(list), true
		}
		number, counts := value.AsFloat64OK()
		if exact, ok := value.Decimal128OK(); ok {
			number, err = strconv.ParseFloat(exact.String(), 64)
			counts = err == nil
		}
		switch {
		case nested:
			if err := t.addNumbers(collection, name+".", inner); err != nil {
				return err
			}
		case counts && !numbersName.MatchString(e.Key()):
			t[Sum{Table: collection, Column: name}] += number
		}
	}
	return nil
}
