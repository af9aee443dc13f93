package mongostore

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"go.mongodb.org/mongo-driver/v2/bson"
	"go.mongodb.org/mongo-driver/v2/mongo"
	"go.mongodb.org/mongo-driver/v2/mongo/options"

	"github.com/idemstorm/idemstorm/harness/base/install"
	"github.com/idemstorm/idemstorm/harness/facts/evidence"
	"github.com/idemstorm/idemstorm/harness/store"
)

var exporter = store.Exporter{IsDump: isArchive, InDump: inFolder, Version: versionOf, Export: export}

// exported are the databases of a server.
type exported struct {
	collections []exportedCollection
	only        string // the name of the database, if there is just one
	size        int
}

type exportedCollection struct {
	Name    string `bson:"name"`
	Type    string `bson:"type"`
	Options bson.D `bson:"options"`

	database  string
	indexes   []bson.D
	documents []bson.Raw
}

var errNotOurs = errors.New("its store in the target file is not one that Idemstorm starts; write mongodb as its kind")

// export reads a server through the driver of MongoDB, because mongodump does not come with the server.
func export(ctx context.Context, o store.Origin) (store.Data, error) {
	if o.URL == nil {
		return exportDump(ctx, o)
	}
	return exportServer(ctx, sourceURL(o), o.Database())
}

func sourceURL(o store.Origin) string {
	u, query := *o.URL, o.URL.Query()
	query.Del("replicaSet") // its other members may be on other machines
	query.Set("serverSelectionTimeoutMS", "10000")
	u.Scheme, u.Host, u.RawQuery = "mongodb", cmp.Or(u.Host, o.Socket()), query.Encode()
	return u.String()
}

func versionOf(ctx context.Context, o store.Origin) install.Version {
	if o.URL == nil {
		return versionOfDump(o)
	}
	var build struct {
		Version string `bson:"version"`
	}
	if client, err := evidence.OpenMongo(sourceURL(o)); err == nil {
		defer client.Disconnect(ctx)
		_ = client.Database("admin").RunCommand(ctx, bson.M{"buildInfo": 1}).Decode(&build) // it stays unknown
	}
	return packaged.VersionIn(build.Version)
}

func exportServer(ctx context.Context, address, database string) (store.Data, error) {
	client, err := evidence.OpenMongo(address)
	if err != nil {
		return store.Data{}, err
	}
	defer client.Disconnect(ctx)
	isOfServer := func(name string) bool { return slices.Contains([]string{"", "admin", "config", "local"}, name) }
	names, e := []string{database}, &exported{}
	if isOfServer(database) {
		names, err = client.ListDatabaseNames(ctx, bson.D{})
	}
	if names = slices.DeleteFunc(names, isOfServer); len(names) == 1 {
		e.only = names[0]
	}
	for i := 0; i < len(names) && err == nil; i++ {
		err = e.readDatabase(ctx, client.Database(names[i]))
	}
	content := store.Content{"collection": len(e.collections)}
	return store.Data{Size: e.size, HasTables: len(e.collections) > 0, Content: content, Fill: e.fill}, err
}

func (e *exported) readDatabase(ctx context.Context, db *mongo.Database) error {
	var all []exportedCollection
	cursor, err := db.ListCollections(ctx, bson.D{})
	if err == nil {
		err = cursor.All(ctx, &all)
	}
	for _, c := range all {
		if c.database = db.Name(); err != nil || strings.HasPrefix(c.Name, "system.") {
			continue
		}
		if c.Type != "view" {
			err = e.readCollection(ctx, db.Collection(c.Name), &c)
		}
		e.collections = append(e.collections, c)
	}
	return err
}

func (e *exported) readCollection(ctx context.Context, from *mongo.Collection, c *exportedCollection) error {
	cursor, err := from.Indexes().List(ctx)
	if err == nil {
		err = cursor.All(ctx, &c.indexes)
	}
	if err == nil {
		cursor, err = from.Find(ctx, bson.D{})
	}
	if err != nil {
		return err
	}
	defer cursor.Close(ctx)
	for i, index := range c.indexes { // old servers name the database in it
		c.indexes[i] = slices.DeleteFunc(index, func(field bson.E) bool { return field.Key == "ns" })
	}
	for cursor.Next(ctx) {
		if e.size += len(cursor.Current); e.size > store.LargestData {
			return store.ErrTooLarge
		}
		c.documents = append(c.documents, slices.Clone(cursor.Current))
	}
	return cursor.Err()
}

// fill keeps the names of the databases. A service that gets the test's URL may take its database from that or from its
// own code, so it finds a single one under both names.
func (e *exported) fill(ctx context.Context, to store.Store, f store.Filling) error {
	s := to.(*Store)
	if s.server == nil {
		return errNotOurs
	}
	client, err := evidence.OpenMongo(s.url)
	if err != nil {
		return err
	}
	defer client.Disconnect(ctx)
	given := ""
	if m := databaseInURL.FindStringSubmatch(cmp.Or(s.spec.URL, s.url)); m != nil && e.only != "" && !f.OwnURL {
		given = m[1]
	}
	for _, c := range e.collections {
		for _, name := range slices.Compact([]string{c.database, cmp.Or(given, c.database)}) {
			if err := c.create(ctx, client.Database(name)); err != nil {
				return fmt.Errorf("%s: %w; if it needs a newer MongoDB, put that mongod first on the PATH", c.Name, err)
			}
		}
	}
	return nil
}

var databaseInURL = regexp.MustCompile(`://[^/]*/([^?]+)`)

func (c exportedCollection) create(ctx context.Context, db *mongo.Database) error {
	err := db.RunCommand(ctx, append(bson.D{{Key: "create", Value: c.Name}}, c.Options...)).Err()
	if err == nil && len(c.indexes) > 0 {
		err = db.RunCommand(ctx, bson.D{{Key: "createIndexes", Value: c.Name}, {Key: "indexes", Value: c.indexes}}).Err()
	}
	if err == nil && len(c.documents) > 0 { // they may be older than the validator
		_, err = db.Collection(c.Name).InsertMany(ctx, c.documents, options.InsertMany().SetBypassDocumentValidation(true))
	}
	return err
}
