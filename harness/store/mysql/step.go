package mysqlstore

import (
	"cmp"
	"context"
	"fmt"
	"strings"
	"sync"

	"github.com/idemstorm/idemstorm/harness/facts/schedule"
	"github.com/idemstorm/idemstorm/harness/store/statement"
	"github.com/idemstorm/idemstorm/harness/store/step"
	"github.com/idemstorm/idemstorm/harness/store/step/durable"
	"github.com/idemstorm/idemstorm/harness/wire"
	mysqlwire "github.com/idemstorm/idemstorm/harness/wire/mysql"
)

// Translate returns a controller as that of a proxy to this server.
func (s *Store) Translate(c step.Controller) mysqlwire.Controller {
	if c == nil {
		return nil
	}
	t := &translator{Translator: step.Translator[mysqlwire.Step, mysqlwire.Outcome]{To: c, Result: s.result}}
	t.Describe = func(native *mysqlwire.Step) *step.Step {
		out := s.Describe(native)
		out.Native, _ = t.bound.LoadAndDelete(native)
		if params, isBound := out.Native.(boundParams); isBound {
			out.Params = params.values
		}
		return out
	}
	return t
}

// boundParams is the Native of a prepared statement. It reads the values; nil stands for NULL.
type boundParams func() []*string

func (read boundParams) values() (values []string) {
	for _, value := range read() {
		if value != nil {
			values = append(values, *value)
		}
	}
	return values
}

type translator struct {
	step.Translator[mysqlwire.Step, mysqlwire.Outcome]
	bound sync.Map // the boundParams of each step, until it is described
}

// Bind is called by the proxy before Decide.
func (t *translator) Bind(native *mysqlwire.Step, params func() []*string) {
	t.bound.Store(native, boundParams(params))
}

// Describe returns a statement as a step.
func (s *Store) Describe(native *mysqlwire.Step) *step.Step {
	out := &step.Step{
		Store: schedule.MySQL, Conn: native.Conn, Server: native.Server, SQL: native.SQL, Text: native.SQL, Brief: native.SQL, Asks: native.SQL,
		Began: native.InTx, InTransaction: native.InTx || native.Manual, Wait: step.Wait{Locks: s, Session: int32(native.Thread)},
		Analysis: func(ctx context.Context, out *step.Step) { s.analyse(ctx, native, out) },
	}
	if native.SQL != "" {
		out.Raises = func(sqlstate string) string {
			code := cmp.Or(codes[sqlstate], sqlstate)
			if _, reads, _ := read(native); !mayRaise(code, native.SQL, !reads) {
				return ""
			}
			return code
		}
	}
	return out
}

// codes are the errors of MySQL that mean the same as an SQLSTATE of PostgreSQL.
var codes = map[string]string{"25006": "1290", "40001": "1213", "40P01": "1213", "55P03": "1205", "57014": "1317"}

// mayRaise reports whether the server can answer a statement with an error. One that begins or undoes a transaction
// waits for no lock, and a read-only server refuses only writes.
func mayRaise(code, sql string, writes bool) bool {
	if form := formOf(sql); durable.AbortForm.MatchString(form) || durable.BeginForm.MatchString(form) && !strings.Contains(form, ";") {
		return false
	}
	return writes || code != "1290"
}

// analyse lets two statements commute only if both are plain reads: a view, a trigger, a foreign key or a function may
// lead to any table, and MySQL's usual level, REPEATABLE READ, shows a transaction all tables as they were at its first
// read. For that reason the later plain reads of a transaction commute with everything.
func (s *Store) analyse(ctx context.Context, native *mysqlwire.Step, out *step.Step) {
	form, reads, counts := read(native)
	out.Form, out.Setup, out.Writes, out.Footprint = form, !counts, !reads, schedule.WriteFootprint("mysql")
	if native.SQL == "" {
		out.Text, out.Form = "a prepared statement that was not seen", "?"
	}
	if reads {
		out.Footprint = schedule.Reading("mysql")
	}
	if reads && counts && s.readsOwnView(ctx, native) {
		out.Footprint = schedule.Reading("mysql read view") // no step writes that
	}
	out.Neutral = durable.Controls(form) && !strings.Contains(form, ";")
	out.Counts = statement.CountsRows(native.SQL)
	out.Wait.Timed = strings.Contains(form, "get_lock")
	if isStatementBatch(form, *s.routines.Load()) {
		out.Caveat = "a race inside this step was not explored, because MySQL runs several statements for it; " +
			"`idemstorm run race` tests it: " + schedule.OneLine(native.SQL)
	}
}

func (s *Store) result(native *mysqlwire.Step, described *step.Step, o mysqlwire.Outcome) step.Outcome {
	s.views.ended(native, o)
	out := step.Outcome{End: o.End, Rows: o.Rows + int64(o.Affected), Row: o.Row(), After: after(native, o)}
	out.Wrote, out.Found = o.Code == 0 && o.Affected > 0, o.End == wire.InFlight
	switch {
	case o.Code != 0:
		out.Code = fmt.Sprint(o.Code)
	case o.Rows == 0 && o.Affected > 0:
		out.Tags = []string{fmt.Sprintf("%d changed", o.Affected)}
	case o.Rows > 0 || !described.Writes:
		out.Tags = []string{fmt.Sprintf("%d rows", o.Rows)}
	}
	return out
}

// after is where a statement leaves its transaction. An error does not tell, so the transaction counts as before.
func after(native *mysqlwire.Step, o mysqlwire.Outcome) durable.State {
	switch {
	case !step.Survives(o.End) && native.InTx && !durable.CommitForm.MatchString(native.SQL):
		return durable.Undone
	case o.End == wire.InFlight: // the database has got it
		return durable.Committed
	case o.InTx && step.Survives(o.End):
		return durable.Open
	case o.InTx, o.Code != 0, strings.HasPrefix(statement.Form(native.SQL), "rollback"):
		return durable.Undone
	}
	return durable.Committed
}
