// Package cause explains a violation by the steps that led to it. It states what the steps show, and gives advice only
// if they show its precondition. It leaves out statements that it cannot read. No verdict depends on it.
package cause

import (
	"cmp"
	"regexp"
	"slices"
	"strings"

	"github.com/idemstorm/idemstorm/harness/facts/schedule"
)

// access is what one statement does with one table, key or service.
type access struct {
	schedule.Step
	number, ended int    // of its step, and of the step after which it had ended
	object        string // table, key in Redis, or call
	verb          string // of a write, such as INSERT; "" for a read
	claims        bool   // it writes only if nothing is there yet
	rows          int64  // that it found
	none          bool   // it found or changed nothing
	duplicate     bool   // a unique index refused it
	durable       int    // number of the step that committed it; 0 if none did
	undone        int    // number of the step that rolled it back
	read, wrote   values
	inTurn        inTurn
}

func (a *access) isSQL() bool { return a.Store.Traits().SQL }

// does compares the verb of a statement, or of a command on documents.
func (a *access) does(verb string) bool { return strings.EqualFold(a.verb, verb) }

func (a *access) isKey() bool { return a.Store.Traits().Keys }

// isRow reports whether a step works on rows, or on the documents of a collection.
func (a *access) isRow() bool { return a.isSQL() || a.Object != "" && !a.isMessage() }

func (a *access) isCall() bool { return a.Store == schedule.HTTP }

var (
	noise     = regexp.MustCompile(`'(?:[^']|'')*'|(?s:/\*.*?\*/)|--[^\n]*|["` + "`]")
	writing   = regexp.MustCompile(`(?i)(?:^|[()] ?)(insert|update|delete|replace) (?:ignore |into |from |only )*([\pL\d_.]+)`)
	reading   = regexp.MustCompile(`(?i)\b(?:from|join) ([\pL\d_.]+)`)
	claiming  = regexp.MustCompile(`(?i)\bon conflict\b.*\bdo nothing\b|^insert ignore\b|^insert .*\bnot exists\b|^h?setnx |^set .* nx\b`)
	ending    = regexp.MustCompile(`(?i)^(begin|start transaction|commit|end|savepoint|rollback(?: work)? to|rollback|abort)\b`)
	beginning = regexp.MustCompile(`(?i)^(begin|start transaction)\b`)
	noRows    = regexp.MustCompile(`^(?:[A-Z]+(?: 0)? 0|0 rows|\(nil\))$`)
	duplicate = []string{"23505", "1062"} // the errors of PostgreSQL and MySQL
)

// trace lists accesses in the order in which they ended.
type trace struct {
	all  []*access
	open map[connection][]*access // writes that wait for their commit; nil stands for a savepoint

	results bool // the steps come with their results
	partial bool // a step may have written or locked what is not listed
}

type connection struct {
	actor, number int
	store         schedule.Store
}

func newTrace(results bool) *trace { return &trace{results: results, open: map[connection][]*access{}} }

// add takes a step that has ended.
func (t *trace) add(e schedule.Ended, number, ended int) {
	a := access{Step: e.Step, number: number, ended: ended, rows: e.Rows, read: valuesOf(e.Read), wrote: valuesOf(e.Wrote)}
	switch {
	case a.Role != "" && !a.isMessage(): // a delivery and its settlement are no work
	case a.isSQL():
		t.addSQL(e, a)
	case a.Kind != schedule.Expire && a.Store != schedule.Memory && e.Code == "":
		t.addCommand(e, a)
	}
}

// addCommand takes a step to a store without transactions.
func (t *trace) addCommand(e schedule.Ended, a access) {
	verb, rest, _ := strings.Cut(a.SQL, " ")
	a.object, a.claims = a.SQL, claiming.MatchString(a.SQL)
	if a.isKey() {
		key, _, _ := strings.Cut(rest, " ")
		if a.object = key + " in " + a.Store.Traits().Title; strings.HasPrefix(verb, "EVAL") || verb == "MULTI;" {
			a.object = a.Store.Traits().Title
		}
		reply := strings.TrimPrefix(strings.Join(e.Tags, ""), "(integer) ")
		a.none = (!a.Writes || a.claims) && reply == "(nil)" || (a.claims || verb == "EXISTS") && reply == "0"
	}
	if a.Object != "" {
		a.object, a.none, a.duplicate = a.Object, e.None, e.Duplicate
	}
	if a.Writes {
		if a.verb = verb; !a.none {
			a.durable = a.ended
		}
	}
	t.all = append(t.all, &a)
}

