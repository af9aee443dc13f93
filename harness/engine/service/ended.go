package service

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"time"

	"github.com/idemstorm/idemstorm/harness/base/process"
	"github.com/idemstorm/idemstorm/harness/base/throttle"
	"github.com/idemstorm/idemstorm/harness/facts/verdict"
	"github.com/idemstorm/idemstorm/harness/testbed"
)

// endsWithin bounds the wait for the end of a process whose connections have closed: npm or a shell ends after its server.
const endsWithin = 2 * time.Second

// WithLastWords adds to an error the end of the log of a process that has died. Call it before the testbed is closed.
// A connection to a store of the user explains any error, and is one itself. So does a rate limit.
func WithLastWords(ctx context.Context, bed *testbed.Testbed, err error) error {
	if limit := (throttle.Error{}); errors.As(err, &limit) {
		return fmt.Errorf("%w: %w", ErrTargetFile, limit)
	}
	if bed == nil || len(bed.Replicas) == 0 {
		return err
	}
	if stop := bed.Check(); stop != nil || err == nil {
		return stop
	}
	answers := errors.Is(err, ErrTargetFile)
	ctx, cancel := context.WithTimeout(ctx, endsWithin)
	defer cancel()
	_ = process.Poll(ctx, nil, func() bool {
		for _, replica := range slices.Concat(bed.Replicas, bed.Companions) {
			if status, _ := replica.ExitStatus(); status.ByItself {
				how := verdict.Crash{Code: status.Code, Signal: status.Signal}.ExitStatus()
				err = fmt.Errorf("%w; %s has ended (%s); %s", err, replica.Name(), how, process.End(replica.Log()))
				return true
			}
		}
		return answers
	})
	return bed.Guard().Explain(err)
}

// Processes is "1 process" or "2 processes".
func Processes(n int) string {
	if n == 1 {
		return "1 process"
	}
	return strconv.Itoa(n) + " processes"
}
