package joblib

import (
	"context"
	"errors"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"testing/synctest"
	"time"
)

func TestEachBundledLibraryIsValid(t *testing.T) {
	for _, l := range Bundled() {
		if err := l.Validate(); err != nil {
			t.Errorf("%s: %v", l.Name, err)
		}
	}
}

func TestEachBundledLibrarySaysWithWhichVersionItWasChecked(t *testing.T) {
	entries, _ := files.ReadDir("libraries")
	for _, e := range entries {
		if text, _ := files.ReadFile("libraries/" + e.Name()); !regexp.MustCompile(`^# Checked against \S+ \d+\.\d+`).Match(text) {
			t.Errorf("%s does not begin with a version", e.Name())
		}
	}
}

func TestAnUnsupportedLibraryIsNamedUnlessADescriptionCoversIt(t *testing.T) {
	m := Memory{unsupported: map[string]string{"a:id": "Old", "b:id": "Old", "c:id": "Described"}, uses: []Use{newUse(&example, []string{"c"})}}
	if got := m.namesOfUnsupported(); !slices.Equal(got, []string{"Old"}) {
		t.Errorf("got %q", got)
	}
}

var example = Library{
	Name: "Jobs", Store: "redis", Find: "find", Count: "count", Hurry: "hurry", Release: "release",
	Records: []Record{{Name: "{{found}}:.*", With: []string{"tries"}}}, Steps: "^RPOP {{found}}:wait$",
}

func TestAWrongDescriptionIsRefusedByItsField(t *testing.T) {
	for field, spoil := range map[string]func(*Library){
		"name":            func(l *Library) { l.Name = "" },
		"store":           func(l *Library) { l.Store = "kafka" },
		"find":            func(l *Library) { l.Find = "" },
		"count":           func(l *Library) { l.Count = "" },
		"steps":           func(l *Library) { l.Steps = "(" },
		"records":         func(l *Library) { l.Records = nil },
		"records[0].name": func(l *Library) { l.Records = []Record{{Name: "["}} },
		"records[0].with": func(l *Library) { l.Records = []Record{{Name: "a", With: []string{"["}}} },
		"records[1].with": func(l *Library) { l.Records = []Record{l.Records[0], {Name: "a"}} },
	} {
		l := example
		if spoil(&l); l.Validate() == nil || !strings.HasPrefix(l.Validate().Error(), field+": ") {
			t.Errorf("%s: %v", field, l.Validate())
		}
	}
}

// oneQueue is a store with one queue of the example.
type oneQueue struct {
	waiting, running int
	later            int
	broken           bool
	ran              []string
}

func (q *oneQueue) EndScripts(context.Context) {}

func (q *oneQueue) RunScript(_ context.Context, script string, _ ...string) ([][]string, error) {
	switch q.ran = append(q.ran, script); {
	case script == "find":
		return [][]string{{"a.b"}}, nil
	case q.broken:
		return nil, errors.New("syntax error")
	case script == "count":
		return [][]string{{"mail", strconv.Itoa(q.waiting), strconv.Itoa(q.running), "0", strconv.Itoa(q.later)}}, nil
	}
	return nil, nil
}

func track(t *testing.T, q *oneQueue) *Tracker {
	tracker := NewTracker([]Library{example}, "", func(string) []Scripter { return []Scripter{q} }, new(Memory))
	tracker.Find(t.Context())
	return tracker
}

// wait looks at the backlog for a time, and returns the last one.
func wait(t *testing.T, tracker *Tracker, d time.Duration) (backlog int) {
	for began := time.Now(); time.Since(began) < d; time.Sleep(50 * time.Millisecond) {
		backlog = tracker.Backlog(t.Context())
	}
	return backlog
}

func TestAFoundNameIsNoPattern(t *testing.T) {
	tracker := track(t, &oneQueue{})
	if !tracker.Owns("a.b:1") || tracker.Owns("axb:1") || !tracker.Sends("rpop a.b:wait\n") || tracker.Sends("LPUSH a.b:wait\n") {
		t.Errorf("%+v", tracker.Uses())
	}
}

func TestRecordsAndStepsMayNameEachColumnOfAFoundRow(t *testing.T) {
	if got, want := fill(`{{found2}}x\{{{found}}\}{{found3}}`, "a", "b."), `b\.x\{a\}`; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}

func TestALeaseEndsOnlyAfterFaultsAndLaterThanAnyJobHasTaken(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		q := &oneQueue{running: 1}
		tracker := track(t, q)
		wait(t, tracker, 5*time.Second)
		q.running = 0
		wait(t, tracker, time.Second)
		tracker.ExpectFaults()
		q.running = 1
		if wait(t, tracker, 10*time.Second); slices.Contains(q.ran, "release") {
			t.Error("a slow job has lost its lease")
		}
		if wait(t, tracker, 10*time.Second); !slices.Contains(q.ran, "release") {
			t.Error("a job that stalls has kept its lease")
		}
	})
}

