//go:build mongo

package drivers

import (
	"context"
	"testing"

	"go.mongodb.org/mongo-driver/v2/bson"
	"go.mongodb.org/mongo-driver/v2/mongo"

	"github.com/idemstorm/idemstorm/harness/facts/evidence"
	"github.com/idemstorm/idemstorm/harness/store"
	mongostore "github.com/idemstorm/idemstorm/harness/store/mongo"
)

func TestDataOfMongoDBAreCopiedWithTheirIndexes(t *testing.T) {
	ctx := t.Context()
	clientOf := func(s store.Store) *mongo.Client {
		c, err := evidence.OpenMongo(s.(*mongostore.Store).URL())
		check(t, err)
		t.Cleanup(func() { _ = c.Disconnect(context.Background()) })
		return c
	}
	from, address := newStoreWithURL(t, mongostore.Driver)
	shop := clientOf(from).Database("shop")
	unique := bson.A{bson.M{"name": "once", "key": bson.M{"name": 1}, "unique": true}}
	check(t, shop.RunCommand(ctx, bson.D{{Key: "createIndexes", Value: "users"}, {Key: "indexes", Value: unique}}).Err())
	check(t, shop.CreateView(ctx, "people", "users", bson.A{}))
	_, err := shop.Collection("users").InsertOne(ctx, bson.M{"name": "ann"})
	check(t, err)
	address.Path = "/shop"
	copied := clientOf(copyOf(t, mongostore.Driver, store.Origin{URL: address}))
	for _, db := range []*mongo.Database{copied.Database("shop"), copied.Database("idemstorm"), shop} {
		check(t, db.Collection("people").FindOne(ctx, bson.M{"name": "ann"}).Err())
		if _, err := db.Collection("users").InsertOne(ctx, bson.M{"name": "ann"}); !mongo.IsDuplicateKeyError(err) {
			t.Errorf("a second ann in %s: %v", db.Name(), err)
		}
	}
}
