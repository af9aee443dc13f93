package explore

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/go-sql-driver/mysql"

	"github.com/idemstorm/idemstorm/harness/schedule"
	"github.com/idemstorm/idemstorm/harness/wire"
	mysqlwire "github.com/idemstorm/idemstorm/harness/wire/mysql"
)

// MySQLGate makes a controller for one proxy to MySQL. owner is the actor whose connections it sees, from 0, or Shared.
func (s *Stage) MySQLGate(owner int) mysqlwire.Controller {
	return s.Process("", "", owner).MySQLGate()
}

// MySQLGate makes a controller for one of the process's proxies to MySQL.
func (p *Process) MySQLGate() mysqlwire.Controller { return &mysqlGate{p.gate()} }

type mysqlGate struct{ gate }

var (
	// sqlNoise are literals, quoted names and comments, from left to right: one may hold the signs of another.
	sqlNoise  = regexp.MustCompile(`'(?:[^'\\]|\\.|'')*'|"(?:[^"\\]|\\.|"")*"|` + "`[^`]*`" + `|(?s:/\*.*?\*/)|(?:--\s|#)[^\n]*`)
	sqlNumber = regexp.MustCompile(`\b\d+(?:\.\d+)?\b`)
	sqlCall   = regexp.MustCompile(`\b(\w+)\s*\(`)
	sqlLocks  = regexp.MustCompile(`\bfor (?:update|share)\b|\bin share mode\b|\binto\b`)
)

// harmless are functions, and words before a parenthesis, that read no table and change nothing.
var harmless = strings.Fields(`abs all and any as avg binary by case cast ceil ceiling char_length coalesce concat concat_ws connection_id convert count current_timestamp current_user
	database date date_add date_format date_sub day distinct else exists extract floor found_rows from_unixtime greatest group_concat having hex if ifnull in interval join json_extract
	json_object json_unquote last_insert_id lcase least left length lower ltrim max md5 min mod month not now nullif on or over replace right round row_count rtrim schema select session_user sha1
	sha2 substr substring sum then trim truncate ucase unhex unix_timestamp upper user using utc_timestamp uuid values version when where year`)

// formOf is a statement without its literals, comments and names in quotes, in lower case.
func formOf(sql string) string {
	text := sqlNoise.ReplaceAllStringFunc(sql, func(noise string) string {
		switch {
		case strings.HasPrefix(noise, "/*!"): // the server runs it
			return " " + strings.TrimRight(strings.TrimLeft(noise, "/*!0123456789"), "*/") + " "
		case noise[0] == '/' || noise[0] == '-' || noise[0] == '#':
			return " "
		case noise[0] == '`':
			return strings.Trim(noise, "`")
		}
		return "?"
	})
	return strings.TrimRight(strings.ToLower(strings.Join(strings.Fields(sqlNumber.ReplaceAllString(text, "?")), " ")), "; ")
}

// describe returns a statement as schedules show it. Two statements commute only if both are plain reads: a view, a trigger, a foreign key or a function may lead to
// any table, and MySQL's usual level, REPEATABLE READ, shows a transaction all tables as they were at its first read. counts is false for a statement that no
// other session can observe.
func (g *mysqlGate) describe(s *mysqlwire.Step) (out schedule.Step, counts bool) {
	form, reads, counts := readMySQL(s)
	out = schedule.Step{Kind: schedule.Statement, Store: schedule.MySQL, SQL: s.SQL, Form: form}
	if s.SQL == "" {
		out.SQL, out.Form = "a prepared statement that was not seen", "?"
	}
	if !counts {
		return out, false
	}
	f := schedule.WriteFootprint("mysql")
	if reads {
		f = schedule.Reading("mysql")
	}
	out.Writes, out.InTransaction = !reads, s.InTx || s.Manual
	g.stage.learn(f, "")
	out.Footprint = g.stage.sharedPart(f)
	return out, true
}

// readMySQL returns the form of a statement, and whether it is a plain read. counts is explained at describe.
func readMySQL(s *mysqlwire.Step) (form string, reads, counts bool) {
	form = formOf(s.SQL)
	word, _, _ := strings.Cut(form, " ")
	alone := !strings.Contains(form, ";")
	calls := slices.ContainsFunc(sqlCall.FindAllStringSubmatch(form, -1), func(m []string) bool { return !slices.Contains(harmless, m[1]) })
	reads = alone && word == "select" && !calls && !sqlLocks.MatchString(form)
	switch {
	case !alone || calls:
	case slices.Contains([]string{"set", "show", "use", "begin", "savepoint", "release"}, word) && !strings.Contains(form, "select") && !strings.Contains(form, "autocommit"),
		word == "start" && !strings.Contains(form, "snapshot"), reads && !strings.Contains(form, " from "), (word == "rollback" || word == "commit") && !s.InTx:
		return form, reads, false
	case word == "set" && !s.InTx: // it turns autocommit on or off
		return form, reads, false
	}
	return form, reads, true
}

// Decide holds a statement until the schedule releases it.
func (g *mysqlGate) Decide(ctx context.Context, s *mysqlwire.Step) wire.Action {
	if g.ignores() {
		return wire.Action{}
	}
	step, counts := g.describe(s)
	if !counts {
		return wire.Action{}
	}
	if r := g.stage.current.Load(); r != nil && g.owner() != Unowned && isStatementBatch(step.Form, g.stage.routines) {
		r.mu.Lock()
		r.note("a race inside this step was not explored, because MySQL runs several statements for it; `idemstorm run race` tests it: " + schedule.OneLine(step.SQL))
		r.mu.Unlock()
	}
	return g.decideOther(ctx, &heldStep{step: step, raw: s, conn: connection{g.number, s.Conn}, pid: -int32(s.Thread), asks: s.SQL})
}

