package record

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/http"
	"net/url"
	"strconv"
	"sync"
	"syscall"

	"github.com/idemstorm/idemstorm/harness/base/loopback"
	"github.com/idemstorm/idemstorm/harness/sandbox/netwatch"
	"github.com/idemstorm/idemstorm/harness/testbed"
)

// This file opens the port at which a person finds the application.

// listenAt takes both addresses of localhost, or a browser could reach the developer's own server at the other one.
func listenAt(ctx context.Context, port int, to *relay, service testbed.Dial) (stop func(), _ error) {
	busy := fmt.Errorf("--listen: port %d is in use; stop the server that has it, or start your service on another port, as with PORT", port)
	if _, listens := netwatch.Listening(loopback.Addr(port)); listens { // some systems let a second server bind
		return nil, busy
	}
	var listeners []net.Listener
	var accepting sync.WaitGroup
	stop = func() {
		for _, l := range listeners {
			_ = l.Close() // it only stops accepting
		}
		accepting.Wait()
	}
	for _, host := range []string{loopback.Host, "::1"} {
		l, err := new(net.ListenConfig).Listen(ctx, "tcp", net.JoinHostPort(host, strconv.Itoa(port)))
		switch {
		case err == nil:
			listeners = append(listeners, l)
		case errors.Is(err, syscall.EADDRINUSE):
			stop()
			return nil, busy
		case host == loopback.Host: // a machine may lack IPv6
			return nil, fmt.Errorf("--listen: %w; start your service on another port, as with PORT", err)
		}
	}
	for _, l := range listeners {
		accepting.Go(func() {
			for client, err := l.Accept(); err == nil; client, err = l.Accept() {
				to.hear(client, service)
			}
		})
	}
	return stop, nil
}

// backTo leads a redirect to a port. Without the seal the service has another one, at which nothing would be heard.
func backTo(port int, serviceURL string) func(http.Header) {
	own, _ := url.Parse(serviceURL) // the testbed has made it
	return func(answer http.Header) {
		to, err := url.Parse(answer.Get("Location"))
		if err == nil && to.Port() == own.Port() && loopback.Is(to.Hostname()) {
			to.Host = net.JoinHostPort(to.Hostname(), strconv.Itoa(port))
			answer.Set("Location", to.String())
		}
	}
}
