package preflight

import (
	"cmp"
	"context"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/idemstorm/idemstorm/harness/base/process"
	"github.com/idemstorm/idemstorm/harness/facts/result"
	"github.com/idemstorm/idemstorm/harness/target"
	"github.com/idemstorm/idemstorm/harness/target/project"
	"github.com/idemstorm/idemstorm/harness/testbed"
)

// This file looks for the worker of a project whose jobs stay in a queue.

// findWorkers keeps each command that takes the jobs of a further queue.
func (s *Setup) findWorkers() {
	t := s.Best.Target
	if len(s.Reached.Untaken) == 0 || s.Reached.Progress < Refused || !mayRunFound(t) {
		return
	}
	commands := s.untried(t.Project().Workers(t.Start.Command))
	for _, command := range commands[:min(len(commands), mostWays)] {
		fix := s.Best.workerFix(command, ", found: true")
		repair := Repair{Why: "No worker took the jobs.", Line: fix.Line(), edit: adding(fix)}
		c, done := s.Best.with(repair)
		if !done || len(s.Reached.Untaken) == 0 {
			continue
		}
		c, reached := s.prove(c)
		isTaken := func(queue string) bool { return !slices.Contains(reached.Untaken, queue) }
		hasQueued := reached.Routes >= s.Reached.Routes && (reached.Progress == Served || reached.Routes > 0)
		if hasQueued && slices.ContainsFunc(s.Reached.Untaken, isTaken) {
			s.Best, s.Reached = c, reached
		} else {
			s.reject(command, c, reached)
		}
	}
}

// isRunning reports whether a command line is that of the server or of a companion.
func isRunning(t target.Target, command string) bool {
	is := func(words []string) bool {
		line := strings.Replace(CommandLine(words), "npm start", "npm run start", 1)
		return line == command
	}
	return is(t.Start.Command) || slices.ContainsFunc(t.Companions, func(c target.Companion) bool { return is(c.Command) })
}

// workerFix is the entry of a companion with a free name. more are its further members, each after a comma.
func (c Candidate) workerFix(command, more string) result.Fix {
	name := "worker"
	for n := 2; regexp.MustCompile(`(?m)^[^#\n]*\bname: "?` + name + `\b`).MatchString(c.text); n++ {
		name = fmt.Sprint("worker_", n)
	}
	value := fmt.Sprintf("{name: %s, command: %s%s}", name, project.YAMLList(strings.Fields(command)), more)
	return result.Fix{If: command + " starts the worker", Field: "companions", Value: value, List: true}
}

func (s *Setup) adviseOnWorkers(f *Failure, p project.Project) {
	t := s.Best.Target
	likely := s.untried(p.Workers(t.Start.Command))
	example := s.Best.workerFix(cmp.Or(cmp.Or(likely...), "PROGRAM ARGUMENT"), "")
	f.Next = fmt.Sprintf("To test these jobs, write %s into %s", example.Line(), t.PathArgument())
	f.GoesOn, f.LastError, f.Logs = true, "", ""
	for _, command := range s.untried(append(likely, p.Scripts()...)) {
		f.Offers = append(f.Offers, s.Best.workerFix(command, ""))
	}
}

const (
	// seekWorkerAfter is how long a job waits before the set-up tries the workers of the project.
	seekWorkerAfter = 2500 * time.Millisecond
	// missWorkerAfter is how long it waits before the user is told. A companion that may be its worker gets as long.
	missWorkerAfter = 10 * time.Second
)

// watchJobs looks for a worker while the check waits for its first job. That costs a service with a worker nothing, and
// the check is the control: if its job is taken meanwhile, no worker was missing. The result waits for the search.
func (s starts) watchJobs(ctx context.Context, bed *testbed.Testbed) (await func()) {
	if s.failed == nil || s.target.Running() {
		return func() {}
	}
	checking, endOfCheck := context.WithCancel(ctx)
	untaken := func(waited time.Duration) (queues []string) {
		_ = process.Poll(checking, nil, func() bool { // the queues tell
			queues = testbed.UntakenJobs(bed, waited)
			return len(queues) > 0
		})
		return queues
	}
	patience := seekWorkerAfter
	if len(s.target.Companions) > 0 {
		patience = missWorkerAfter
	}
	var watching sync.WaitGroup
	began := time.Now()
	watching.Go(func() {
		queues := untaken(patience)
		if len(queues) == 0 {
			return
		}
		queuedAfter := min(time.Since(began)-patience, missWorkerAfter)
		setup := s.newSetup(ctx, Reached{Progress: Served, Untaken: queues, QueuedAfter: max(queuedAfter, 0)})
		_ = setup.Run(ctx) // only a refused request has remedies with errors
		switch {
		case ctx.Err() != nil, testbed.HaveWorkers(bed, queues):
		case setup.Best.Repairs != nil:
			s.repaired(setup.Best.Repairs)
		case len(untaken(missWorkerAfter)) > 0:
			s.failed(setup.Failure())
		}
	})
	return func() {
		endOfCheck()
		watching.Wait()
	}
}
