package testbed

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"strconv"
	"strings"
	"sync"

	"github.com/idemstorm/idemstorm/harness/base/loopback"
	"github.com/idemstorm/idemstorm/harness/sandbox/netwatch"
	"github.com/idemstorm/idemstorm/harness/sandbox/seal"
	"github.com/idemstorm/idemstorm/harness/store"
	"github.com/idemstorm/idemstorm/harness/store/drivers"
	"github.com/idemstorm/idemstorm/harness/testbed/unnamed"
	"github.com/idemstorm/idemstorm/harness/wire"
	httpwire "github.com/idemstorm/idemstorm/harness/wire/http"
)

// This file runs the command of the field record, and hands over the connections on which it sends requests.

// Hear is for the harness itself. It takes such a connection, with the way to the server that was meant.
type Hear func(client net.Conn, server func(context.Context) (net.Conn, error))

// Record is for the harness itself. It runs the command once.
func (b *Testbed) Record(ctx context.Context, hear Hear, output io.Writer) error {
	b.hear.Store(&hear)
	if !b.Sealed() {
		return b.recordUnsealed(ctx, hear, output)
	}
	port := b.Target.Start.Port
	if usual, err := strconv.Atoi(b.Target.Project().Lookup(b.Target.Start.PortEnv)); err == nil {
		port = cmp.Or(port, usual)
	}
	free, err := loopback.FreePort()
	if err != nil {
		return err
	}
	b.commandPorts.noteService(cmp.Or(port, free))
	return b.runRecord(ctx, cmp.Or(port, free), output)
}

// recordUnsealed listens in place of the developer's server, and leads the command's variables there.
func (b *Testbed) recordUnsealed(ctx context.Context, hear Hear, output io.Writer) error {
	r := b.guests.redirection
	if r == nil || b.guard == nil {
		return misfit{errors.New("record: it needs a service that a target file starts")}
	}
	r.suite = unnamed.Suite(b.Target, drivers.All)
	if err := b.guard.BeginRecording(r.suite.ServerPorts()); err != nil {
		return misfit{err}
	}
	l, err := listenIfFree(ctx, r.suite.UsualPort())
	if err != nil {
		return fmt.Errorf("record: %w", err)
	}
	port := l.Addr().(*net.TCPAddr).Port
	r.toServer = r.suite.ToServer(port, portInUse)
	var accepting sync.WaitGroup
	defer accepting.Wait()
	defer l.Close()
	b.guard.Watch().Own(l.Addr().String())
	accepting.Go(func() {
		for client, err := l.Accept(); err == nil; client, err = l.Accept() {
			hear(client, b.dialService)
		}
	})
	return b.runRecord(ctx, port, output)
}

// listenIfFree takes another port if this one is in use. Binding alone does not show a server on ::1.
func listenIfFree(ctx context.Context, port int) (net.Listener, error) {
	var config net.ListenConfig
	if !portInUse(port) {
		if l, err := config.Listen(ctx, "tcp", loopback.Addr(port)); err == nil {
			return l, nil
		}
	}
	return config.Listen(ctx, "tcp", loopback.Addr(0))
}

func portInUse(port int) bool {
	_, listens := netwatch.Listening(loopback.Addr(port))
	return listens
}

func (b *Testbed) runRecord(ctx context.Context, port int, output io.Writer) error {
	return b.guarded(ctx, func(ctx context.Context) error {
		return b.Target.RunRecord(ctx, b.addresses, seal.Recorded, port, output)
	})
}

func (b *Testbed) dialService(ctx context.Context) (net.Conn, error) {
	return seal.DialContext(ctx, "tcp", strings.TrimPrefix(b.URLs()[0], "http://"))
}

// answerOwnListener takes a dial of the command to a server that it has started itself.
func (b *Testbed) answerOwnListener(d *seal.Dial) bool {
	if d.Within == nil || b.hasStoreFor(d.Addr()) {
		return false
	}
	conn, err := d.Within(d.Context())
	if err != nil {
		return false
	}
	head := d.Peek(longestHead, speaksWithin)
	if !isRequest(head) {
		b.answerOwnStore(d, head, conn)
		return true
	}
	_ = conn.Close() // each request gets a connection of its own
	b.commandPorts.noteOwnServer(d.Port)
	b.handOver(d, d.Within)
	return true
}

// answerForService leads the other requests of the command for its own machine to the service, whatever port they name.
// A client may open a connection long before its request, or only to see whether the port is open.
func (b *Testbed) answerForService(d *seal.Dial) bool {
	if d.Within == nil && !b.usesComposeName(d) {
		return false
	}
	if !b.commandPorts.leadsToService(d.Port) && !sendsRequest(d) {
		return d.HasLeft()
	}
	b.commandPorts.noteService(d.Port)
	b.handOver(d, b.dialService)
	return true
}

// usesComposeName reports whether the command dials the name that the service has in the Compose file.
func (b *Testbed) usesComposeName(d *seal.Dial) bool {
	if d.From != seal.Recorded {
		return false
	}
	service, _ := b.Target.Project().Service(b.Target.Start.Compose) // an empty one without the field
	_, named := service.PortAt(d.Host, d.Port)
	return named
}

func sendsRequest(d *seal.Dial) bool { return isRequest(d.Peek(longestHead, speaksWithin)) }

func isRequest(head []byte) bool { return httpwire.Greets(head) && !wire.IsTLS(head) }

func (b *Testbed) handOver(d *seal.Dial, server func(context.Context) (net.Conn, error)) {
	if client, err := d.Accept(); err == nil {
		(*b.hear.Load())(client, server)
	}
}

// LacksTables is for the harness itself. It is true if the service has an SQL database without a table of its own.
func (b *Testbed) LacksTables(ctx context.Context) bool {
	database := store.As[store.Executor](b.SQLStore())
	return database != nil && (database.LacksTables(ctx) || store.AwaitsMigrations(ctx, store.As[store.TableLister](b.SQLStore())))
}
