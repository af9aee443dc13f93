package effect_test

import (
	"fmt"
	"reflect"
	"testing"
	"time"

	"github.com/idemstorm/idemstorm/harness/judge/effect"
)

// relayed is a request whose outbox row a relay has taken, and with done has also marked.
func relayed(kind effect.Kind, n int, lease string, done bool) effect.Window {
	row := func(lease, state string) []byte {
		return fmt.Appendf(nil, `{"id": %d, "created": "2001-09-09T01:46:40Z", "lease": %s, "state": %q}`, 40+n, lease, state)
	}
	write := func(was, is []byte) effect.Change {
		return effect.Change{Store: effect.Postgres, Tx: fmt.Sprint(n, len(was), len(is)), Table: "outbox", Row: fmt.Sprint(40 + n), Old: was, New: is}
	}
	w := ordered(kind, n)
	w.Changes = append(w.Changes, write(nil, row("null", "open")), write(row("null", "open"), row(lease, "open")))
	if done {
		w.Changes = append(w.Changes, write(row(lease, "open"), row(lease, "passed on")))
	}
	return w
}

func relayModel(lease string) *effect.Model {
	f := effect.Facts{Started: time.Unix(1e9, 0)}
	for n := range 3 {
		f.Controls = append(f.Controls, relayed(effect.Fresh, n, lease, true), ordered(effect.Repetition, n))
	}
	return effect.Classify(f)
}

func TestALeaseIsSetBackInItsOwnForm(t *testing.T) {
	for is, earlier := range map[string]string{
		`"2001-09-09T01:47:40.123456+00:00"`: `"2001-09-09T00:47:40.123456+00:00"`,
		`"2001-09-10 00:10:00"`:              `"2001-09-09 23:10:00"`,
		`1000000060`:                         `999996460`,
		`1000000060.25`:                      `999996460.25`,
		`"1000000060000"`:                    `"999996460000"`,
		`1000000060000000001`:                `999996460000000001`,
	} {
		w := relayed(effect.Tested, 5, is, false)
		want := []effect.Lease{{Table: "outbox", Times: []effect.LeaseTime{{Column: "lease", Is: is, Earlier: earlier}}}}
		if got := relayModel(is).Leases(w); !reflect.DeepEqual(got, want) {
			t.Errorf("%s: %v", is, got)
		}
		backdated := relayed(effect.Tested, 5, earlier, true).Changes
		if got := want[0].Undo(backdated[len(backdated)-1]); string(got.Old) != string(w.Changes[len(w.Changes)-1].New) {
			t.Errorf("%s: undone: %s", is, got.Old)
		}
	}
}

func TestOnlyATimeThatAJobKeepsForItselfInAnOpenRowIsALease(t *testing.T) {
	const lease = `"2001-09-09T01:47:40.123Z"`
	sent := relayed(effect.Tested, 5, lease, false)
	sent.Changes = append(sent.Changes, effect.Change{Store: effect.Calls, Table: "POST /parcels", New: []byte(`{"body": {"at": ` + lease + `}}`)})
	for name, w := range map[string]effect.Window{
		"the row is marked":       relayed(effect.Tested, 5, lease, true),
		"the value is no time":    relayed(effect.Tested, 5, `7`, false),
		"a call has had the time": sent,
	} {
		if got := relayModel(lease).Leases(w); got != nil {
			t.Errorf("%s: %v", name, got)
		}
	}
}

func TestOnlyATimeThatTheJobKeepsMayBeInTheKeyOfItsCall(t *testing.T) {
	const lease, renewed = `"2001-09-09T01:47:40Z"`, `"2001-09-09T01:47:45Z"`
	m := relayModel(lease)
	ended := m.Leases(relayed(effect.Tested, 5, lease, false))
	for name, c := range map[string]struct {
		lease, key string
		done, want bool
	}{
		"the time is kept":         {lease, "a1", true, true},
		"the time is written anew": {renewed, "a1", true, false},
		"the call has no key":      {lease, "", true, false},
		"the row is still open":    {lease, "a1", false, false},
	} {
		w := relayed(effect.Tested, 5, c.lease, c.done)
		w.Changes = append(w.Changes, effect.Change{Store: effect.Calls, Table: "POST /parcels", New: fmt.Appendf(nil, `{"key": %q}`, c.key)})
		if w.Ended = ended; m.MayRekey(w) != c.want {
			t.Errorf("%s: want %v", name, c.want)
		}
	}
}

// The job of an order queues a second one, and holds a row in a table of locks while it works.
func TestAJobThatQueuesTheNextExplainsItsMissingRow(t *testing.T) {
	const lock = `{"task": %d, "since": "2001-09-09T01:46:41Z"}`
	chain := func(kind effect.Kind, n, steps int) effect.Window {
		var all []effect.Change
		for _, id := range []int{10 * n, 10*n + 1} {
			write := func(table string, was, is []byte) {
				all = append(all, effect.Change{Store: effect.Postgres, Tx: fmt.Sprint(n, "-", len(all)), Table: table, Row: fmt.Sprint(id), Old: was, New: is})
			}
			task := func(state string) []byte { return fmt.Appendf(nil, `{"id": %d, "state": %q}`, id, state) }
			write("tasks", nil, task("open"))
			write("locks", nil, fmt.Appendf(nil, lock, id))
			write("locks", fmt.Appendf(nil, lock, id), nil)
			write("tasks", task("open"), task("done"))
		}
		w := ordered(kind, n)
		w.Changes = append(w.Changes, all[:steps]...)
		return w
	}
	f := effect.Facts{Started: time.Unix(1e9, 0), Declared: effect.Declared{Deferred: true}}
	for n := 1; n <= 3; n++ {
		f.Controls = append(f.Controls, chain(effect.Fresh, n, 8), ordered(effect.Repetition, n))
	}
	m := effect.Classify(f)
	for steps, want := range map[int]struct {
		open   bool
		leases int
	}{0: {false, 0}, 1: {true, 0}, 2: {true, 1}, 4: {false, 0}, 6: {true, 1}, 8: {false, 0}} {
		w := chain(effect.Tested, 5, steps)
		if w.Done = 1; m.HasOpenJobs(w) != want.open || len(m.Leases(w)) != want.leases {
			t.Errorf("after %d writes: open is %v, with the leases %v", steps, m.HasOpenJobs(w), m.Leases(w))
		}
	}
}
