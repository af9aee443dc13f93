//go:build live

package live

import (
	"slices"
	"strings"
	"testing"

	"github.com/idemstorm/idemstorm/harness/facts/result"
	"github.com/idemstorm/idemstorm/harness/facts/verdict"
	"github.com/idemstorm/idemstorm/harness/probe/preflight"
	"github.com/idemstorm/idemstorm/harness/target"
)

// payments is the target file of testdata for a mistake of the service, or for none.
func payments(t *testing.T, mistake string, changes ...string) target.Target {
	t.Helper()
	program := built(t, "payments")
	return targetOf(t, "testdata/payments/payments.yaml", append(changes, "MISTAKE", mistake, "./payments", program)...)
}

// outlastsHolds is the lifetime of a lock that must not expire while its request is held, also on a busy machine.
const outlastsHolds = "1m"

func TestWhatADuplicateIsToldInFlightIsJudgedWithoutASlowRequest(t *testing.T) {
	t.Parallel()
	for mistake, want := range map[string][]string{
		"": nil, "duplicate-refused": {"executed-not-refused", "answer-in_flight"},
	} {
		run := storm(t, payments(t, mistake, "400ms", outlastsHolds), "in-flight")
		if got := violated(run); !slices.Equal(got, want) {
			t.Errorf("mistake %q: violated %v, want %v: %+v", mistake, got, want, complaints(run))
		}
		if mistake == "" && len(complaints(run)) > 0 {
			t.Errorf("%+v", complaints(run))
		}
	}
}

// The service keeps its keys in memory and sends no statement, so that nothing can be held.
func TestWithoutAStatementOnlySlowRequestsShowWhatADuplicateIsTold(t *testing.T) {
	t.Parallel()
	if run := storm(t, profiled(t, "ietf", ""), "in-flight"); len(complaints(run)) > 0 {
		t.Errorf("with slow_body: %+v", complaints(run))
	}
	quick := profiled(t, "ietf", "", "slow_body:", "# slow_body:")
	got := complaints(storm(t, quick, "in-flight"))
	if len(got) != 2 || got[0].Status != result.Inconclusive || !strings.Contains(got[0].Why, "Write slow_body") {
		t.Errorf("without slow_body: %+v", got)
	}
}

func TestAWorkerThatOutlivesItsLockAndAPaymentWhoseAnswerWasNotSavedAreConvicted(t *testing.T) {
	t.Parallel()
	for mistake, want := range map[string][]string{
		"": nil, "no-fence": {"at-most-once", "zombie-fenced"}, "answer-saved-late": {"at-most-once"},
	} {
		run := storm(t, payments(t, mistake), "stalled-worker")
		for _, id := range want {
			if got := violated(run); !slices.Contains(got, id) {
				t.Errorf("mistake %q: violated %v, want %s", mistake, got, id)
			}
		}
		if mistake == "" && len(complaints(run)) > 0 {
			t.Errorf("%+v", complaints(run))
		}
	}
}

// Requests are held at their steps in Redis and MySQL as they are in PostgreSQL.
func TestRequestsAreHeldInEveryStore(t *testing.T) {
	t.Parallel()
	lockLives := func(lifetime string) target.Target {
		const redis = "redis: {address_env: REDIS_ADDR}"
		return targetOf(t, "testdata/locks/redis.yaml", "./locks", built(t, "locks"),
			"lock-that-stays", "lock-that-expires, LOCK_LIVES: "+lifetime, redis, redis+"\nlock_lifetime: "+lifetime+"\ncontract: {profile: ietf}")
	}
	for name, tested := range map[string]target.Target{"redis": lockLives(outlastsHolds), "mysql": bookings(t, "unique", "evidence:", "contract: {profile: ietf, in_flight: {does: waits}}\nevidence:")} {
		run := storm(t, tested, "in-flight")
		i := slices.IndexFunc(run.Verdict.Findings, func(f verdict.Finding) bool { return f.Invariant == "answer-in_flight" })
		if f := run.Verdict.Findings[i]; f.Status != result.Held || f.Looked == 0 || len(violated(run)) > 0 {
			t.Errorf("%s: %+v, violated %v", name, f, violated(run))
		}
	}
	inRedis := lockLives("600ms")
	if got := violated(storm(t, inRedis, "stalled-worker")); !slices.Contains(got, "at-most-once") {
		t.Errorf("a worker that outlives its lock in Redis: violated %v", got)
	}
	remark, err := preflight.MeasureLockLifetime(t.Context(), explored, inRedis, t.TempDir())
	if err != nil || !strings.Contains(remark.Text, "a retry took over after") {
		t.Errorf("%+v, %v", remark, err)
	}
}

func TestTheLifetimeOfALockIsMeasured(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		tested  target.Target
		expires bool
	}{{payments(t, "", "400ms", "4s"), true}, {orders(t), false}} {
		remark, err := preflight.MeasureLockLifetime(t.Context(), explored, c.tested, t.TempDir())
		if err != nil {
			t.Fatal(err)
		}
		if never := strings.Contains(remark.Text, "lock_lifetime: none"); remark.Kind != preflight.Works || never == c.expires {
			t.Errorf("%s: %+v", c.tested.Name, remark)
		}
	}
}
