package claim

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"math"
	"path/filepath"
	"time"

	"github.com/idemstorm/idemstorm/harness/base/stats"
	"github.com/idemstorm/idemstorm/harness/bench"
	"github.com/idemstorm/idemstorm/harness/engine/loadgen"
	"github.com/idemstorm/idemstorm/harness/engine/workload"
	"github.com/idemstorm/idemstorm/harness/facts/contract"
	"github.com/idemstorm/idemstorm/harness/facts/history"
	"github.com/idemstorm/idemstorm/harness/target"
	"github.com/idemstorm/idemstorm/harness/testbed"
)

const (
	deadline = 10 * time.Second // of the server: a wait shows as a long latency, not as a refusal
	patience = 30 * time.Second // of the clients: longer than any wait of the server
)

// load is the server of a cell, and what is sent to it.
type load struct {
	bench    *Bench
	cell     bench.Cell
	db       *database
	server   *testbed.Testbed
	contract contract.Contract
	headers  func(endpoint string, user int64) string
	seed     uint64
	plays    uint64
}

// serve starts the server of a cell on its database. If counted is set, proxies follow its statements. The caller closes the server.
func (b *Bench) serve(ctx context.Context, c bench.Cell, pool int, counted bool) (*load, error) {
	t := b.Target
	t.Start.Env = map[string]string{timingVariable: "on"}
	if c.Series == bench.Unprotected {
		t.Start.Env["FLAG_IDEMPOTENCY_MIDDLEWARE"] = "off"
	}
	maps.Copy(t.Start.Env, b.Target.Start.Env)
	t, err := t.With(target.Settings{
		Strategy: b.Grid.Strategy(c.Series), HandlerDelay: c.Handler, Pool: pool, StorePool: pool, Deadline: deadline,
	}, "")
	if err != nil {
		return nil, err
	}
	db := b.databases[c.SyncCommit]
	server, err := testbed.Open(ctx, testbed.Options{
		Target: t, Program: b.Program, Dir: b.dir, Database: &db.Database, Accounts: &db.Accounts, Replicas: 1, Direct: !counted, Follow: counted,
	})
	if err != nil {
		return nil, err
	}
	return &load{bench: b, cell: c, db: db, server: server, contract: t.StatedContract(), headers: t.HeaderLines(db.Accounts)}, nil
}

// play sends phases to the server and reads the answers from the history.
func (l *load) play(ctx context.Context, phases []workload.Phase, progress loadgen.Progress) (*answers, error) {
	l.plays++
	p, err := workload.Build(workload.Input{
		Spec: workload.Spec{Phases: phases}, Contract: l.contract, Accounts: l.db.Accounts.Users, Target: l.server.Target,
		Seed: l.bench.Seed<<32 ^ l.seed<<2 ^ l.plays&3, // no other measurement and no warm-up has these keys
	})
	if err != nil {
		return nil, err
	}
	path := filepath.Join(l.bench.dir, "history.jsonl.gz")
	writer, err := history.Create(path)
	if err != nil {
		return nil, fmt.Errorf("open the history of a measurement: %w", err)
	}
	_, err = loadgen.Run(ctx, loadgen.Keeping(loadgen.Config{
		Plan: p.Traffic(), Targets: l.server.URLs(), Headers: l.headers, Writer: writer, Zero: time.Now(), Contract: l.contract, Progress: progress,
	}, timingHeader))
	if err := errors.Join(err, writer.Close()); err != nil {
		return nil, err
	}
	out := &answers{cell: l.cell, race: span{from: math.MaxInt64}, again: span{from: math.MaxInt64}}
	out.record = out.times.Recorder()
	raced := p.Count(0)
	for event, err := range history.Read(path) {
		if err != nil {
			return nil, fmt.Errorf("read the history of a measurement: %w", err)
		}
		if a := event.Attempt; a != nil {
			out.add(a, l.contract.Classify(a.Status, a.Marked, a.Body), a.Op <= raced)
		}
	}
	out.record.Flush()
	return out, nil
}

// answers sums up the answers of one play.
type answers struct {
	cell     bench.Cell
	times    stats.Set // one series for each role
	record   *stats.Recorder
	acked    int64 // answers that say that an order was placed
	requests int64 // of the race
	waited   int64 // losers that waited and then got the winner's answer
	failed   int64
	fresh    []int64 // times of the winners' answers, since the zero
	race     span
	again    span
}

// span is the time from the first request to the last answer, in nanoseconds since the zero.
type span struct{ from, until int64 }

func (s *span) add(a *history.Attempt) {
	s.from, s.until = min(s.from, a.SentNS), max(s.until, a.DoneNS)
}

func (s span) seconds() float64 { return float64(s.until-s.from) / float64(time.Second) }

// add counts an attempt. One that has neither an answer of its role nor a conflict counts as failed, and its time is left out: a refusal is quick.
func (p *answers) add(a *history.Attempt, answer contract.Answer, raced bool) {
	if raced {
		p.requests++
		p.race.add(a)
	} else {
		p.again.add(a)
	}
	if answer == contract.AnswerFresh {
		p.acked++
	}
	var role bench.Role
	switch {
	case a.Outcome != history.Returned:
	case raced && answer == contract.AnswerFresh:
		role = bench.Winner
		p.fresh = append(p.fresh, a.DoneNS)
	case raced && (answer == contract.AnswerInFlight || answer == contract.AnswerReplay):
		role = bench.Loser
		if answer == contract.AnswerReplay {
			p.waited++
		}
	case !raced && answer == contract.AnswerReplay:
		role = bench.Replay
	}
	if role == "" {
		p.failed++
		return
	}
	p.record.Record(series(p.cell, role), time.Duration(a.DoneNS-a.SentNS))
	if took, told := claimTime(a.Headers); told && role != bench.Replay {
		p.record.Record(series(p.cell, claimOf[role]), took)
	}
}

var claimOf = map[bench.Role]bench.Role{bench.Winner: bench.ClaimWon, bench.Loser: bench.ClaimTaken}
