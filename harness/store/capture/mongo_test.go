//go:build mongo

package capture_test

import (
	"context"
	"os/exec"
	"path/filepath"
	"strconv"
	"testing"
	"time"

	"go.mongodb.org/mongo-driver/v2/bson"
	"go.mongodb.org/mongo-driver/v2/mongo"

	"github.com/idemstorm/idemstorm/harness/base/loopback"
	"github.com/idemstorm/idemstorm/harness/base/process"
	"github.com/idemstorm/idemstorm/harness/facts/evidence"
	"github.com/idemstorm/idemstorm/harness/judge/effect"
	"github.com/idemstorm/idemstorm/harness/store/capture"
)

func newMongo(t *testing.T, replicated bool) (*mongo.Database, setup) {
	program, err := exec.LookPath("mongod")
	check(t, err)
	port, err := loopback.FreePort()
	check(t, err)
	args := []string{"--bind_ip", loopback.Host, "--port", strconv.Itoa(port), "--nounixsocket", "--dbpath", t.TempDir()}
	if replicated {
		args = append(args, "--replSet", "one")
	}
	server, err := process.Start(process.Spec{Path: program, Args: args, Log: filepath.Join(t.TempDir(), "mongod.log")})
	check(t, err)
	t.Cleanup(func() { check(t, server.Kill()) })
	url := "mongodb://" + loopback.Addr(port)
	client, err := evidence.OpenMongo(url)
	check(t, err)
	t.Cleanup(func() { check(t, client.Disconnect(context.Background())) })
	ctx, cancel := context.WithTimeout(t.Context(), 2*time.Minute)
	defer cancel()
	if replicated {
		config := bson.M{"_id": "one", "members": bson.A{bson.M{"_id": 0, "host": loopback.Addr(port)}}}
		check(t, client.Database("admin").RunCommand(ctx, bson.M{"replSetInitiate": config}).Err())
	}
	db := client.Database("shop")
	check(t, process.Poll(ctx, server.Exited(), func() bool { return db.CreateCollection(ctx, "untouched") == nil }))
	return db, setup{Stores: evidence.Stores{Mongo: []string{url + "/shop", url + "/other"}}}
}

func failure[T any](_ T, err error) error { return err }

func TestMongoDBConforms(t *testing.T) {
	for name, replicated := range map[string]bool{"standalone": false, "replica set": true} {
		t.Run(name, func(t *testing.T) {
			db, o := newMongo(t, replicated)
			ctx, accounts := t.Context(), db.Collection("accounts")
			conform(t, subject{
				options: o, kind: effect.Mongo, table: "accounts",
				create: func(id int) error { return failure(accounts.InsertOne(ctx, bson.M{"_id": id, "value": 0})) },
				add:    func(id int) error { return failure(accounts.UpdateByID(ctx, id, bson.M{"$inc": bson.M{"value": 1}})) },
				remove: func(id int) error { return failure(accounts.DeleteOne(ctx, bson.M{"_id": id})) },
			})
			r := record(t, o)
			mongoValuesArePlain(t, r, db)
			mongoReadsOnlyWhatWasWritten(t, r, db)
			if replicated {
				mongoTransactionsCountAtCommit(t, r, db)
			}
		})
	}
}

func mongoValuesArePlain(t *testing.T, r recorder, db *mongo.Database) {
	amount, err := bson.ParseDecimal128("12345678901234567890.10")
	check(t, err)
	c := db.Collection("a")
	check(t, failure(c.InsertOne(t.Context(),
		bson.M{"_id": bson.ObjectID{1}, "at": time.Unix(0, 0), "in": bson.A{bson.M{"n": amount}, []byte{255}, nil}})))
	const id = "010000000000000000000000"
	const document = `{"_id":"` + id + `","at":"1970-01-01T00:00:00Z","in":[{"n":12345678901234567890.10},"ff",null]}`
	r.expect("a[" + id + "] > " + document)
	check(t, c.Drop(t.Context()))
	r.expect("a[" + id + "] " + document + " >")
}

func mongoReadsOnlyWhatWasWritten(t *testing.T, r recorder, db *mongo.Database) {
	ctx, c := t.Context(), db.Collection("accounts")
	queries := func() int64 {
		top, err := db.Client().Database("admin").RunCommand(ctx, bson.M{"top": 1}).Raw()
		check(t, err)
		return top.Lookup("totals", "shop.untouched", "queries", "count").AsInt64()
	}
	before := queries()
	check(t, failure(c.InsertMany(ctx, []bson.M{{"_id": 7}, {"_id": 8}})))
	r.expect(`accounts[7] > {"_id":7}`, `accounts[8] > {"_id":8}`)
	check(t, c.FindOneAndUpdate(ctx, bson.M{"_id": 7}, bson.M{"$set": bson.M{"n": 1}}).Err())
	r.expect(`accounts[7] {"_id":7} > {"_id":7,"n":1}`)
	check(t, failure(c.DeleteMany(ctx, bson.M{"_id": bson.M{"$gte": 7}})))
	r.expect(`accounts[7] {"_id":7,"n":1} >`, `accounts[8] {"_id":8} >`)
	if n := queries() - before; n != 0 {
		t.Errorf("an untouched collection was read %d times", n)
	}
}

