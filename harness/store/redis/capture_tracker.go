package redisstore

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"strconv"
	"strings"
)

// tracker is a connection on which Redis names every key that is written. Unlike keyspace notifications, tracking
// needs no setting that the service could see or change. The names wait in the server until they are read. go-redis
// would replace a lost connection without saying that names are missing.
type tracker struct {
	conn   net.Conn
	reader *bufio.Reader
}

// written is what a tracker was told.
type written struct {
	keys    map[string]bool // in any database
	flushed bool
}

// isWithin reports whether only some keys were written.
func (w written) isWithin(keys map[string]bool) bool {
	for key := range w.keys {
		if !keys[key] {
			return false
		}
	}
	return !w.flushed
}

func openTracker(ctx context.Context, addr string) (*tracker, error) {
	conn, err := new(net.Dialer).DialContext(ctx, "tcp", addr)
	if err != nil {
		return nil, err
	}
	t := &tracker{conn, bufio.NewReader(conn)}
	if _, err := t.exchange(ctx, "HELLO 3\r\nCLIENT TRACKING ON BCAST\r\nPING\r\n"); err != nil {
		return nil, errors.Join(fmt.Errorf("track keys, which needs Redis 6 or later: %w", err), conn.Close())
	}
	return t, nil
}

// drain returns what was written since the last call. Redis sends the names at the end of a turn of its event loop, so
// only the second PING is sure to be answered after them.
func (t *tracker) drain(ctx context.Context) (written, error) {
	return t.exchange(ctx, "PING\r\n", "PING\r\n")
}

func (t *tracker) exchange(ctx context.Context, messages ...string) (written, error) {
	defer context.AfterFunc(ctx, func() { _ = t.conn.Close() })()
	w := written{keys: map[string]bool{}}
	for _, message := range messages {
		if _, err := io.WriteString(t.conn, message); err != nil {
			return w, err
		}
		if err := t.readUntilPong(&w); err != nil {
			return w, err
		}
	}
	return w, nil
}

// readUntilPong reads pushes. Each has the word "invalidate", and then a list of keys, or null after a flush.
func (t *tracker) readUntilPong(w *written) error {
	for inList := false; ; {
		line, err := t.reader.ReadString('\n')
		if err != nil || line == "+PONG\r\n" {
			return err
		}
		switch rest := strings.TrimSpace(line[1:]); line[0] {
		case '-':
			return errors.New(rest)
		case '>', '*':
			inList = line[0] == '*'
		case '_':
			w.flushed = true
		case '$':
			size, err := strconv.ParseUint(rest, 10, 30)
			if err != nil {
				return err
			}
			key := make([]byte, size+2)
			if _, err := io.ReadFull(t.reader, key); err != nil {
				return err
			}
			if inList {
				w.keys[string(key[:size])] = true
			}
		}
	}
}