func TestAQueueWithoutAWorkerIsNamedAndAwaitedOnce(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		q := &oneQueue{waiting: 1}
		tracker := track(t, q)
		if n := wait(t, tracker, takenWithin/2); n != 1 || !slices.Contains(q.ran, "hurry") {
			t.Errorf("backlog %d after %v", n, q.ran[:8])
		}
		wait(t, tracker, takenWithin)
		q.waiting++
		if n, gaps := tracker.Backlog(t.Context()), tracker.Gaps(); n != 0 || !slices.Equal(gaps.Unattended, []string{"Jobs queue mail"}) {
			t.Errorf("backlog %d, %+v", n, gaps)
		}
	})
}

func TestAServiceHasNoWorkerOnlyWhileNoJobWasTaken(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		q := &oneQueue{waiting: 1}
		tracker := track(t, q)
		wait(t, tracker, takenWithin/2)
		early := tracker.NoWorker()
		wait(t, tracker, takenWithin)
		late := tracker.NoWorker()
		q.waiting, q.running = 0, 1
		tracker.Backlog(t.Context())
		if early || !late || tracker.NoWorker() {
			t.Errorf("during the wait %v, after it %v, with a running job %v", early, late, tracker.NoWorker())
		}
	})
}

func TestAQueueThatARewindHasEmptiedHasNoWorker(t *testing.T) {
	const mail = "Jobs queue mail"
	q := new(oneQueue)
	tracker := track(t, q)
	rewind := tracker.Checkpoint()
	q.waiting = 1
	tracker.Backlog(t.Context())
	q.waiting = 0
	rewind()
	tracker.Backlog(t.Context())
	if tracker.Attended(mail) {
		t.Error("the rewind counts as a worker")
	}
	for _, waiting := range []int{1, 0} {
		q.waiting = waiting
		tracker.Backlog(t.Context())
	}
	if !tracker.Attended(mail) {
		t.Error("a job has left the queue, and that shows no worker")
	}
}

func TestAQueueIsNamedIfItGetsAnotherJobThatIsDueAfterTheTest(t *testing.T) {
	for _, c := range []struct {
		before, after oneQueue
		want          []string
	}{
		{oneQueue{later: 1}, oneQueue{later: 2}, []string{"Jobs queue mail"}},
		{oneQueue{}, oneQueue{later: 1}, []string{"Jobs queue mail"}},
		{oneQueue{later: 1}, oneQueue{later: 1}, nil},
		{oneQueue{later: 2}, oneQueue{later: 1}, nil},
		{oneQueue{later: 1}, oneQueue{later: 1, waiting: 1}, nil}, // that job runs, and its work is compared
	} {
		q := c.before
		grown := track(t, &q).WatchLater(t.Context())
		if q = c.after; !slices.Equal(slices.Sorted(maps.Keys(grown())), c.want) {
			t.Errorf("from %+v to %+v: %v", c.before, c.after, grown())
		}
	}
	if got := (*Tracker)(nil).WatchLater(t.Context())(); len(got) > 0 {
		t.Errorf("without a tracker: %v", got)
	}
}

func TestAScriptThatHasNeverWorkedIsReported(t *testing.T) {
	q := &oneQueue{broken: true}
	tracker := track(t, q)
	if tracker.Backlog(t.Context()); !slices.Equal(tracker.Gaps().Errors, []string{"the script count of Jobs failed: syntax error"}) {
		t.Errorf("%+v", tracker.Gaps())
	}
	for _, q.broken = range []bool{false, true} { // the second time, the store is down
		if tracker.Backlog(t.Context()); len(tracker.Gaps().Errors) > 0 {
			t.Errorf("%+v", tracker.Gaps())
		}
	}
}

func TestALibraryWhoseTableIsTheEvidenceIsNotFollowed(t *testing.T) {
	for _, c := range []struct {
		library, evidence string
		followed          bool
	}{
		{"River", `SELECT id, key FROM river_job WHERE state = 'cancelled'`, false},
		{"River", `SELECT o.id, j.key FROM orders o join a.b."river_job" j ON true`, false},
		{"River", `SELECT id, river_job AS key FROM orders`, true},
		{"River", `SELECT id, key FROM river_job_results`, true},
		{"Sidekiq", `SELECT id, key FROM schedule`, true}, // the name of one of its keys
	} {
		l := Bundled()[slices.IndexFunc(Bundled(), func(l Library) bool { return l.Name == c.library })]
		l.Find = "find"
		tracker := NewTracker([]Library{l}, c.evidence, func(string) []Scripter { return []Scripter{&oneQueue{}} }, new(Memory))
		tracker.Find(t.Context())
		if (len(tracker.Uses()) > 0) != c.followed || (len(tracker.Gaps().Counted) == 0) != c.followed {
			t.Errorf("%s: %+v, %+v", c.evidence, tracker.Uses(), tracker.Gaps())
		}
	}
}