func (t *trace) addSQL(e schedule.Ended, base access) {
	on, inTx := connection{base.Actor, base.Conn, base.Store}, base.InTransaction || base.Kind == schedule.Execute
	statements := strings.Split(strings.TrimRight(schedule.OneLine(noise.ReplaceAllString(base.SQL, "")), "; "), ";")
	if base.Kind == schedule.Commit {
		statements = nil
	}
	for i, sql := range statements {
		sql, tag := strings.TrimSpace(sql), ""
		if len(e.Tags) == len(statements) {
			tag = e.Tags[i]
		}
		switch strings.ToLower(ending.FindString(sql)) {
		case "begin", "start transaction":
			inTx = true
		case "commit", "end":
			t.finish(on, base.ended, e.Code == "" && tag != "ROLLBACK")
		case "rollback", "abort":
			t.finish(on, base.ended, false)
		case "savepoint":
			t.open[on] = append(t.open[on], nil)
		case "rollback to", "rollback work to": // to the first savepoint: in doubt, a write is not called durable
			t.open[on] = t.open[on][:slices.Index(t.open[on], nil)+1]
		default:
			a := base
			a.none = e.Code != "" || noRows.MatchString(tag) || !a.Store.Traits().Parsed && t.results && e.Rows == 0
			a.claims, a.duplicate = claiming.MatchString(sql), slices.Contains(duplicate, e.Code)
			if e.Code == "" || a.duplicate && len(statements) == 1 {
				t.addStatement(on, sql, a)
			}
		}
	}
	if !inTx || slices.Contains(conflicts, e.Code) && !slices.Contains(t.open[on], nil) { // a savepoint may keep earlier writes
		t.finish(on, base.ended, e.Code == "")
	}
}

func (t *trace) addStatement(on connection, sql string, base access) {
	writes := writing.FindAllStringSubmatchIndex(sql, -1)
	if len(writes) == 0 {
		for _, m := range reading.FindAllStringSubmatch(sql, -1) {
			a := base
			a.object = m[1]
			t.all = append(t.all, &a)
		}
	}
	for i, m := range writes {
		a := base
		// The result counts only the rows of the main statement. A part of a WITH is taken to have written if that has any.
		isPart := t.results && sql[m[0]] == '('
		if t.results && m[0] > 0 {
			end := len(sql)
			if i+1 < len(writes) {
				end = writes[i+1][0]
			}
			a.claims = claiming.MatchString(sql[m[2]:end])
		}
		t.partial = t.partial || isPart || !a.Writes // older schedules do not say what was committed
		if !a.Writes || isPart && (a.none || a.claims || a.read.sayNo()) {
			continue
		}
		a.verb, a.object = strings.ToUpper(sql[m[2]:m[3]]), sql[m[4]:m[5]]
		if t.all = append(t.all, &a); !a.none {
			t.open[on] = append(t.open[on], &a)
		}
	}
	t.partial = t.partial || base.Writes && len(writes) == 0 && !reading.MatchString(sql)
}

func (t *trace) finish(on connection, step int, committed bool) {
	for _, a := range t.open[on] {
		switch {
		case a == nil:
		case committed:
			a.durable = step
		default:
			a.undone = step
		}
	}
	delete(t.open, on)
}

func (t *trace) where(wanted func(*access) bool) []*access {
	return slices.DeleteFunc(slices.Clone(t.all), func(a *access) bool { return !wanted(a) })
}

// first returns nil if no access is wanted.
func (t *trace) first(wanted func(*access) bool) *access { return cmp.Or(t.where(wanted)...) }

// twin finds the same write by another request, if that was committed.
func (t *trace) twin(a *access) *access {
	return t.first(func(b *access) bool {
		return b.Actor != a.Actor && b.object == a.object && b.verb == a.verb && b.durable > 0
	})
}