func mongoTransactionsCountAtCommit(t *testing.T, r recorder, db *mongo.Database) {
	session, err := db.Client().StartSession()
	check(t, err)
	defer session.EndSession(t.Context())
	check(t, failure(session.WithTransaction(t.Context(), func(ctx context.Context) (any, error) {
		defer r.expect()
		return db.Collection("accounts").InsertOne(ctx, bson.M{"_id": 9})
	})))
	r.expect(`accounts[9] > {"_id":9}`)
}

func TestALeaseInMongoDBKeepsItsTypes(t *testing.T) {
	db, o := newMongo(t, false)
	r, jobs, at := record(t, o), db.Collection("jobs"), time.Date(2030, 1, 2, 12, 30, 0, 25e7, time.UTC)
	check(t, failure(jobs.InsertOne(t.Context(), bson.M{"_id": 1, "date": at, "text": at.Format(time.RFC3339), "whole": 1900007200, "float": 1900007200.5})))
	expectBackdated(t, r, 4, func() {
		types := bson.M{"date": bson.M{"$type": "date"}, "text": bson.M{"$type": "string"}, "float": bson.M{"$type": "double"}}
		check(t, jobs.FindOneAndUpdate(t.Context(), types, bson.M{"$set": bson.M{"tries": 1}}).Err())
	})
}

func TestMongoDBGetsRoomInDocumentsWithObjectIDs(t *testing.T) {
	db, o := newMongo(t, false)
	halls, hall := db.Collection("halls"), bson.NewObjectID()
	check(t, failure(halls.InsertOne(t.Context(), bson.M{"_id": hall, "rows": bson.A{bson.M{"free": 1}}})))
	seats := []bson.M{{"hall": hall}}
	for range capture.MostEmptied + 1 {
		seats = append(seats, bson.M{"hall": "another"})
	}
	check(t, failure(db.Collection("seats").InsertMany(t.Context(), seats)))
	r, id := record(t, o), `"`+hall.Hex()+`"`
	times := []effect.LeaseTime{{Column: "_id", Is: id, Earlier: id}, {Column: "rows.0.free", Is: "1", Earlier: "4"}}
	check(t, r.Backdate(t.Context(), effect.Lease{Table: "halls", Times: times}))
	check(t, halls.FindOne(t.Context(), bson.M{"_id": hall, "rows.0.free": 4}).Err())
	check(t, r.Empty(t.Context(), "seats", []byte(`{"hall": `+id+`}`)))
	left, err := db.Collection("seats").CountDocuments(t.Context(), bson.M{})
	if err != nil || left != capture.MostEmptied+1 {
		t.Errorf("%d seats are left (%v)", left, err)
	}
}

func TestMongoDBGetsRoomInAPoolAndInAnArray(t *testing.T) {
	db, o := newMongo(t, false)
	seats, id := db.Collection("seats"), bson.NewObjectID()
	check(t, failure(seats.InsertMany(t.Context(), []bson.M{
		{"_id": id, "code": 1, "free": true, "fans": bson.A{id}, "notes": bson.A{"a"}},
		{"code": 2, "free": false, "holder": bson.M{"name": "bob"}},
	})))
	index := bson.M{"key": bson.M{"code": 1}, "name": "code", "unique": true}
	check(t, db.RunCommand(t.Context(), bson.D{{Key: "createIndexes", Value: "seats"}, {Key: "indexes", Value: bson.A{index}}}).Err())
	r := record(t, o)
	row := capture.Group{Table: "seats", Row: []byte(`{"_id": "` + id.Hex() + `", "free": true}`), By: []string{"_id"}}
	check(t, r.Apply(t.Context(), capture.Reopen{Group: row, Columns: []string{"free", "holder.name"}}))
	check(t, r.Apply(t.Context(), capture.Resize{Group: row, Path: []string{"fans"}, Length: 2}))
	check(t, r.Apply(t.Context(), capture.Resize{Group: row, Path: []string{"notes"}}))
	check(t, r.Apply(t.Context(), capture.Rename{Group: row, Column: "_id"}))
	another := bson.M{"$type": "objectId", "$ne": id}
	check(t, seats.FindOne(t.Context(), bson.M{"_id": another, "fans.0": id, "fans.1": another, "notes": bson.A{}}).Err())
	check(t, seats.FindOne(t.Context(), bson.M{"code": 2, "free": true, "holder": bson.M{"$exists": false}}).Err())
	unique, err := r.UniqueColumns(t.Context(), "seats")
	if err != nil || len(unique) != 1 || unique[0] != "code" {
		t.Errorf("the unique columns are %q (%v)", unique, err)
	}
}

func TestASampleOfMongoDBBeginsWithTheDocumentsThatAreMostAlike(t *testing.T) {
	db, o := newMongo(t, false)
	id := bson.NewObjectID()
	check(t, failure(db.Collection("purses").InsertMany(t.Context(), []bson.M{
		{"owner": "ann", "currency": "usd"}, {"currency": "eur"}, {"owner": id, "currency": "eur"},
	})))
	all := capture.Group{Table: "purses", Row: []byte(`{"currency": "eur"}`)}
	got, err := record(t, o).Sample(t.Context(), capture.Sample{Group: all, Column: "owner"})
	if err != nil || len(got) != 2 || got[0] != id.Hex() || got[1] != "ann" {
		t.Errorf("got %q (%v)", got, err)
	}
}
