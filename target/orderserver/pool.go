package orderserver

import (
	"context"
	"fmt"
	"net"
	"sync"
	"syscall"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"
)

// maxConnecting is how many connections a pool opens at a time. After an outage it needs all of them at once: if the machine is busy, none would be
// ready within ConnectTimeout, and the pool would begin again with all of them, for ever.
const maxConnecting = 8

// openPool returns a pool without connecting, so that the server can start while the database is down.
func openPool(name, url string, size int, cfg Config) (*pgxpool.Pool, error) {
	pc, err := pgxpool.ParseConfig(url)
	if err != nil {
		return nil, fmt.Errorf("read the %s database's address: %w", name, err)
	}
	pc.MaxConns = int32(size)
	pc.MinConns = max(0, pc.MaxConns-maxConnecting) / 2 // opened in the background at the start; the first requests open the others
	pc.ConnConfig.ConnectTimeout = cfg.ConnectTimeout
	pc.ConnConfig.Tracer = acquireTimeout(cfg.RequestDeadline / (maxAcquires + 1)) // one part is left for the statements
	params := pc.ConnConfig.RuntimeParams
	if params["application_name"] == "" {
		params["application_name"] = "idemstorm-" + name
	}
	if cfg.Isolation != "" {
		params["default_transaction_isolation"] = cfg.Isolation
	}

	// pgx waits up to 15 seconds to close a connection that hangs. Its place in the pool stays taken for that time, although the database may
	// work again. So no deadline is later than ConnectTimeout. A new connection has one until it is usable, which also bounds cancel requests.
	dialer := net.Dialer{Timeout: cfg.ConnectTimeout, KeepAlive: 15 * time.Second}
	connecting := make(chan struct{}, maxConnecting)
	pc.ConnConfig.DialFunc = func(ctx context.Context, network, addr string) (net.Conn, error) {
		select {
		case connecting <- struct{}{}:
		case <-ctx.Done():
			return nil, ctx.Err()
		}
		connected := sync.OnceFunc(func() { <-connecting })
		conn, err := dialer.DialContext(ctx, network, addr)
		if err != nil {
			connected()
			return nil, err // pgx adds the address
		}
		return &boundedConn{Conn: conn, limit: cfg.ConnectTimeout, connected: connected}, conn.SetDeadline(time.Now().Add(cfg.ConnectTimeout))
	}
	pc.AfterConnect = func(_ context.Context, conn *pgx.Conn) error {
		opened := conn.PgConn().Conn()
		if bounded, ok := unwrapConn[*boundedConn](opened); ok {
			bounded.connected()
		}
		return opened.SetDeadline(time.Time{})
	}

	// Skip connections that the database has closed. A ping would find them too, but costs a round trip, and would appear among the statements
	// that the explorer observes.
	pc.ShouldPing = func(context.Context, pgxpool.ShouldPingParams) bool { return false }
	pc.PrepareConn = func(_ context.Context, conn *pgx.Conn) (bool, error) {
		return isOpen(conn.PgConn().Conn()), nil
	}
	pool, err := pgxpool.NewWithConfig(context.Background(), pc)
	if err != nil {
		return nil, fmt.Errorf("open the %s pool: %w", name, err)
	}
	return pool, nil
}

// boundedConn is a connection whose deadlines are at most limit away.
type boundedConn struct {
	net.Conn
	limit     time.Duration
	connected func() // lets the next one connect
}

// Close implements net.Conn.
func (c *boundedConn) Close() error {
	defer c.connected()
	return c.Conn.Close()
}

// SetDeadline implements net.Conn.
func (c *boundedConn) SetDeadline(t time.Time) error {
	if latest := time.Now().Add(c.limit); t.After(latest) {
		t = latest
	}
	return c.Conn.SetDeadline(t)
}

// NetConn returns the connection underneath, as tls.Conn does.
func (c *boundedConn) NetConn() net.Conn { return c.Conn }

// unwrapConn finds the outermost layer of a connection that is a T. TLS is one of the layers.
func unwrapConn[T any](conn net.Conn) (found T, ok bool) {
	for {
		if found, ok = conn.(T); ok {
			return found, true
		}
		outer, more := conn.(interface{ NetConn() net.Conn })
		if !more {
			return found, false
		}
		conn = outer.NetConn()
	}
}

// isOpen reports whether there is nothing to read: PostgreSQL sends something on an idle connection only before it closes it.
func isOpen(conn net.Conn) bool {
	socket, ok := unwrapConn[syscall.Conn](conn)
	if !ok {
		return true
	}
	raw, err := socket.SyscallConn()
	if err != nil {
		return false
	}
	var peekErr error
	// Control, not Read: pgx may have left a reader on the socket, and Read would wait for the reader's lock.
	err = raw.Control(func(fd uintptr) {
		var b [1]byte
		_, _, peekErr = syscall.Recvfrom(int(fd), b[:], syscall.MSG_PEEK|syscall.MSG_DONTWAIT)
	})
	return err == nil && (peekErr == syscall.EAGAIN || peekErr == syscall.EWOULDBLOCK)
}
