package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"time"

	"github.com/idemstorm/idemstorm/harness/facts/history"
)

// load describes the requests of a run. Every generator sends the same body and the same kind of header lines to the same handler.
type load struct {
	clients int           // workers, each with a connection; 0: as many as are needed
	rate    float64       // requests a second; 0 is a closed loop
	length  time.Duration // of a closed loop only about, for the driver
	expect  float64       // of a closed loop: requests a second that are expected
}

// result is the result of one run.
type result struct {
	requests int64
	seconds  float64
	cpu      time.Duration // of the generator's whole process, from its start to its end
	report   time.Duration // processor time of what made the figures of it afterwards, in other processes
	handler  time.Duration // processor time of the handler meanwhile
	late     []int64       // nanoseconds from when each request was due to when it was sent, where that is known
	times    times         // as the generator itself reports them
	response times         // from when a request was due; of the driver alone
	remark   string
}

func (f result) perSecond() float64 { return float64(f.requests) / f.seconds }

// times are nanoseconds.
type times struct{ p50, p99, most int64 }

// timesOf sorts ns.
func timesOf(ns []int64) times {
	if len(ns) == 0 {
		return times{}
	}
	slices.Sort(ns)
	return times{p50: ns[(len(ns)-1)/2], p99: ns[(99*len(ns)-1)/100], most: ns[len(ns)-1]}
}

// generator sends load; a run leaves nothing behind.
type generator struct {
	name string
	run  func(context.Context, *testbed, load) (result, error)
}

// unbounded is the driver's number of clients where clients are not bounded: more than are ever needed.
const unbounded = 2000

// driverRun runs the driver in a process of its own and reads the history that it wrote. Every request must be in the history with its answer.
func driverRun(ctx context.Context, s *testbed, l load) (result, error) {
	return runDriver(ctx, s.self, s, l)
}

// released is the driver in a build of this program from an earlier release.
func released(program string) generator {
	return generator{"release", func(ctx context.Context, s *testbed, l load) (result, error) {
		return runDriver(ctx, program, s, l)
	}}
}

func runDriver(ctx context.Context, program string, s *testbed, l load, flags ...string) (result, error) {
	path := filepath.Join(s.dir, "history.jsonl.gz")
	defer os.Remove(path)
	args := []string{"drive", "-target", s.url, "-history", path, "-clients", strconv.Itoa(l.clients)}
	if l.clients == 0 {
		args[len(args)-1] = strconv.Itoa(unbounded)
	}
	want := int(l.expect * l.length.Seconds())
	if l.rate > 0 {
		want = int(l.rate * l.length.Seconds())
		args = append(args, "-rate", fmt.Sprint(l.rate), "-length", l.length.String())
	} else {
		args = append(args, "-keys", strconv.Itoa(want))
	}
	out, cpu, err := command(ctx, program, append(args, flags...)...)
	if err != nil {
		return result{}, err
	}
	var o outcome
	if err := json.Unmarshal(out, &o); err != nil {
		return result{}, fmt.Errorf("driver: what it printed: %w", err)
	}
	f, err := fromHistory(path)
	if err != nil {
		return result{}, err
	}
	if f.requests != int64(want) {
		return result{}, fmt.Errorf("driver: the history holds %d answers to %d requests: %v", f.requests, want, o.Doubts)
	}
	f.seconds, f.cpu = o.Seconds, cpu
	if len(o.Doubts) > 0 {
		f.remark = o.Doubts[0]
	}
	return f, nil
}

// fromHistory reads exact times, not those of a histogram.
func fromHistory(path string) (f result, err error) {
	var service, response []int64
	for e, err := range history.Scan(path) {
		if err != nil {
			return result{}, err
		}
		a := e.Attempt
		if a == nil {
			continue
		}
		if a.Outcome != history.Returned || a.Status != created || len(a.Body) != len(answer) {
			return result{}, fmt.Errorf("driver: operation %d: %s, status %d, %d bytes", a.Op, a.Outcome, a.Status, len(a.Body))
		}
		f.requests++
		f.late = append(f.late, a.SentNS-a.IntendedNS)
		service = append(service, a.DoneNS-a.SentNS)
		response = append(response, a.DoneNS-a.IntendedNS)
	}
	if f.requests == 0 {
		return result{}, errors.New("driver: its history is empty")
	}
	f.times, f.response = timesOf(service), timesOf(response)
	return f, nil
}

const created = 201 // what the handler answers
