package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/idemstorm/idemstorm/harness/base/process"
	"github.com/idemstorm/idemstorm/harness/bench"
)

// endWithin bounds the rest of a cleanup, after the last measurement.
const endWithin = 15 * time.Minute

// cleanup compares traffic beside a running cleanup with the same traffic before and after. The cleanup is one process, which is paused while the
// quiet traffic is measured: between its statements it holds no locks.
func (r *retention) cleanup(ctx context.Context) (err error) {
	fmt.Printf("\nround   fresh orders, p99 ms: quiet  beside cleanup  quiet   p50 ms: quiet  beside cleanup  quiet\n")
	log := filepath.Join(r.dir, "cleanup.log")
	job, err := process.Start(process.Spec{Path: r.exe, Args: []string{"cleanup"}, Env: []string{"DATABASE_URL=" + r.full.Database.DSN}, Log: log})
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, job.Kill()) }()
	if err := job.Pause(); err != nil {
		return err
	}
	var before, beside, after []float64
	var ran time.Duration
	for round := range 2 * r.rounds {
		var got [3]reading
		for i := range got {
			if err := r.ready(ctx, r.full); err != nil {
				return err
			}
			begun := time.Now()
			if i == 1 {
				if err := job.Resume(); err != nil {
					return err
				}
			}
			if got[i], err = r.orders(ctx, r.full); err != nil {
				return fmt.Errorf("round %d: %w", round+1, err)
			}
			if i == 1 {
				if err := job.Pause(); err != nil {
					return err
				}
				ran += time.Since(begun)
			}
		}
		if ended(job) {
			break // within this round, which therefore does not count
		}
		before, beside, after = append(before, got[0].p99()), append(beside, got[1].p99()), append(after, got[2].p99())
		fmt.Printf("%5d   %27.1f %15.1f %6.1f   %13.1f %15.1f %6.1f\n", round+1, before[round], beside[round], after[round], got[0].p50(), got[1].p50(), got[2].p50())
	}
	rest := time.Now()
	if err := job.Resume(); err != nil {
		return err
	}
	select {
	case <-job.Exited():
	case <-ctx.Done():
		return ctx.Err()
	case <-time.After(endWithin):
		return fmt.Errorf("the cleanup had not ended after %v", endWithin)
	}
	said, err := os.ReadFile(log)
	if err := errors.Join(job.Err(), err); err != nil {
		return fmt.Errorf("cleanup: %w: %.300s", err, said)
	}
	fmt.Printf("%s in %v, of which %v were measured\n", strings.TrimSpace(string(said)), (ran + time.Since(rest)).Round(time.Second), ran.Round(time.Second))
	ratio := bench.Ratio(mean(before, after), beside)
	fmt.Printf("%-18s beside a cleanup over quiet %s   noise %s   %s\n", "fresh orders' p99", show(ratio), show(bench.Ratio(before, after)), bar{1.2, true}.verdict(ratio))
	return nil
}

func ended(p *process.Process) bool {
	select {
	case <-p.Exited():
		return true
	default:
		return false
	}
}
