package effect_test

import (
	"fmt"
	"testing"
	"time"

	"github.com/idemstorm/idemstorm/harness/judge/effect"
	"github.com/idemstorm/idemstorm/harness/judge/invariant"
)

// judgeExecutions compares the changes of some executions with those of controls, in a window that has done operations.
func judgeExecutions(execute func(n int) []effect.Change, done int, tested ...int) invariant.Judgement {
	window := func(kind effect.Kind, n int) effect.Window {
		return effect.Window{Kind: kind, Key: fmt.Sprint("operation-", n), End: time.Unix(1e9, 0)}
	}
	f := effect.Facts{Started: time.Unix(1e9, 0), Declared: effect.Declared{NoEvidence: true}}
	for n := range 3 {
		fresh := window(effect.Fresh, n)
		fresh.Changes = execute(n)
		f.Controls = append(f.Controls, fresh, window(effect.Repetition, n))
	}
	m, w := effect.Classify(f), window(effect.Tested, tested[0])
	for _, n := range tested {
		w.Changes = append(w.Changes, execute(n)...)
	}
	w.Done = done
	j := invariant.JudgeEffects(m.Controls())
	j.Add(invariant.JudgeEffects(m.Compare(w)))
	return j
}

func TestAnOperationMayCloseTheRowThatTheOneBeforeHasAdded(t *testing.T) {
	const forgets = 20 // from here on, an execution leaves the old row open
	change := func(n int) (changes []effect.Change) {
		write := func(id int, was, is string) {
			row := func(state string) []byte {
				if state == "" {
					return nil
				}
				return fmt.Appendf(nil, `{"id": %d, "key": "operation-%d", "state": %q}`, 40+id, id, state)
			}
			changes = append(changes, effect.Change{
				Store: effect.Postgres, Tx: fmt.Sprint(n), Table: "plans", Row: fmt.Sprint(40 + id), Old: row(was), New: row(is),
			})
		}
		if n < forgets {
			write(n-1, "current", "replaced")
		}
		write(n, "", "current")
		return changes
	}
	if j := judgeExecutions(change, 3, 7, 8, 9); len(j.Violated)+len(j.Open) > 0 {
		t.Errorf("three operations in a row: %+v", j)
	}
	if j := judgeExecutions(change, 2, 7, 8, 9); len(j.Violated) == 0 {
		t.Error("three executions of two operations have passed")
	}
	if j := judgeExecutions(change, 2, forgets-1, forgets); len(j.Violated) == 0 {
		t.Error("two current rows have passed")
	}
}

func TestAListThatExpiresIsWorkIfNothingElseIs(t *testing.T) {
	add := func(n int) []effect.Change {
		items := func(n int) []byte { return fmt.Appendf(nil, `{"items": %d}`, n) }
		return []effect.Change{{Store: effect.Redis, Table: "Redis", Row: "cart", Old: items(n + 1), New: items(n + 2), Expires: true}}
	}
	if j := judgeExecutions(add, 1, 7); len(j.Violated)+len(j.Open) > 0 {
		t.Errorf("one line: %+v", j)
	}
	if j := judgeExecutions(add, 1, 7, 8); len(j.Violated) == 0 {
		t.Errorf("two lines for one operation: %+v", j)
	}
}

func TestAListIsWorkWhicheverControlsBeginOne(t *testing.T) {
	for _, lengths := range [][]int{{0, 0, 4}, {0, 4, 0}, {4, 0, 0}, {0, 4, 2}} {
		for _, tested := range []int{0, 3} {
			add := func(n int) []effect.Change {
				before, lines := tested, n-2 // executions 3 and 4 add one line and two
				if n < len(lengths) {
					before, lines = lengths[n], 1
				}
				c := effect.Change{Store: effect.Redis, Table: "Redis", Row: fmt.Sprint("basket:", n), Expires: true}
				c.New = fmt.Appendf(nil, `{"items": %d}`, before+lines)
				if before > 0 {
					c.Old = fmt.Appendf(nil, `{"items": %d}`, before)
				}
				return []effect.Change{c}
			}
			if j := judgeExecutions(add, 1, 3); len(j.Violated)+len(j.Open) > 0 {
				t.Errorf("controls at %v, one line after %d: %+v", lengths, tested, j)
			}
			if j := judgeExecutions(add, 1, 4); len(j.Violated) == 0 {
				t.Errorf("controls at %v, two lines after %d: %+v", lengths, tested, j)
			}
		}
	}
}
