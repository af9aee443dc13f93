package redisstore

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"slices"
	"strconv"
	"strings"
	"sync"
)

// monitor is a connection on which Redis repeats each command that it has run, also those of scripts. Unlike a
// subscription, it changes neither what PUBLISH returns nor what PUBSUB shows.
type monitor struct {
	conn  net.Conn
	pongs chan struct{} // closed when the connection has ended

	mu     sync.Mutex
	sent   []command
	writes writeLog
}

// command is one that may have sent a message, or set a value.
type command struct {
	db   int
	at   uint64   // milliseconds since 1970
	args []string // its name is in upper case
}

var sending = []string{"PUBLISH", "SPUBLISH", "XADD"}

func openMonitor(ctx context.Context, addr string) (*monitor, error) {
	conn, err := new(net.Dialer).DialContext(ctx, "tcp", addr)
	if err != nil {
		return nil, err
	}
	defer context.AfterFunc(ctx, func() { _ = conn.Close() })()
	lines, answer := bufio.NewReader(conn), ""
	if _, err = io.WriteString(conn, "MONITOR\r\n"); err == nil {
		answer, err = lines.ReadString('\n')
	}
	if err == nil && answer != "+OK\r\n" {
		err = errors.New(strings.TrimSpace(answer))
	}
	if err != nil {
		return nil, errors.Join(fmt.Errorf("follow messages with MONITOR: %w", err), conn.Close())
	}
	m := &monitor{conn: conn, pongs: make(chan struct{}, 1), writes: writeLog{}}
	go m.read(lines)
	return m, nil
}

func (m *monitor) read(lines *bufio.Reader) {
	defer close(m.pongs)
	for {
		line, err := lines.ReadString('\n')
		if err != nil {
			return
		}
		if line == "+PONG\r\n" {
			m.pongs <- struct{}{}
		} else if c, wanted := parseCommand(line); wanted {
			m.note(c)
		}
	}
}

func (m *monitor) note(c command) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if slices.Contains(sending, c.args[0]) {
		m.sent = append(m.sent, c)
	} else {
		m.writes.add(c)
	}
}

// parseCommand reads a line such as: +1700000000.123456 [0 lua] "publish" "ship" "7"
func parseCommand(line string) (c command, wanted bool) {
	start := strings.Index(line, `] "`)
	if start < 0 {
		return c, false
	}
	for rest := line[start+len("] "):]; ; {
		quoted, err := strconv.QuotedPrefix(rest)
		if err != nil {
			break
		}
		arg, _ := strconv.Unquote(quoted)
		if c.args == nil {
			arg = strings.ToUpper(arg)
			if !slices.Contains(sending, arg) && !slices.Contains(setting, arg) {
				return c, false
			}
		}
		c.args, rest = append(c.args, arg), strings.TrimPrefix(rest[len(quoted):], " ")
	}
	var seconds float64
	_, err := fmt.Sscanf(line, "+%f [%d ", &seconds, &c.db)
	c.at = uint64(seconds * 1000)
	return c, err == nil && len(c.args) >= 3
}

// catchUp returns when all commands so far were read. After an error the monitor must be closed.
func (m *monitor) catchUp(ctx context.Context) error {
	if _, err := io.WriteString(m.conn, "PING\r\n"); err != nil {
		return err
	}
	select {
	case _, open := <-m.pongs:
		if !open {
			return io.ErrUnexpectedEOF
		}
		return nil
	case <-ctx.Done():
		return ctx.Err()
	}
}

// take returns the commands that were read since the last call.
func (m *monitor) take() ([]command, writeLog) {
	m.mu.Lock()
	defer m.mu.Unlock()
	sent, writes := m.sent, m.writes
	m.sent, m.writes = nil, writeLog{}
	return sent, writes
}

func (m *monitor) close() {
	_ = m.conn.Close() // it may be closed already
	for range m.pongs {
	}
}
