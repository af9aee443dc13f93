package duty

import (
	"testing"

	"github.com/idemstorm/idemstorm/harness/facts/schedule"
)

func transferSteps(from, to string) []schedule.Step {
	step := func(sql, row string, as schedule.Access) schedule.Step {
		return schedule.Step{SQL: sql, Footprint: schedule.Footprint{Uses: []schedule.Use{{Of: "purses", Rows: row, As: as}}}}
	}
	return []schedule.Step{step("lock", from, schedule.Deletes), step("read", to, schedule.Sees), step("write", to, schedule.Locks)}
}

func TestOnlyAnotherLockBeforeTheSameReadExposesIt(t *testing.T) {
	usual := transferSteps("1", "2")
	reads := Sheltered(SharedReads(usual, usual))
	if len(reads) != 1 || !reads[0].Foreign {
		t.Fatalf("got %+v, want one read behind the lock of another row", reads)
	}
	for parties, want := range map[[2]string]bool{{"3", "2"}: true, {"1", "2"}: false, {"1", "3"}: false, {"3", "4"}: false} {
		got := reads[0].IsExposedIn(SharedReads(usual, transferSteps(parties[0], parties[1])))
		if got != want {
			t.Errorf("a transfer between %v exposes the read: %v, want %v", parties, got, want)
		}
	}
}

func TestAReadOfALockedRowIsNotForeign(t *testing.T) {
	steps := transferSteps("1", "1")
	reads := SharedReads(steps, steps)
	if len(reads) != 1 || reads[0].Foreign {
		t.Errorf("got %+v, want one read behind its own lock", reads)
	}
}

func TestALockMustNameOneRowAndNotTheOther(t *testing.T) {
	sender := Lasting([]byte(`{"id": 7, "bank": 3, "credit": 90}`), []byte(`{"id": 7, "bank": 3, "credit": 60}`))
	receiver := []byte(`{"id": 1, "bank": 3, "credit": 50}`)
	for lock, want := range map[string]bool{
		"lock $1 7": true, "SET lock:purse:7": true, "lock 7, 1": false, "lock bank 3": false, "lock all": false, "lock 90": false,
		"lock 7 LIMIT 1": true,
	} {
		steps := transferSteps("", "1")
		steps[0].SQL = lock
		if got := SharedReads(steps, steps)[0].FollowsLockOfOnly(sender, receiver); got != want {
			t.Errorf("%q locks only the sender: %v, want %v", lock, got, want)
		}
	}
}

func TestARouteThatMayRepeatStillOwesTheRaceOnAnOverwrittenRow(t *testing.T) {
	duties := Of(Execution{Repeats: true, Gaps: []Gap{{Obstacle: Overwritten, At: "purses.credit"}}})
	if len(duties) != 1 || duties[0].Status != Open || duties[0].IsAmong([]Kind{Pair}) {
		t.Errorf("got %+v, want one open duty that no other pair closes", duties)
	}
}