// routinesSQL lists the stored functions that write.
const routinesSQL = `SELECT lower(routine_name) FROM information_schema.routines
WHERE routine_schema = database() AND routine_type = 'FUNCTION' AND lower(routine_definition) REGEXP 'insert|update|delete|replace +into|call'`

// isStatementBatch reports whether a message calls a procedure or one of the routines, or has several statements of which one keeps a result for another.
func isStatementBatch(form string, routines []string) bool {
	return strings.HasPrefix(form, "call ") || strings.Contains(form, ";") && (strings.Contains(form, "@") && strings.Contains(form, "select") || strings.Contains(form, "call ")) ||
		slices.ContainsFunc(sqlCall.FindAllStringSubmatch(form, -1), func(m []string) bool { return slices.Contains(routines, m[1]) })
}

// Ended tells the schedule how a statement ended.
func (g *mysqlGate) Ended(s *mysqlwire.Step, outcome mysqlwire.Outcome) {
	ofJob := g.stage.jobs.left(s, func() ending { return mysqlEnding(s, outcome) })
	r := g.stage.current.Load()
	if r == nil {
		if _, _, counts := readMySQL(s); counts {
			g.noteEnd(ofJob)
		}
		return
	}
	if resume := r.mysqlEnded(connection{g.number, s.Conn}, s, outcome); resume != nil {
		<-resume
	}
}

func (r *scheduleRun) mysqlEnded(w connection, s *mysqlwire.Step, outcome mysqlwire.Outcome) (resume <-chan struct{}) {
	r.mu.Lock()
	defer r.mu.Unlock()
	session := r.session(w)
	session.inTx, session.wrote = outcome.InTx, outcome.InTx && (session.wrote || outcome.Affected > 0)
	h := r.steps[s]
	if h == nil {
		return nil
	}
	ended := schedule.Ended{End: outcome.End.String(), Rows: outcome.Rows + int64(outcome.Affected)}
	switch {
	case outcome.Code != 0:
		ended.Code = fmt.Sprint(outcome.Code)
	case outcome.Rows > 0 || !h.step.Writes:
		ended.Tags = []string{fmt.Sprintf("%d rows", outcome.Rows)}
	case outcome.Affected > 0:
		ended.Tags = []string{fmt.Sprintf("%d changed", outcome.Affected)}
	}
	r.noteReply(h, fmt.Sprint(ended.Tags, ended.Code))
	return r.end(h, withValues(ended, s.SQL, outcome.Row(), nil))
}

// MySQL lists who waits in a table. MariaDB, which lacks it, shows waiting transactions in a text. Its tables of information_schema would show the same a tenth of a
// second later.
const waitingForRows = `SELECT DISTINCT t.processlist_id FROM performance_schema.data_lock_waits w JOIN performance_schema.threads t ON t.thread_id = w.requesting_thread_id`

const noSuchTable = 1146

var (
	transactions = regexp.MustCompile(`(?m)^---TRANSACTION `)
	waitingTx    = regexp.MustCompile(`(?m)^LOCK WAIT `)
	threadID     = regexp.MustCompile(`(?:MySQL|MariaDB) thread id (\d+)`)
)

// waitingInMySQL returns the threads that wait for a lock, as negative numbers.
func waitingInMySQL(ctx context.Context, db *sql.DB) (waiting []int32, err error) {
	ids, err := firstColumn(ctx, db, waitingForRows, func(map[string]string) bool { return true })
	if refused := (*mysql.MySQLError)(nil); errors.As(err, &refused) && refused.Number == noSuchTable {
		ids, err = waitingInMariaDB(ctx, db)
	}
	if err != nil {
		return nil, fmt.Errorf("ask which transactions wait: %w", err)
	}
	// Others wait for a table, or for a lock that has a name. The list in information_schema would be an error if a statement had binary values.
	sessions, err := firstColumn(ctx, db, "SHOW PROCESSLIST", func(session map[string]string) bool {
		return session["State"] == "User lock" || strings.HasPrefix(session["State"], "Waiting for table")
	})
	if err != nil {
		return nil, fmt.Errorf("ask which sessions wait: %w", err)
	}
	for _, id := range append(ids, sessions...) {
		if n, err := strconv.ParseInt(id, 10, 32); err == nil {
			waiting = append(waiting, int32(-n))
		}
	}
	return waiting, nil
}

func waitingInMariaDB(ctx context.Context, db *sql.DB) (ids []string, err error) {
	var kind, name, status string
	if err := db.QueryRowContext(ctx, "SHOW ENGINE INNODB STATUS").Scan(&kind, &name, &status); err != nil {
		return nil, err
	}
	for _, transaction := range transactions.Split(status, -1)[1:] {
		if m := threadID.FindStringSubmatch(transaction); m != nil && waitingTx.MatchString(transaction) {
			ids = append(ids, m[1])
		}
	}
	return ids, nil
}

// firstColumn returns the first column of the rows that are wanted. Values are "" for NULL.
func firstColumn(ctx context.Context, db *sql.DB, query string, wanted func(row map[string]string) bool) (values []string, err error) {
	rows, err := db.QueryContext(ctx, query)
	if err != nil {
		return nil, err
	}
	defer rows.Close()
	names, err := rows.Columns()
	if err != nil {
		return nil, err
	}
	found, into := make([]sql.NullString, len(names)), make([]any, len(names))
	for i := range found {
		into[i] = &found[i]
	}
	for rows.Next() {
		if err := rows.Scan(into...); err != nil {
			return nil, err
		}
		row := map[string]string{}
		for i, name := range names {
			row[name] = found[i].String
		}
		if wanted(row) {
			values = append(values, row[names[0]])
		}
	}
	return values, rows.Err()
}
