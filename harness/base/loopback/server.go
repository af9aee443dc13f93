package loopback

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/http"
	"sync"
	"time"
)

const (
	headerWithin = 10 * time.Second // for the header of a request
	portTries    = 5                // a free port may be taken by another process before it is bound
)

// Server is an HTTP server that can be taken down and started again at the same address.
type Server struct {
	Addr        string // host:port; "" takes a free port
	Handler     http.Handler
	ConnContext func(ctx context.Context, c net.Conn) context.Context // as in http.Server; may be nil

	mu     sync.Mutex
	server *http.Server // nil while down
	served chan error
}

// URL is the base URL, without a slash at the end. It is known once the server was up.
func (s *Server) URL() string { return "http://" + s.Addr }

// Up listens. It does nothing if the server is up.
func (s *Server) Up(ctx context.Context) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.server != nil {
		return nil
	}
	listener, err := s.listen(ctx)
	if err != nil {
		return err
	}
	s.Addr = listener.Addr().String()
	server := &http.Server{Handler: s.Handler, ConnContext: s.ConnContext, ReadHeaderTimeout: headerWithin}
	server.Protocols = new(http.Protocols)
	server.Protocols.SetHTTP1(true)
	server.Protocols.SetUnencryptedHTTP2(true) // clients that speak only HTTP/2 begin with it (RFC 9113, section 3.3)
	served := make(chan error, 1)
	s.server, s.served = server, served
	go func() { served <- server.Serve(listener) }()
	return nil
}

func (s *Server) listen(ctx context.Context) (listener net.Listener, err error) {
	if s.Addr != "" {
		return new(net.ListenConfig).Listen(ctx, "tcp", s.Addr)
	}
	for range portTries {
		port, failed := FreePort()
		if failed != nil {
			return nil, failed
		}
		if listener, err = new(net.ListenConfig).Listen(ctx, "tcp", Addr(port)); err == nil {
			return listener, nil
		}
	}
	return nil, fmt.Errorf("listen on a free port: %w", err)
}

// Down ends all connections, and refuses new ones until Up. It does nothing if the server is down.
func (s *Server) Down() error {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.server == nil {
		return nil
	}
	err := s.server.Close()
	s.server = nil
	if served := <-s.served; !errors.Is(served, http.ErrServerClosed) {
		err = errors.Join(err, served)
	}
	return err
}
