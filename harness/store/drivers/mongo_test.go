//go:build mongo

package drivers

import (
	"strings"
	"testing"

	"go.mongodb.org/mongo-driver/v2/bson"
	"go.mongodb.org/mongo-driver/v2/mongo"

	"github.com/idemstorm/idemstorm/harness/facts/evidence"
	"github.com/idemstorm/idemstorm/harness/store"
	mongostore "github.com/idemstorm/idemstorm/harness/store/mongo"
)

func TestMongoDBKeepsThePromisesOfTheSeam(t *testing.T) { conform(t, mongostore.Driver) }

func TestMongoDBRewindsAfterAClientDiedInATransaction(t *testing.T) {
	t.Parallel()
	b, ctx, must := open(t, mongostore.Driver, client{}), t.Context(), func(_ any, err error) { t.Helper(); check(t, err) }
	c, err := evidence.OpenMongo(b.routes[server].URL() + "&serverSelectionTimeoutMS=5000")
	check(t, err)
	defer c.Disconnect(ctx)
	orders, raise := c.Database("shop").Collection(place), bson.M{"$inc": bson.M{"n": 1}}
	must(orders.InsertMany(ctx, []bson.M{{"_id": 1, "n": 1}, {"_id": 2}}))
	b.changes(t)
	saved := b.checkpoint(t)
	must(orders.UpdateByID(ctx, 1, raise))
	must(orders.DeleteOne(ctx, bson.M{"_id": 2}))
	must(c.Database("late").Collection("late").InsertOne(ctx, bson.M{}))
	session, err := c.StartSession()
	check(t, err)
	check(t, session.StartTransaction())
	must(orders.UpdateByID(mongo.NewSessionContext(ctx, session), 1, raise))
	if _, err := saved.Rewind(ctx); err == nil || !strings.Contains(err.Error(), store.OpenTransaction) {
		t.Errorf("beside an open transaction: %v", err)
	}
	check(t, b.routes[server].Link().Close())
	must(saved.Rewind(ctx))
	b.expectChanges(t, 0)
}
