package postgres

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"regexp"
	"strings"
	"sync"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
)

// linePrefix starts every line of the server's log: time, process id, SQLSTATE, and kind of process.
const linePrefix = "%m [%p] %e %b "

// errorLine matches an error behind linePrefix.
var errorLine = regexp.MustCompile(`^[^\[]*\[\d+\] ([0-9A-Z]{5}) ([a-z ]*?) ?(?:ERROR|FATAL|PANIC): `)

// clientBackend is the kind (%b) of a process that serves a client. During the start of a session the kind is empty.
const clientBackend = "client backend"

// headSize is how much of a line is kept, in bytes. The rest, such as the statement, may be of any length.
const headSize = 160

// errorLog counts the errors that the server's clients got, by SQLSTATE, and passes the log on.
type errorLog struct {
	next io.Writer // may be nil

	mu     sync.Mutex
	head   []byte // of the line that is being written
	counts map[string]int64
}

func newErrorLog(next io.Writer) *errorLog {
	return &errorLog{next: next, counts: map[string]int64{}}
}

// Write never fails, like that of tail. Lines may arrive in pieces.
func (l *errorLog) Write(text []byte) (int, error) {
	if l.next != nil {
		_, _ = l.next.Write(text)
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	for rest := text; len(rest) > 0; {
		line, after, whole := bytes.Cut(rest, []byte("\n"))
		l.head = append(l.head, line[:min(len(line), max(0, headSize-len(l.head)))]...)
		if whole {
			found := errorLine.FindSubmatch(l.head)
			if found != nil && (len(found[2]) == 0 || string(found[2]) == clientBackend) {
				l.counts[string(found[1])]++
			}
			l.head = l.head[:0]
		}
		rest = after
	}
	return len(text), nil
}

func (l *errorLog) count(code string) int64 {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.counts[code]
}

const (
	// markCode is the SQLSTATE of the mark, and of nothing else.
	markCode = "IDMRK"
	raiseSQL = `DO $$ BEGIN RAISE EXCEPTION 'idemstorm: a mark in the log' USING ERRCODE = '` + markCode + `'; END $$`
)

// markLimit bounds the wait for the mark in the log.
const markLimit = 10 * time.Second

// CountErrors returns how many errors with a SQLSTATE the clients of the server have got since Start, according to its log. To be sure that
// the log has been read up to the call, it writes a mark into the log through conn and waits for it.
func (c *Cluster) CountErrors(ctx context.Context, conn *pgx.Conn, code string) (int64, error) {
	seen := c.errors.count(markCode)
	_, err := conn.Exec(ctx, raiseSQL)
	if refused := (*pgconn.PgError)(nil); !errors.As(err, &refused) || refused.Code != markCode {
		return 0, fmt.Errorf("mark the server's log: %w", err)
	}
	ctx, cancel := context.WithTimeout(ctx, markLimit)
	defer cancel()
	tick := time.NewTicker(settleInterval)
	defer tick.Stop()
	for c.errors.count(markCode) == seen {
		select {
		case <-tick.C:
		case <-ctx.Done():
			return 0, fmt.Errorf("wait for the mark in the server's log: %w%s", ctx.Err(), strings.TrimSpace(c.log.quoted()))
		}
	}
	return c.errors.count(code), nil
}
