// Package loopback finds ports for the servers that a run starts and restarts on the same port: databases, replicas, Redis.
package loopback

import (
	"crypto/rand"
	"fmt"
	"math/big"
	"net"
	"runtime"
	"strconv"
	"sync"
)

// Host is the address that all servers of a run listen on.
const Host = "127.0.0.1"

// The range lies below the ports that kernels give to outgoing connections (32768 and up on Linux). So no connection can take the port of a
// killed server while it is down, and no client that dials the port can connect to itself.
const lowest, highest = 15000, 32000

// attempts is how many ports are tried.
const attempts = 100

// reserved are the ports that this process gave out last, each as the function that lets other harnesses give it out again. A server is started seconds after
// its port was chosen, and restarted on it.
var reserved struct {
	sync.Mutex
	ports []func()
}

// maxReserved bounds the file descriptors.
const maxReserved = 256

// FreePort finds a port that could be bound a moment ago, and that no other harness on this machine has given out. A program that is no harness may still
// take it first: a server that finds its port taken must try another.
func FreePort() (int, error) {
	listener, release, err := bindFree()
	if err != nil {
		return 0, err
	}
	reserved.Lock()
	defer reserved.Unlock()
	if reserved.ports = append(reserved.ports, release); len(reserved.ports) > maxReserved {
		reserved.ports[0]() // its server has ended long ago
		reserved.ports = reserved.ports[1:]
	}
	return listener.Addr().(*net.TCPAddr).Port, listener.Close()
}

// Listen listens at host:port, or for "" on a port of the range. A port that the kernel chooses could also go to a server
// of the service in its sealed network, and the dials to that server would then come here.
func Listen(addr string) (net.Listener, error) {
	if addr != "" {
		return net.Listen("tcp", addr)
	}
	listener, release, err := bindFree()
	if err == nil {
		release() // nobody gives out a port that is bound
	}
	return listener, err
}

// bindFree reserves a port of the range, and listens on it.
func bindFree() (listener net.Listener, release func(), last error) {
	for range attempts {
		offset, err := rand.Int(rand.Reader, big.NewInt(highest-lowest))
		if err != nil {
			return nil, nil, fmt.Errorf("choose a port: %w", err)
		}
		port := lowest + int(offset.Int64())
		if release, last = reserve(port); last != nil {
			continue
		}
		if listener, last = net.Listen("tcp", Addr(port)); last == nil {
			return listener, release, nil
		}
		release()
	}
	return nil, nil, fmt.Errorf("find a free loopback port: %w", last)
}

// reserve fails if another harness, or this one, has given out the port. Linux has socket names that are no files and end with their process.
func reserve(port int) (release func(), err error) {
	if runtime.GOOS != "linux" {
		return func() {}, nil
	}
	name, err := net.Listen("unix", "@idemstorm-port-"+strconv.Itoa(port))
	if err != nil {
		return nil, fmt.Errorf("reserve port %d: %w", port, err)
	}
	return func() { _ = name.Close() }, nil // nothing was sent on it
}

// Addr is host:port for a loopback port.
func Addr(port int) string { return net.JoinHostPort(Host, strconv.Itoa(port)) }
