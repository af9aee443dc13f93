package mongostore

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	"go.mongodb.org/mongo-driver/v2/bson"
	"go.mongodb.org/mongo-driver/v2/mongo"

	"github.com/idemstorm/idemstorm/harness/facts/evidence"
	"github.com/idemstorm/idemstorm/harness/store"
)

// The parts of a state. A namespace follows the first two.
const (
	definitionOf = "definition "
	documentsOf  = "documents "
	ofTheTests   = "database of the tests" // see databaseNames
)

// definition describes a collection or a view.
type definition struct {
	Name    string   `bson:"name"`
	Type    string   `bson:"type"`
	Options bson.D   `bson:"options"`
	Indexes []bson.D `bson:"indexes"`
}

// Advance implements store.Advancer.
func (c *checkpoint) Advance(ctx context.Context) (store.State, error) {
	if c.state == nil {
		c.state = store.State{}
		for namespace, all := range c.saved {
			c.state.Change(documentsOf+namespace, all.entries())
		}
	}
	err := c.eachCommitted(ctx, func(namespace string, now documents) error {
		if c.saved[namespace] == nil {
			c.saved[namespace] = documents{}
		}
		saved := c.saved[namespace]
		maps.DeleteFunc(now, func(id string, d bson.Raw) bool { return slices.Equal(d, saved[id]) })
		maps.Copy(saved, now)
		c.state.Change(documentsOf+namespace, now.entries())
		return nil
	})
	if err != nil {
		return nil, err
	}
	if err := c.saveDefinitions(ctx); err != nil {
		return nil, fmt.Errorf("list the collections and their indexes: %w", err)
	}
	c.state.SetText(ofTheTests, c.names.alias())
	return maps.Clone(c.state), nil
}

// entries are sorted by their ids. For generated ids, that is the order in which the documents were inserted.
func (d documents) entries() (entries []store.Entry) {
	for _, id := range slices.Sorted(maps.Keys(d)) {
		entries = append(entries, store.Entry{Key: id, Value: string(d[id])})
	}
	return entries
}

func (c *checkpoint) saveDefinitions(ctx context.Context) error {
	databases, err := c.server.client.ListDatabaseNames(ctx, bson.D{})
	if err != nil {
		return err
	}
	exists := map[string]bool{}
	for _, database := range slices.DeleteFunc(databases, isServersOwn) {
		all, err := definitionsIn(ctx, c.server.client.Database(database))
		if err != nil {
			return err
		}
		for _, d := range all {
			encoded, err := bson.Marshal(d)
			if err != nil {
				return err
			}
			namespace := database + "." + d.Name
			exists[namespace] = true
			c.state.SetText(definitionOf+namespace, string(encoded))
		}
	}
	for _, namespace := range c.state.Names(definitionOf) {
		if !exists[namespace] {
			delete(c.state, definitionOf+namespace)
		}
	}
	return nil
}

func definitionsIn(ctx context.Context, db *mongo.Database) (all []definition, _ error) {
	cursor, err := db.ListCollections(ctx, bson.D{})
	if err != nil {
		return nil, err
	}
	if err := cursor.All(ctx, &all); err != nil {
		return nil, err
	}
	all = slices.DeleteFunc(all, func(d definition) bool { return strings.HasPrefix(d.Name, "system.") })
	for i, d := range all {
		if d.Type == "view" {
			continue
		}
		cursor, err := db.Collection(d.Name).Indexes().List(ctx)
		if err != nil {
			return nil, err
		}
		if err := cursor.All(ctx, &all[i].Indexes); err != nil {
			return nil, err
		}
	}
	return all, nil
}

// Restore implements store.Restorer.
func (s *Store) Restore(ctx context.Context, state store.State) error {
	if s.server == nil { // one that a command of the user starts may have lasting data
		return store.ErrCannotRewind
	}
	client, err := evidence.OpenMongo(s.url)
	if err != nil {
		return err
	}
	defer client.Disconnect(ctx)
	s.names.setAlias(state.Text(ofTheTests))
	for _, namespace := range state.Names(definitionOf) {
		if err := restoreCollection(ctx, client, state, namespace); err != nil {
			return fmt.Errorf("collection %s: %w", namespace, err)
		}
	}
	return nil
}

func restoreCollection(ctx context.Context, client *mongo.Client, state store.State, namespace string) error {
	var d definition
	if err := bson.Unmarshal([]byte(state.Text(definitionOf+namespace)), &d); err != nil {
		return err
	}
	c := exportedCollection{Name: d.Name, Options: d.Options, indexes: d.Indexes}
	for _, e := range state.Entries(documentsOf + namespace) {
		c.documents = append(c.documents, bson.Raw(e.Value))
	}
	database, _, _ := strings.Cut(namespace, ".")
	db := client.Database(database)
	if err := db.Collection(d.Name).Drop(ctx); err != nil {
		return err
	}
	return c.create(ctx, db)
}
