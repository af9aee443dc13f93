package nats

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"path/filepath"
	"strconv"
	"time"

	"github.com/idemstorm/idemstorm/harness/base/install"
	"github.com/idemstorm/idemstorm/harness/base/loopback"
	"github.com/idemstorm/idemstorm/harness/base/process"
	"github.com/idemstorm/idemstorm/harness/base/tempdir"
)

var packaged = install.Server{
	Title: "NATS", Programs: []string{"nats-server"}, Brew: "nats-server",
	Debian: []string{"nats-server"}, Unpacked: []install.Unpacked{{Pattern: "usr/*bin/nats-server"}},
}

const readyWithin = 20 * time.Second

// program is a running nats-server.
type program struct {
	addr    string
	data    *tempdir.Folder
	process *process.Process
}

func startProgram(ctx context.Context, logs string) (*program, error) {
	binary, err := packaged.Program(ctx)
	if err != nil {
		return nil, err
	}
	port, err := loopback.FreePort()
	if err != nil {
		return nil, fmt.Errorf("find a port for NATS: %w", err)
	}
	p := &program{addr: loopback.Addr(port)}
	if p.data, err = tempdir.New("idemstorm-nats-"); err != nil {
		return nil, fmt.Errorf("make a folder for NATS: %w", err)
	}
	log := filepath.Join(cmp.Or(logs, p.data.Path), "nats.log")
	p.process, err = process.Start(process.Spec{
		Path: binary, Log: log,
		Args: []string{"--jetstream", "--store_dir", p.data.Path, "--addr", loopback.Host, "--port", strconv.Itoa(port)},
	})
	if err != nil {
		return nil, errors.Join(err, p.data.Remove())
	}
	ctx, cancel := context.WithTimeout(ctx, readyWithin)
	defer cancel()
	listens := func() bool { // it does so only after JetStream has started
		conn, err := new(net.Dialer).DialContext(ctx, "tcp", p.addr)
		return err == nil && conn.Close() == nil
	}
	if err := process.Poll(ctx, p.process.Exited(), listens); err != nil {
		return nil, errors.Join(fmt.Errorf("start NATS: %w: %s", err, process.End(log)), p.end())
	}
	return p, nil
}

func (p *program) end() error { return errors.Join(p.process.Kill(), p.data.Remove()) }
