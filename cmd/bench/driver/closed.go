package main

import (
	"context"
	"flag"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/idemstorm/idemstorm/harness/bench"
)

// bars are the least ratios of the driver's requests a second to a peer's. wrk is written in C and records nothing.
var bars = map[string]float64{"release": 1, "vegeta": 2, "k6": 2.5, "wrk": 0.85}

// series are the runs of one generator: two in each round.
type series struct {
	generator
	rates  [2][]float64
	own    []float64 // processor time of the generator a request, in microseconds
	others []float64 // the handler's
	beside []float64 // share of the processors' time that the host took away or other processes used, in percent
}

// rate is the mean of a round's two runs.
func (s *series) rate() []float64 {
	out := make([]float64, len(s.rates[1]))
	for i := range out {
		out[i] = (s.rates[0][i] + s.rates[1][i]) / 2
	}
	return out
}

func closed(ctx context.Context, args []string) error {
	set := flag.NewFlagSet("closed", flag.ContinueOnError)
	folder := set.String("peers", "", "folder of the peers' programs")
	release := set.String("release", "", "this program as an earlier release builds it")
	only := set.String("only", "vegeta k6 wrk", "the peers to run")
	rounds := set.Int("rounds", 7, "rounds; every generator runs twice in each")
	l := load{}
	set.IntVar(&l.clients, "clients", 32, "workers of every generator")
	set.DurationVar(&l.length, "length", 3*time.Second, "of one run")
	return onTestbed(set, args, func(s *testbed) (err error) {
		found, missing := peers(*folder)
		all := []*series{{generator: generator{"driver", driverRun}}}
		if *release != "" {
			all = append(all, &series{generator: released(*release)})
		}
		unwanted := func(name string) bool { return !slices.Contains(strings.Fields(*only), name) }
		for _, g := range append(found, withRoutes) {
			if !unwanted(g.name) {
				all = append(all, &series{generator: g})
			}
		}
		fmt.Printf("closed loop: %d workers of each generator, %d rounds; in each every generator runs twice for %v, forth and back\n%s\n",
			l.clients, *rounds, l.length, machineLine())
		if l.expect, err = warmUp(ctx, s, l); err != nil {
			return err
		}
		order := slices.Clone(all)
		for i := range 2 * *rounds {
			for _, g := range order {
				f, d, err := s.runAndMeasureLoad(ctx, g.generator, l)
				if err != nil {
					return err
				}
				g.rates[i%2] = append(g.rates[i%2], f.perSecond())
				g.own = append(g.own, micros(f.cpu)/float64(f.requests))
				g.others = append(g.others, micros(f.handler)/float64(f.requests))
				g.beside = append(g.beside, 100*(d.stolen+d.others))
			}
			slices.Reverse(order)
		}
		printClosed(all, slices.DeleteFunc(missing, unwanted))
		return nil
	})
}

// warmUp measures the driver's requests a second, so that its runs can be planned as long as the others'.
func warmUp(ctx context.Context, s *testbed, l load) (float64, error) {
	l.length, l.expect = time.Second, 20_000
	f, err := driverRun(ctx, s, l)
	return f.perSecond(), err
}

func micros(d time.Duration) float64 { return float64(d) / float64(time.Microsecond) }

func printClosed(all []*series, missing []string) {
	fmt.Printf("\n%-10s  %-26s  %-26s  %-26s  %s\n", "", "requests/s", "generator CPU µs/request", "handler CPU µs/request", "disturbed %")
	for _, g := range all {
		fmt.Printf("%-10s  %-26s  %-26s  %-26s  %s\n", g.name, show("%.0f", bench.Median(g.rate())), show("%.1f", bench.Median(g.own)),
			show("%.1f", bench.Median(g.others)), show("%.1f", bench.Median(g.beside)))
	}
	fmt.Printf("\n%-16s  %-22s  %-22s  %s\n", "paired ratio", "requests/s", "generator CPU/request", "bar (requests/s)")
	for _, peer := range all[1:] {
		r, limit := bench.Ratio(peer.rate(), all[0].rate()), "none"
		if bar := bars[peer.name]; bar != 0 {
			limit = fmt.Sprintf("≥ %v: %s", bar, judge(r, r.Low >= bar, r.High < bar))
		}
		fmt.Printf("%-16s  %-22s  %-22s  %s\n", "driver / "+peer.name, show("%.2f", r), show("%.2f", bench.Ratio(peer.own, all[0].own)), limit)
	}
	fmt.Println("\nnoise floor: a generator's second runs over its first ones, which should be 1")
	for _, g := range all {
		fmt.Printf("%-16s  %s\n", g.name, show("%.2f", bench.Ratio(g.rates[0], g.rates[1])))
	}
	if len(missing) > 0 {
		fmt.Printf("\nmissing: %s; the comparisons with it are not made\n", strings.Join(missing, ", "))
	}
}

// show is a figure with its 95 % interval, or without one where the runs are too few for it.
func show(format string, i bench.Interval) string {
	if !i.Known {
		return fmt.Sprintf(format, i.Value)
	}
	return fmt.Sprintf(format+" ("+format+" to "+format+")", i.Value, i.Low, i.High)
}

// judge calls a bar met or missed only where the whole interval lies on one side of it.
func judge(i bench.Interval, met, missed bool) string {
	switch {
	case !i.Known:
		return "too few runs to say"
	case met:
		return "met"
	case missed:
		return "MISSED"
	}
	return "undecided, the interval includes the bar"
}
