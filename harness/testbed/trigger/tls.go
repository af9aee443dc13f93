package trigger

import (
	"context"
	"crypto/tls"
	"fmt"
	"io"
	"net"
	"strings"
	"sync"

	"github.com/idemstorm/idemstorm/harness/base/loopback"
	"github.com/idemstorm/idemstorm/harness/sandbox/seal"
	"github.com/idemstorm/idemstorm/harness/target"
)

var secureRequest = Trigger{used: func(t target.Target) bool { return t.Start.TLS }, Open: openTunnel}

// tunnel is the entrance of an HTTPS server. It takes plain connections, and passes their bytes on within TLS.
type tunnel struct {
	server   *target.Replica
	listener net.Listener
	stop     context.CancelFunc
	running  sync.WaitGroup
}

func openTunnel(ctx context.Context, p Process) (Entrance, error) {
	listener, err := new(net.ListenConfig).Listen(ctx, "tcp", loopback.Addr(0))
	if err != nil {
		return nil, fmt.Errorf("listen for requests to an HTTPS server: %w", err)
	}
	t := &tunnel{server: p.Replica, listener: listener}
	ctx, t.stop = context.WithCancel(context.WithoutCancel(ctx))
	t.running.Go(func() {
		for {
			client, err := listener.Accept()
			if err != nil {
				return
			}
			t.running.Go(func() { t.pass(ctx, client) })
		}
	})
	return t, nil
}

// pass ends both connections when one ends. The client sees each error as a closed connection.
func (t *tunnel) pass(ctx context.Context, client net.Conn) {
	defer client.Close()
	plain, err := seal.DialContext(ctx, "tcp", strings.TrimPrefix(t.server.URL(), "http://"))
	if err != nil {
		return
	}
	defer plain.Close()
	defer context.AfterFunc(ctx, func() { _, _ = client.Close(), plain.Close() })()
	// The test has started the server, so its certificate need not prove who it is.
	server := tls.Client(plain, &tls.Config{InsecureSkipVerify: true, ServerName: seal.Localhost})
	t.running.Go(func() {
		_, _ = io.Copy(server, client)
		_ = plain.Close()
	})
	_, _ = io.Copy(client, server)
}

func (t *tunnel) URL() string   { return "http://" + t.listener.Addr().String() }
func (*tunnel) Premature() bool { return false }

func (t *tunnel) Close() error {
	err := t.listener.Close()
	t.stop()
	t.running.Wait()
	return err
}
