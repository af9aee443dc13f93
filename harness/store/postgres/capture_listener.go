package pgstore

import (
	"context"
	"slices"
	"sync"
	"sync/atomic"

	"github.com/idemstorm/idemstorm/harness/judge/effect"
	"github.com/idemstorm/idemstorm/harness/store/capture"
	"github.com/idemstorm/idemstorm/harness/store/notify"
)

// listener is the capture as a capture.SQLReader. Between two reads, it begins to listen to the channels that the
// statements of the service name.
type listener struct {
	logsNotify atomic.Bool // calls of pg_notify need no listener

	mu       sync.Mutex // guards the following
	server   *postgresServer
	watching bool
	ended    bool
}

func (l *listener) Read(ctx context.Context) ([]effect.Change, error) {
	l.mu.Lock()
	changes, err := l.server.Read(ctx)
	begins := err == nil && !l.watching && !l.server.options.ReadOnly
	if begins {
		l.watching = true
		l.logsNotify.Store(l.server.main.notifications.logged)
	}
	l.mu.Unlock()
	if uses := l.server.main.uses; begins {
		uses.Watch(l.listen)
		l.listen(uses.Seen()) // some may have come during the first read
	}
	return changes, err
}

// listen returns when the notifications of a statement will be heard.
func (l *listener) listen(uses []notify.Use) {
	if !slices.ContainsFunc(uses, func(u notify.Use) bool { return !u.Call || !l.logsNotify.Load() }) {
		return
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	ctx, cancel := context.WithTimeout(context.Background(), capture.LongPatience)
	defer cancel()
	if !l.ended && l.server.listen(ctx, uses) != nil {
		l.server.options.Unseen("the messages of NOTIFY statements while PostgreSQL could not be reached")
	}
}

func (l *listener) SkipIDs(ctx context.Context, table string, gap int) error {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.server.SkipIDs(ctx, table, gap)
}

func (l *listener) TablesOf(ctx context.Context, sql string) ([]string, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.server.TablesOf(ctx, sql)
}

func (l *listener) Remove(ctx context.Context) error { return l.end(ctx, l.server.Remove) }
func (l *listener) Close(ctx context.Context) error  { return l.end(ctx, l.server.Close) }

func (l *listener) end(ctx context.Context, end func(context.Context) error) error {
	if !l.server.options.ReadOnly {
		l.server.main.uses.Watch(nil)
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	l.ended = true
	return end(ctx)
}
