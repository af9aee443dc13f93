package quick

import (
	"context"
	"crypto/rand"
	"encoding/json"
	"fmt"
	"net/http"
	"os"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/idemstorm/idemstorm/harness/engine/calibration"
	"github.com/idemstorm/idemstorm/harness/engine/pool"
	"github.com/idemstorm/idemstorm/harness/probe/exploration/rig"
	"github.com/idemstorm/idemstorm/harness/store/memory"
)

// relayed leaves a parcel to the relay. It also leaves a file in the folder SIGNAL, which that relay counts.
func (s *shop) relayed(w http.ResponseWriter, r *http.Request) {
	if dir := os.Getenv("SIGNAL"); dir != "" {
		_, _ = os.MkdirTemp(dir, "")
	}
	placed := order{r.Header.Get("Idempotency-Key"), 5}
	_, err := s.rows.Do(command(memory.Insert, "orders", placed.ID, placed), command(memory.Insert, "outbox", placed.ID, placed))
	if err != nil {
		w.WriteHeader(http.StatusServiceUnavailable)
	}
}

// relayAfter is a worker that sends nothing until a folder has a number of files, as in "3 in /folder".
func (s *shop) relayAfter(signal string) {
	count, dir, _ := strings.Cut(signal, " in ")
	needed, _ := strconv.Atoi(count)
	for range time.Tick(20 * time.Millisecond) {
		if files, _ := os.ReadDir(dir); len(files) < needed {
			continue
		}
		var next order
		reply, err := s.rows.Do(command(memory.First, "outbox", "", nil))
		if err == nil && json.Unmarshal(reply.Found, &next) == nil {
			_, _ = s.rows.Do(command(memory.Delete, "outbox", next.ID, nil), command(memory.Insert, "parcels", rand.Text(), next))
		}
	}
}

func TestAJobThatTheCheckHasSeenIsFoundAlthoughItsWorkerStartsAfterTheSearch(t *testing.T) {
	t.Parallel()
	const lines = "version: 6\nstores: {ROWS: memory-rows}\nrequest: {path: /relayed, body: '{}'}\neffects_within: 100ms\n" +
		"companions: [{name: relay, command: [%q], env: {RELAY_AFTER: %q}}]\n"
	explore := func(requests int, check *calibration.Check) *calibration.Explored {
		signal := t.TempDir()
		var learned calibration.Calibration
		series := rig.Series{Pool: pool.One(nil), Known: calibration.Calibration{Check: check}}
		series.Learn = func(news calibration.Calibration) { learned = learned.With(news) }
		shop := load(t, fmt.Sprintf(lines, os.Args[0], fmt.Sprint(requests, " in ", signal)), fmt.Sprintf("SIGNAL: %q", signal))
		t.Cleanup(func() {
			if err := series.Pool.Empty(context.Background()); err != nil {
				t.Error(err)
			}
		})
		open(t, series.Join(rig.Options{Target: shop, Requests: 2}))
		return learned.Explored
	}
	prompt := explore(0, nil)

	const firstAfterSearch = 11 // of all requests
	if missed := explore(firstAfterSearch, &calibration.Check{Meanings: prompt.Meanings}); len(missed.Stage.Jobs()) > 0 {
		t.Fatal("the first search has found the relay, so it must start at a later request")
	}
	slow := explore(firstAfterSearch, &calibration.Check{Meanings: prompt.Meanings, Controls: prompt.Controls})
	if jobs := slow.Stage.Jobs(); len(jobs) != 1 || !jobs[0].Works || !jobs[0].Polls {
		t.Errorf("the jobs are %+v, want the relay", jobs)
	}
}
