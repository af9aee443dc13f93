package mysqlstore

import (
	"context"
	"fmt"
	"maps"
	"strings"

	"github.com/idemstorm/idemstorm/harness/judge/effect"
	"github.com/idemstorm/idemstorm/harness/store/capture"
	"github.com/idemstorm/idemstorm/harness/store/mysql/binlog"
)

// write is one of a row. A new row has no before, and a deleted one has no after.
type write struct {
	table         capture.Table
	tx            string
	before, after []byte
	unchecked     bool // foreign keys were switched off
}

// eventReader makes committed changes from the events of one read of the binary log.
type eventReader struct {
	server    *mysqlServer
	listed    bool // the tables were listed after the last event was written
	committed []write
	prepared  map[string][]write // XA transactions, by their ids

	tx, xid    string
	open       []write
	savepoints map[string]int // lengths of open
}

func (s *mysqlServer) readLog(ctx context.Context) ([]effect.Change, error) {
	r := eventReader{server: s, prepared: maps.Clone(s.prepared), savepoints: map[string]int{}}
	err := s.log.read(ctx, s.db, func(file string, e binlog.Event) error { return r.event(ctx, file, e) })
	if err != nil {
		return nil, err
	}
	s.prepared = r.prepared
	var changes []effect.Change
	for _, w := range r.committed {
		changes = s.appendWrite(changes, w)
	}
	return changes, nil
}

func (r *eventReader) event(ctx context.Context, file string, e binlog.Event) (err error) {
	switch e.Kind {
	case binlog.Begin:
		r.tx = fmt.Sprint(file, ":", e.End)
		clear(r.savepoints)
	case binlog.Insert, binlog.Update, binlog.Delete:
		if t := r.server.loggedTable(e.Table); t != nil {
			r.open, err = t.appendRows(r.open, r.tx, e)
		}
	case binlog.Commit:
		r.commit()
	case binlog.Prepare:
		r.prepared[r.xid], r.open = r.open, nil
	case binlog.Query:
		if !r.control(e.Text) && !r.listed { // any other statement may define a table
			r.listed, err = true, r.server.followTables(ctx)
		}
	case binlog.Incident:
		return fmt.Errorf("the server could not write some changes to %s; check the free disk space", file)
	}
	return err
}

func (r *eventReader) commit() { r.committed, r.open = append(r.committed, r.open...), nil }

// control follows a statement that controls a transaction, and reports whether it was one. The server spells these
// itself. It logs undone writes if the transaction did something that it cannot undo, such as a write to MyISAM.
func (r *eventReader) control(statement string) bool {
	var name string
	is := func(prefix string) (found bool) {
		name, found = strings.CutPrefix(statement, prefix)
		name = strings.ToLower(name)
		return found
	}
	switch {
	case is("BEGIN"), is("XA START "):
	case is("COMMIT"):
		r.commit()
	case is("SAVEPOINT "):
		r.savepoints[name] = len(r.open)
	case is("ROLLBACK TO "):
		r.open = r.open[:min(r.savepoints[name], len(r.open))]
	case is("ROLLBACK"):
		r.open = nil
	case is("XA END "):
		r.xid = name
	case is("XA COMMIT "):
		r.committed = append(r.committed, r.prepared[name]...)
		delete(r.prepared, name)
	case is("XA ROLLBACK "):
		r.open = nil
		delete(r.prepared, name)
	default:
		return false
	}
	return true
}
