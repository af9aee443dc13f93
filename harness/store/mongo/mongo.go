// Package mongostore is the driver of MongoDB. Its paths are those of otherstore.
package mongostore

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"strconv"
	"strings"
	"time"

	"go.mongodb.org/mongo-driver/v2/bson"

	"github.com/idemstorm/idemstorm/harness/base/install"
	"github.com/idemstorm/idemstorm/harness/base/loopback"
	"github.com/idemstorm/idemstorm/harness/base/process"
	"github.com/idemstorm/idemstorm/harness/base/tempdir"
	"github.com/idemstorm/idemstorm/harness/facts/evidence"
	"github.com/idemstorm/idemstorm/harness/facts/schedule"
	"github.com/idemstorm/idemstorm/harness/store"
	otherstore "github.com/idemstorm/idemstorm/harness/store/other"
	"github.com/idemstorm/idemstorm/harness/target/peer"
)

// Driver starts a replica set of one server, since transactions need one.
var Driver = store.Driver{
	Name: "mongodb", Title: "MongoDB",
	Signs: peer.SignsOf("MongoDB"), Speaks: speaks, IsCluster: isReplicaSet, Data: exporter,
	Server: func(string) install.Server { return packaged },
	Start:  start,
	Join:   func(_ context.Context, spec store.Spec, url string) (store.Store, error) { return at(spec, url), nil },

	Steps: schedule.Other, Faults: store.Errors("MongoDB answers with the error", []string{refusedByAtlas}),
	CanRaise: func(_ string, at schedule.Step) bool { return onDocuments.MatchString(at.SQL) },
}

// refusedByAtlas is the error for an exceeded quota. A proxy sends it, so it ends no transaction, and no client repeats the command.
const refusedByAtlas = "8000"

// Homebrew trusts a formula of a tap only if the command names it in full. That holds for dependencies too.
const (
	serverFormula = "mongodb/brew/mongodb-community"
	toolsFormula  = "mongodb/brew/mongodb-database-tools"
)

var packaged = install.Server{
	Title: "MongoDB", Programs: []string{"mongod"}, Conda: "mongodb", Brew: serverFormula + " " + toolsFormula,
	VersionFlag: "--version", Packages: packages, Images: map[string]install.Version{"mongo": {Product: "MongoDB"}},
}

func packages(v install.Version) (conda, brew string) {
	if v.Major() < 5 {
		return "", ""
	}
	return fmt.Sprint("mongodb=", v.Major()), serverFormula + " " + toolsFormula
}

// Store is one server, with all its databases.
type Store struct {
	*otherstore.Store
	spec  store.Spec
	url   string
	names databaseNames

	// Both are nil if the server was started elsewhere.
	folder *tempdir.Folder
	server *process.Process
}

func at(spec store.Spec, url string) *Store {
	general := otherstore.At(spec, url)
	general.CompleteStep, general.CompleteOutcome = readCommand, readAnswer
	return &Store{Store: general, spec: spec, url: url}
}

const readyWithin = time.Minute

func start(ctx context.Context, spec store.Spec) (_ store.Store, err error) {
	program, err := packaged.From(spec.BinDir).Program(ctx)
	if err != nil {
		return nil, err
	}
	port, err := loopback.FreePort()
	if err != nil {
		return nil, fmt.Errorf("find a port for MongoDB: %w", err)
	}
	// Without directConnection, a client takes the address that the replica set names, and passes the proxy by.
	spec.Addr = loopback.Addr(port)
	s, log := at(spec, "mongodb://"+spec.Addr+"/idemstorm?directConnection=true"), filepath.Join(spec.Dir, strings.ToLower(spec.Name)+".log")
	defer func() {
		if err != nil {
			err = errors.Join(err, s.Close(ctx))
		}
	}()
	if s.folder, err = tempdir.New("idemstorm-mongodb-"); err != nil {
		return nil, err
	}
	s.server, err = process.Start(process.Spec{Path: program, Log: log, Args: []string{
		"--bind_ip", loopback.Host, "--port", strconv.Itoa(port), "--nounixsocket", "--dbpath", s.folder.Path,
		"--replSet", "idemstorm", "--wiredTigerCacheSizeGB", "0.25",
	}})
	if err != nil {
		return nil, err
	}
	ctx, cancel := context.WithTimeout(ctx, readyWithin)
	defer cancel()
	if err := s.becomePrimary(ctx); err != nil {
		return nil, fmt.Errorf("start MongoDB: %w: %s", err, process.End(log))
	}
	return s, nil
}

func (s *Store) becomePrimary(ctx context.Context) error {
	client, err := evidence.OpenMongo(s.url + "&serverSelectionTimeoutMS=500")
	if err != nil {
		return err
	}
	defer client.Disconnect(ctx)
	admin := client.Database("admin")
	config := bson.M{"_id": "idemstorm", "members": bson.A{bson.M{"_id": 0, "host": s.spec.Addr}}}
	return process.Poll(ctx, s.server.Exited(), func() bool {
		var hello struct {
			Primary bool   `bson:"ismaster"`
			Set     string `bson:"setName"`
		}
		if admin.RunCommand(ctx, bson.M{"isMaster": 1}).Decode(&hello) == nil && hello.Set == "" {
			_ = admin.RunCommand(ctx, bson.M{"replSetInitiate": config}) // the next look shows whether it worked
		}
		return hello.Primary
	})
}

// URL reaches the server without a proxy.
func (s *Store) URL() string { return s.url }

// IsUnique implements store.Upserter: a unique index has the fields. Without an answer, none is known.
func (s *Store) IsUnique(ctx context.Context, upsert string) bool {
	place, fields, _ := strings.Cut(strings.TrimSuffix(upsert, ")"), "(")
	database, collection, _ := strings.Cut(place, ".")
	client, err := evidence.OpenMongo(s.url)
	if err != nil {
		return false
	}
	defer client.Disconnect(context.WithoutCancel(ctx))
	found, err := evidence.HasUniqueIndex(ctx, client.Database(database).Collection(collection), strings.Split(fields, ","))
	return err == nil && found
}

// Hurry implements store.Hurrier: a transaction ends after three seconds. Unlike an SQL database, MongoDB keeps the
// transaction of a client that has died, by default for a minute. Until then the key of a correct service would get no
// final answer.
func (s *Store) Hurry(ctx context.Context) {
	if s.spec.Foreign {
		return
	}
	if client, err := evidence.OpenMongo("mongodb://" + s.spec.Addr); err == nil {
		// Other servers that speak this protocol lack the parameter.
		_ = client.Database("admin").RunCommand(ctx, bson.D{{Key: "setParameter", Value: 1}, {Key: "transactionLifetimeLimitSeconds", Value: 3}})
		_ = client.Disconnect(ctx)
	}
}

// Locate implements store.Queried.
func (s *Store) Locate(e *evidence.Stores) { e.Mongo = append(e.Mongo, s.URL()) }

// Close implements store.Store.
func (s *Store) Close(ctx context.Context) error {
	err := s.Store.Close(ctx)
	if s.server != nil {
		err = errors.Join(err, s.server.Kill())
	}
	if s.folder != nil {
		err = errors.Join(err, s.folder.Remove())
	}
	return err
}
