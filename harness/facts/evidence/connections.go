package evidence

import (
	"context"
	"sync"
	"time"

	"github.com/jackc/pgx/v5"
)

// idle has an entry for each database whose connections are kept, with those that nobody uses now.
var idle = struct {
	sync.Mutex
	conns map[string][]*pgx.Conn
}{conns: map[string][]*pgx.Conn{}}

// KeepConnections makes all reads of a PostgreSQL database share their connections, until stop is called. A run reads dozens of times, and each new connection
// is a new process with empty caches, which takes longer than the query.
func KeepConnections(dsn string) (stop func(context.Context)) {
	idle.Lock()
	defer idle.Unlock()
	if _, kept := idle.conns[dsn]; !kept {
		idle.conns[dsn] = nil
	}
	return func(ctx context.Context) {
		idle.Lock()
		conns := idle.conns[dsn]
		delete(idle.conns, dsn)
		idle.Unlock()
		for _, conn := range conns {
			closeConnection(ctx, conn)
		}
	}
}

// Connect returns a connection for reading: a kept one that still works, or a new one. The caller must Release it.
func Connect(ctx context.Context, dsn string) (*pgx.Conn, error) {
	var conn *pgx.Conn
	idle.Lock()
	if conns := idle.conns[dsn]; len(conns) > 0 {
		conn, idle.conns[dsn] = conns[len(conns)-1], conns[:len(conns)-1]
	}
	idle.Unlock()
	if conn != nil {
		if conn.Ping(ctx) == nil {
			return conn, nil
		}
		closeConnection(ctx, conn) // a fault has ended it
	}
	config, err := pgx.ParseConfig(dsn)
	if err != nil {
		return nil, err
	}
	config.RuntimeParams["timezone"] = "UTC" // so that every timestamp reads as +00
	return pgx.ConnectConfig(ctx, config)
}

// Release keeps a connection for the next read, or closes it.
func Release(ctx context.Context, conn *pgx.Conn) {
	dsn := conn.Config().ConnString()
	idle.Lock()
	conns, keep := idle.conns[dsn]
	if keep = keep && conn.PgConn().TxStatus() == 'I'; keep {
		idle.conns[dsn] = append(conns, conn)
	}
	idle.Unlock()
	if !keep {
		closeConnection(ctx, conn)
	}
}

// closeConnection closes the connection in order even if ctx has ended.
func closeConnection(ctx context.Context, conn *pgx.Conn) {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), 5*time.Second)
	defer cancel()
	_ = conn.Close(ctx) // everything was read, so an error does not matter
}
