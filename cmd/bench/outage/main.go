// Command outage is the measuring program of cmd/bench/outage.sh: the bundled server under a total outage of its key store, for as long as asked.
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"time"

	"github.com/idemstorm/idemstorm/harness/target"
	"github.com/idemstorm/idemstorm/harness/testbed"
	"github.com/idemstorm/idemstorm/harness/testbed/fault"
	"github.com/idemstorm/idemstorm/target/orderserver"
)

const (
	deadline = 2 * time.Second // the server's own
	before   = 3 * time.Second // of traffic before the outage
	after    = 5 * time.Second // of traffic after the heal
	users    = 2000
)

// outage is a server whose connection to the key store can be cut.
type outage struct {
	program string
	length  time.Duration
	rate    float64
	dir     string
	server  *testbed.Testbed
}

func main() {
	var o outage
	flag.StringVar(&o.program, "exe", "bin/idemstorm", "the program that serves")
	flag.DurationVar(&o.length, "length", time.Minute, "length of each outage")
	flag.Float64Var(&o.rate, "rate", 500, "requests a second")
	flag.Parse()
	kinds := flag.Args()
	if len(kinds) == 0 {
		kinds = []string{"path-refuse", "path-hang"}
	}
	met := true
	err := o.run(context.Background(), func(f outcome) {
		fmt.Print(f)
		met = met && len(f.missing()) == 0
	}, kinds...)
	if err != nil {
		fmt.Fprintln(os.Stderr, "outage:", err)
		os.Exit(2)
	}
	if !met {
		os.Exit(1)
	}
}

// run starts the server, and measures one outage of each kind.
func (o *outage) run(ctx context.Context, report func(outcome), kinds ...string) (err error) {
	if o.dir, err = os.MkdirTemp("", "idemstorm-outage-"); err != nil {
		return err
	}
	defer func() { err = errors.Join(err, os.RemoveAll(o.dir)) }()
	orders, err := target.Embedded("orders", orderserver.TargetFile)
	if err != nil {
		return err
	}
	if orders, err = orders.With(target.Settings{Pool: 24, StorePool: 24, Deadline: deadline}, ""); err != nil {
		return err
	}
	postgres, err := testbed.OpenPostgres(ctx, testbed.PostgresOptions{})
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, postgres.Close()) }()
	var faults []fault.Spec
	for _, kind := range kinds {
		faults = append(faults, fault.Spec{Kind: kind, At: before, For: o.length, On: fault.Store})
	}
	o.server, err = testbed.Open(ctx, testbed.Options{
		Target: orders, Program: o.program, Dir: o.dir, Postgres: postgres, Replicas: 1, Direct: true, Faults: faults,
		Population: target.UserSpec{Users: users, Cash: "1000000000.00", Seed: 1},
	})
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, o.server.Close(ctx)) }()
	for i, spec := range faults {
		f, err := o.measure(ctx, spec, uint64(i+1))
		if err != nil {
			return err
		}
		report(f)
	}
	return nil
}
