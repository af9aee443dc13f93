package main

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"os"
	"runtime/pprof"
	"time"

	"github.com/idemstorm/idemstorm/harness/engine/loadgen"
	"github.com/idemstorm/idemstorm/harness/engine/workload"
	"github.com/idemstorm/idemstorm/harness/facts/history"
	"github.com/idemstorm/idemstorm/harness/target"
	"github.com/idemstorm/idemstorm/target/orderserver"
)

// loadSpec is one run of the driver. With a rate it is an open loop; otherwise it is a closed loop with a number of keys.
type loadSpec struct {
	target  string
	history string // path of the file to write
	clients int
	keys    int
	rate    float64
	length  time.Duration // of an open loop; bound of a closed one
	routes  bool          // see overRoutes
	flags   *flag.FlagSet
}

// outcome is what the driver's process prints.
type outcome struct {
	Seconds float64  `json:"seconds"` // from the first sending until the history is complete on disk
	Doubts  []string `json:"doubts"`
}

// longest is the largest number of operations in one phase of a plan.
const longest = 20_000_000

// phases is one phase, or several equal ones if there are too many operations for one.
func (a loadSpec) phases() []workload.Phase {
	ph := workload.Phase{Name: "bench", Shape: "traffic", Clients: a.clients}
	if a.rate > 0 {
		ph.Loop, ph.Rate, ph.Arrivals = workload.Open, a.rate, workload.Constant
		ph.For, ph.Bound = workload.Duration(a.length), workload.Duration(a.length+time.Minute)
		return []workload.Phase{ph}
	}
	out := make([]workload.Phase, (a.keys+longest-1)/longest)
	for i := range out {
		ph.Name = fmt.Sprintf("bench-%d", i+1)
		ph.Keys, ph.Bound = a.keys/len(out), workload.Duration(a.length)/workload.Duration(len(out))
		out[i] = ph
	}
	return out
}

// run plans, sends, and writes the whole history. planned is called before the first request.
func (a loadSpec) run(ctx context.Context, planned func()) (outcome, error) {
	orders, err := target.Embedded("orders", orderserver.TargetFile)
	if err != nil {
		return outcome{}, err
	}
	accounts := target.Accounts{Users: []target.Account{{ID: 1}, {ID: 2}}}
	in := workload.Input{Spec: workload.Spec{Phases: a.phases()}, Seed: 1, Contract: orders.StatedContract(), Accounts: accounts.Users, Target: orders}
	if a.routes {
		if in, err = overRoutes(in); err != nil {
			return outcome{}, err
		}
	}
	p, err := workload.Build(in)
	if err != nil {
		return outcome{}, err
	}
	headers := in.Target.HeaderLines(accounts)
	w, err := history.Create(a.history)
	if err != nil {
		return outcome{}, err
	}
	planned()
	zero := time.Now()
	result, err := loadgen.Run(ctx, loadgen.Config{
		Plan: p.Traffic(), Targets: []string{a.target}, Headers: headers, Writer: w, Zero: zero, Contract: in.Contract,
	})
	if err := errors.Join(err, w.Close(), ctx.Err()); err != nil {
		return outcome{}, err
	}
	return outcome{Seconds: time.Since(zero).Seconds(), Doubts: append(result.Doubts, result.Late...)}, nil
}

// set defines the flags of a run.
func (a *loadSpec) set(name string) *flag.FlagSet {
	a.flags = flag.NewFlagSet(name, flag.ContinueOnError)
	a.flags.StringVar(&a.target, "target", "", "base URL to drive")
	a.flags.StringVar(&a.history, "history", "", "file to write the history to")
	a.flags.IntVar(&a.clients, "clients", 32, "clients")
	a.flags.IntVar(&a.keys, "keys", 0, "operations of a closed loop, each with a key of its own")
	a.flags.Float64Var(&a.rate, "rate", 0, "operations a second of an open loop")
	a.flags.DurationVar(&a.length, "length", 5*time.Minute, "of an open loop; bound of a closed one")
	a.flags.BoolVar(&a.routes, "routes", false, "send to four routes, with tokens and prepared ids")
	return a.flags
}

func (a *loadSpec) parse(args []string) error {
	if err := a.flags.Parse(args); err != nil {
		return err
	}
	if a.target == "" || a.history == "" {
		return errors.New(a.flags.Name() + " needs -target and -history")
	}
	return nil
}

func runOnce(ctx context.Context, args []string) error {
	var a loadSpec
	profile := a.set("drive").String("profile", "", "file to write a processor profile of the sending to")
	if err := a.parse(args); err != nil {
		return err
	}
	var profiled bytes.Buffer
	var started error
	out, err := a.run(ctx, func() {
		if *profile != "" {
			started = pprof.StartCPUProfile(&profiled)
		}
	})
	if pprof.StopCPUProfile(); *profile != "" {
		err = errors.Join(err, started, os.WriteFile(*profile, profiled.Bytes(), 0o644))
	}
	if err != nil {
		return err
	}
	return json.NewEncoder(os.Stdout).Encode(out)
}
