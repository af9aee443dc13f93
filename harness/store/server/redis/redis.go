// Package redis starts throwaway Redis servers. They lose their data when they are killed, unless Save has kept them.
package redis

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"net"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"sync"
	"time"

	goredis "github.com/redis/go-redis/v9"

	"github.com/idemstorm/idemstorm/harness/base/install"
	"github.com/idemstorm/idemstorm/harness/base/loopback"
	"github.com/idemstorm/idemstorm/harness/base/process"
	"github.com/idemstorm/idemstorm/harness/sandbox/confine"
)

// ErrNotInstalled says that there is no redis-server on this machine.
var ErrNotInstalled = errors.New("redis-server is not installed (Debian: apt-get install redis-server)")

const readyWithin = 20 * time.Second

// Server is a redis-server process.
type Server struct {
	binary, log string
	port        int

	mu   sync.Mutex
	proc *process.Process
}

// New finds the program, or installs it, and finds a free port. The server's output goes to the file log.
func New(ctx context.Context, log string) (*Server, error) {
	return NewFrom(ctx, "", log)
}

// NewFrom is New with the program in a folder; "" searches for it.
func NewFrom(ctx context.Context, binDir, log string) (*Server, error) {
	binary, err := install.Redis.From(binDir).Program(ctx)
	if err != nil {
		return nil, install.As(ErrNotInstalled, err)
	}
	port, err := loopback.FreePort()
	if err != nil {
		return nil, fmt.Errorf("find a port for redis: %w", err)
	}
	return &Server{binary: binary, log: log, port: port}, nil
}

// Addr is the server's host:port. It stays the same after Kill and Start.
func (s *Server) Addr() string { return loopback.Addr(s.port) }

// saved is the path of the data that Save has kept, in the folder of the log.
func (s *Server) saved() string {
	return filepath.Join(filepath.Dir(s.log), fmt.Sprintf("redis-%d.rdb", s.port))
}

// Start launches the server and waits until it answers. It is empty, or has the data of the last Save, which are used once.
func (s *Server) Start(ctx context.Context) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	proc, err := process.Start(process.Spec{
		Path: s.binary, Log: s.log, Start: confine.Start(filepath.Dir(s.log)),
		Args: []string{"--bind", loopback.Host, "--port", strconv.Itoa(s.port), "--save", "", "--appendonly", "no", "--daemonize", "no", "--dir", filepath.Dir(s.log), "--dbfilename", filepath.Base(s.saved())},
	})
	if err != nil {
		return err
	}
	s.proc = proc
	ctx, cancel := context.WithTimeout(ctx, readyWithin)
	defer cancel()
	if err := process.Poll(ctx, proc.Exited(), func() bool { return s.answersPing(ctx) }); err != nil {
		_ = proc.Kill()
		return fmt.Errorf("start redis: %w: %s", err, process.End(s.log))
	}
	if err := os.Remove(s.saved()); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return fmt.Errorf("remove the data that redis has loaded: %w", err)
	}
	return nil
}

// Save keeps the data of this moment for the next Start.
func (s *Server) Save(ctx context.Context) error {
	client := goredis.NewClient(&goredis.Options{Addr: s.Addr()})
	err := client.Save(ctx).Err()
	return errors.Join(err, client.Close())
}

func (s *Server) answersPing(ctx context.Context) bool {
	conn, err := new(net.Dialer).DialContext(ctx, "tcp", s.Addr())
	if err != nil {
		return false
	}
	defer conn.Close()
	if deadline, ok := ctx.Deadline(); ok {
		_ = conn.SetDeadline(deadline) // fails only on a closed connection
	}
	if _, err := conn.Write([]byte("PING\r\n")); err != nil {
		return false
	}
	line, _ := bufio.NewReader(conn).ReadString('\n')
	return strings.HasPrefix(line, "+PONG")
}

// Kill ends the server at once. It does nothing if the server was never started.
func (s *Server) Kill() error {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.proc == nil {
		return nil
	}
	return s.proc.Kill()
}
