package pgstore

import (
	"context"
	"slices"
	"strings"

	"github.com/idemstorm/idemstorm/harness/facts/schedule"
	"github.com/idemstorm/idemstorm/harness/store/statement"
	"github.com/idemstorm/idemstorm/harness/store/step"
	"github.com/idemstorm/idemstorm/harness/store/step/durable"
	pgwire "github.com/idemstorm/idemstorm/harness/wire/postgres"
)

// describe leaves the footprint to the interpreter: it depends on what the transaction and the other requests have done.
func (s *Store) describe(native *pgwire.Step) *step.Step {
	out := &step.Step{
		Store: schedule.Postgres, Conn: native.Conn.ID, Server: native.Conn.Server, SQL: native.SQL(), Native: native, Interpreted: s,
		Began:    native.TxStatus != 'I' || native.Of != nil,
		Params:   func() []string { return paramsOf(native) },
		Analysis: func(_ context.Context, out *step.Step) { Analyse(native, out) },
		Raises: func(sqlstate string) string {
			if native.CanRaise(sqlstate) {
				return sqlstate
			}
			return ""
		},
	}
	if s.DSN() != "" {
		out.Wait = step.Wait{Locks: s, Session: int32(native.Conn.PID)}
	}
	out.Wait.Limits = strings.Contains(out.SQL, "_timeout") || strings.Contains(out.SQL, "_TIMEOUT")
	switch {
	case len(native.Executes) > 0:
		out.Brief = out.SQL
	case len(native.Prepares) > 0:
		out.Brief = "prepare: " + native.Prepares[0].SQL
	default:
		out.Brief = native.Kind.String()
	}
	return out
}

// paramsOf is empty unless the proxy reads parameters.
func paramsOf(native *pgwire.Step) (values []string) {
	for _, executed := range native.Executes {
		for _, param := range executed.Params {
			if param.Value != nil {
				values = append(values, string(param.Value))
			}
		}
	}
	return values
}

// Analyse is the analysis of a step.
func Analyse(native *pgwire.Step, out *step.Step) {
	if native.Of != nil {
		out.Text, out.Neutral = "the commit of "+schedule.OneLine(native.Of.SQL()), true
		return
	}
	cs := Commands(native)
	out.Text, out.Form = schedule.OneLine(native.SQL()), statement.Form(native.SQL())
	out.Setup = len(cs) == 0 || Idle(native)
	out.Neutral = !slices.ContainsFunc(cs, func(c Command) bool {
		return c.Kind != statement.Begin && c.Kind != statement.Commit && c.Kind != statement.Abort
	})
	out.Writes = slices.ContainsFunc(cs, func(c Command) bool { return c.Kind == statement.Other || c.Writes() || len(c.Calls) > 0 })
	begins := slices.ContainsFunc(cs, func(c Command) bool { return c.Kind == statement.Begin })
	out.Splits = out.Writes && !begins && native.Kind == pgwire.Extended && native.TxStatus == 'I'
}

func (s *Store) result(_ *pgwire.Step, described *step.Step, o pgwire.Outcome) step.Outcome {
	out := step.Outcome{End: o.End, Tags: o.Tags, Code: o.Code, Rows: o.Rows, Row: o.Row, Native: o, After: durable.Committed}
	out.Message = o.Message
	out.Wrote = s.Catalog().Wrote(described.SQL, o.Tags...)
	out.Perhaps = out.Wrote && !slices.ContainsFunc(o.Tags, pgwire.ChangedRows)
	switch {
	case o.TxStatus != 'I' && step.Survives(o.End):
		out.After = durable.Open
	case o.TxStatus != 'I', o.Code != "", slices.Contains(o.Tags, "ROLLBACK"):
		out.After = durable.Undone
	}
	return out
}
