// Command documents is a payment service that keeps everything in MongoDB. MODE says how it pays.
package main

import (
	"context"
	"encoding/json"
	"fmt"
	"log"
	"net"
	"net/http"
	"os"
	"time"

	"go.mongodb.org/mongo-driver/v2/bson"
	"go.mongodb.org/mongo-driver/v2/mongo"
	"go.mongodb.org/mongo-driver/v2/mongo/options"
)

type service struct {
	payments, accounts *mongo.Collection
	mode               string
}

func main() {
	if len(os.Args) > 1 && os.Args[1] == "initiate" { // transactions need a replica set
		admin := open().payments.Database().Client().Database("admin")
		err := admin.RunCommand(context.Background(), bson.M{"replSetInitiate": bson.M{}}).Err()
		var state struct {
			Primary bool `bson:"isWritablePrimary"`
		}
		for n := 0; n < 3000 && err == nil && !state.Primary; n++ {
			time.Sleep(10 * time.Millisecond)
			err = admin.RunCommand(context.Background(), bson.M{"hello": 1}).Decode(&state)
		}
		if err != nil {
			log.Fatal(err)
		}
		return
	}
	if len(os.Args) > 1 { // lists the payments
		s := open()
		found, err := s.payments.Find(context.Background(), bson.D{})
		var list []struct {
			ID  bson.ObjectID `bson:"_id"`
			Key string
		}
		if err == nil {
			err = found.All(context.Background(), &list)
		}
		if err != nil {
			log.Fatal(err)
		}
		for _, p := range list {
			fmt.Printf("{\"id\": %q, \"key\": %q}\n", p.ID.Hex(), p.Key)
		}
		return
	}
	s := open()
	ctx := context.Background()
	_, err := s.accounts.UpdateOne(ctx, bson.D{{Key: "_id", Value: "ann"}}, bson.D{{Key: "$setOnInsert", Value: bson.D{{Key: "cents", Value: 100_000_000}}}}, options.UpdateOne().SetUpsert(true))
	if err == nil && s.mode != "upsert" {
		_, err = s.payments.Indexes().CreateOne(ctx, mongo.IndexModel{Keys: bson.D{{Key: "key", Value: 1}}, Options: options.Index().SetUnique(true)})
	}
	if err != nil {
		log.Fatal(err)
	}
	http.HandleFunc("POST /payments", func(w http.ResponseWriter, r *http.Request) {
		var request struct{ Cents int }
		if err := json.NewDecoder(r.Body).Decode(&request); err != nil {
			http.Error(w, `{"error": "an amount, please"}`, http.StatusBadRequest)
			return
		}
		if err := s.pay(r.Context(), r.Header.Get("Idempotency-Key"), request.Cents); err != nil {
			log.Println(err)
			http.Error(w, `{"error": "sorry"}`, http.StatusServiceUnavailable)
			return
		}
		w.WriteHeader(http.StatusCreated)
		fmt.Fprintln(w, `{"paid": true}`)
	})
	log.Fatal(http.ListenAndServe(net.JoinHostPort("127.0.0.1", os.Getenv("PORT")), nil))
}

func open() *service {
	client, err := mongo.Connect(options.Client().ApplyURI(os.Getenv("MONGO_URL")))
	if err != nil {
		log.Fatal(err)
	}
	db := client.Database("shop")
	return &service{db.Collection("payments"), db.Collection("accounts"), os.Getenv("MODE")}
}

func (s *service) pay(ctx context.Context, key string, cents int) error {
	if s.mode == "transaction" && mongo.SessionFromContext(ctx) == nil {
		return s.payments.Database().Client().UseSession(ctx, func(ctx context.Context) error {
			_, err := mongo.SessionFromContext(ctx).WithTransaction(ctx, func(ctx context.Context) (any, error) { return nil, s.pay(ctx, key, cents) })
			return err
		})
	}
	filter := bson.D{{Key: "key", Value: key}}
	if s.mode == "upsert" { // two requests may both create the document
		_, err := s.payments.UpdateOne(ctx, filter, bson.D{{Key: "$setOnInsert", Value: bson.D{{Key: "cents", Value: cents}}}}, options.UpdateOne().SetUpsert(true))
		return err
	}
	if n, err := s.payments.CountDocuments(ctx, filter); err != nil || n > 0 {
		return err
	}
	take := func() error {
		_, err := s.accounts.UpdateOne(ctx, bson.D{{Key: "_id", Value: "ann"}}, bson.D{{Key: "$inc", Value: bson.D{{Key: "cents", Value: -cents}}}})
		return err
	}
	if s.mode == "takes-first" { // a duplicate at the same time takes the money, too
		if err := take(); err != nil {
			return err
		}
	}
	_, err := s.payments.InsertOne(ctx, bson.D{{Key: "key", Value: key}, {Key: "cents", Value: cents}})
	if mongo.IsDuplicateKeyError(err) {
		return nil
	}
	if err == nil && s.mode != "takes-first" {
		err = take()
	}
	return err
}
