// Package memory is a store of rows in the memory of the harness, for tests that need no server. It is not among
// drivers.All, so only a test that adds it can name it in a target file.
package memory

import (
	"bufio"
	"context"
	"encoding/json"
	"errors"
	"net"
	"sync"

	"github.com/idemstorm/idemstorm/harness/base/loopback"
	"github.com/idemstorm/idemstorm/harness/store"
	"github.com/idemstorm/idemstorm/harness/store/step"
	"github.com/idemstorm/idemstorm/harness/wire"
	turnwire "github.com/idemstorm/idemstorm/harness/wire/turn"
)

// Driver starts an empty store. Its variable holds the host:port for a Client.
var Driver = store.Driver{Name: "memory", Keys: true, Title: "the store in memory", Start: startKeys}

// RowDriver starts the same store, but its rewinds return the rows that they undo, as those of a database do.
var RowDriver = store.Driver{Name: "memory-rows", Title: Driver.Title, Start: startRows}

func startKeys(context.Context, store.Spec) (store.Store, error) { return start(true) }
func startRows(context.Context, store.Spec) (store.Store, error) { return start(false) }

// server answers each line of a connection, which is a Transaction, with a line that is a Reply.
type server struct {
	tables
	listener net.Listener
	links    store.Links
	serving  sync.WaitGroup
}

func start(asKeys bool) (store.Store, error) {
	listener, err := net.Listen("tcp", net.JoinHostPort(loopback.Host, "0"))
	if err != nil {
		return nil, err
	}
	s := &server{tables: tables{asKeys: asKeys}, listener: listener}
	s.serving.Go(func() {
		for conn, err := listener.Accept(); err == nil; conn, err = listener.Accept() {
			s.serving.Go(func() { s.serve(conn) })
		}
	})
	return s, nil
}

func (s *server) serve(conn net.Conn) {
	defer conn.Close()
	for lines := bufio.NewScanner(conn); lines.Scan(); {
		var tx Transaction
		if json.Unmarshal(lines.Bytes(), &tx) != nil || json.NewEncoder(conn).Encode(s.commit(tx)) != nil {
			return
		}
	}
}

// Connect implements store.Store.
func (s *server) Connect(context.Context, int) (store.Path, error) {
	proxy, err := turnwire.Listen(turnwire.Options{Upstream: s.listener.Addr().String(), Follow: true})
	if err != nil {
		return nil, err
	}
	s.links.Add(proxy.Proxy)
	return path{proxy}, nil
}

// Close implements store.Store. Each connection ends with its path.
func (s *server) Close(context.Context) error {
	defer s.serving.Wait()
	return errors.Join(s.links.Close(), s.listener.Close())
}

type path struct{ proxy *turnwire.Proxy }

func (p path) URL() string       { return p.proxy.Addr() }
func (p path) Link() *wire.Proxy { return p.proxy.Proxy }

func (p path) SetController(c step.Controller) error {
	return p.proxy.SetController(step.TranslateTurns(c, describe, result))
}
