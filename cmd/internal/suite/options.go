package suite

import (
	"errors"
	"fmt"
	"os"
	"strconv"
	"strings"
	"time"

	"github.com/idemstorm/idemstorm/cmd/internal/targetfile"
	"github.com/idemstorm/idemstorm/harness/facts/verdict"
	"github.com/idemstorm/idemstorm/harness/probe/run"
	"github.com/idemstorm/idemstorm/harness/stages"
	"github.com/idemstorm/idemstorm/harness/target"
	"github.com/idemstorm/idemstorm/reports/terminal"
	"github.com/idemstorm/idemstorm/scenarios"
	"github.com/idemstorm/idemstorm/target/zoo"
)

// Options are the flags of `run` and `merge`.
type Options struct {
	targetfile.Selection
	Suite, Variant, Strategy, Plan string
	Strict                         bool
	NoCanary                       bool
	DSN, BinDir                    string
	Replicas                       int
	Seed                           uint64
	Duration                       time.Duration
	Arrivals                       float64
	Pace                           *scenarios.Pace
	Gates                          Gates
	Queue, Share                   string
	Routes                         []string

	Out, JUnit, Metrics, Baseline string
	Quiet, Verbose, JSON          bool

	shared  []stages.Load     // the routes, as they are shared out
	part    *verdict.Share    // what --shard says
	skipped []terminal.NotRun // general scenarios that nobody has asked for, and that the target file does not support
}

// asksForBundled reports whether a flag chooses the bundled server over idemstorm.yaml.
func (f Options) asksForBundled() bool { return f.Bundled || f.Variant+f.Strategy != "" }

// check rejects invalid flags and combinations of flags.
func (f Options) check(chosen []namedScenario) error {
	switch {
	case f.Replicas < 0 || f.Replicas > 16:
		return fmt.Errorf("--replicas: %d is not between 1 and 16", f.Replicas)
	case f.Duration < 0:
		return fmt.Errorf("--duration: %v is negative", f.Duration)
	case f.Arrivals < 0:
		return fmt.Errorf("--rate: %v is negative", f.Arrivals)
	case f.File == "" && len(f.Owned) > 0:
		return errors.New("--i-own-this-target: needs --target")
	case f.File == "" && len(f.Routes) > 0:
		return errors.New("--route: needs --target")
	case f.Baseline != "" && f.Share != "":
		return errors.New("--baseline: a share has no verdict to compare; remove it, and use idemstorm compare after idemstorm merge")
	case f.Rate < 0 || f.Total < 0:
		return errors.New("--max-rate, --max-total: neither can be negative")
	case f.Replicas != 0 && f.Target.Running():
		return errors.New("--replicas: the service is already running; remove --replicas, and list the base URL of every replica under url")
	case f.Replicas > 1 && f.Target.Start.OneProcess:
		return fmt.Errorf("--replicas %d: the target file says one_process", f.Replicas)
	}
	if f.Variant != "" && f.File == "" {
		if _, err := zoo.Find(f.Variant); err != nil {
			return fmt.Errorf("--variant: %w", err)
		}
	}
	seen := map[string]bool{}
	for _, c := range chosen {
		if seen[c.Name] {
			return fmt.Errorf("%s is named twice; its results would overwrite each other", c.Name)
		}
		seen[c.Name] = true
	}
	return f.Gates.checkStop(chosen, f.Queue != "" || f.Share != "")
}

// checkShared reads --shard, and refuses what several machines cannot do together.
func (f *Options) checkShared() error {
	if f.Share == "" && f.Queue == "" {
		return nil
	}
	if f.Share != "" {
		number, of, found := strings.Cut(f.Share, "/")
		index, indexed := os.LookupEnv("JOB_COMPLETION_INDEX")
		n, err := strconv.Atoi(number)
		if number == "i" && indexed { // from 0
			n, err = strconv.Atoi(index)
			n++
		}
		total, wrong := strconv.Atoi(of)
		switch {
		case number == "i" && !indexed:
			return errors.New("--shard i/…: the variable JOB_COMPLETION_INDEX is not set; write a number, such as 1/4")
		case !found || errors.Join(err, wrong) != nil || n < 1 || n > total:
			return fmt.Errorf("--shard %s: write its number and how many there are, such as 2/4", f.Share)
		case f.Seed == 0:
			return errors.New("--shard: all shares need the same --seed, and each run another one")
		case f.Queue != "":
			return errors.New("--shard: the workers of a queue get their shares from it; remove --shard or --queue")
		}
		f.part = &verdict.Share{Number: n, Of: total}
		return run.CheckShared(f.Target)
	}
	loaded := f.Target // this process prepares the service, and the workers only send
	loaded.Seed, loaded.Reset = target.Command{}, target.Reset{}
	return run.CheckShared(loaded)
}
