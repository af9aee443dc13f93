package service

import (
	"cmp"
	"net"
	"slices"
	"strconv"
	"strings"

	"github.com/idemstorm/idemstorm/harness/process"
	"github.com/idemstorm/idemstorm/harness/testbed"
)

// Store is a service that a server process is connected to beside its database.
type Store struct {
	Kind string // such as Redis; "" if neither port nor process tell
	addr string
}

func (s Store) String() string { return cmp.Or(s.Kind, "another service") + " (" + s.addr + ")" }

// storePorts are the usual ports of stores that requests can meet in.
var storePorts = map[uint64]string{
	2181: "ZooKeeper", 2379: "etcd", 3306: "MySQL", 5432: "PostgreSQL", 6379: "Redis", 8500: "Consul", 9042: "Cassandra",
	9200: "Elasticsearch", 11211: "Memcached", 26379: "Redis", 27017: "MongoDB",
}

// storePrograms are the same stores by the name of their process, for those that listen on another port of this machine.
var storePrograms = map[string]string{
	"redis-server": "Redis", "valkey-server": "Redis", "memcached": "Memcached", "mysqld": "MySQL", "mariadbd": "MySQL",
	"postgres": "PostgreSQL", "mongod": "MongoDB", "etcd": "etcd",
}

// StoresInUse lists the services that the server processes are connected to beside what the testbed has started for them.
func StoresInUse(bed *testbed.Testbed) (out []Store) {
	var known []string // ports
	for _, path := range bed.Paths {
		_, port, _ := net.SplitHostPort(path.Proxy.Addr()) // it listens there
		known = append(known, port)
	}
	for _, path := range bed.RedisPaths {
		_, port, _ := net.SplitHostPort(path.Proxy.Addr())
		known = append(known, port)
	}
	for _, path := range bed.MySQLPaths {
		_, port, _ := net.SplitHostPort(path.Proxy.Addr())
		known = append(known, port)
	}
	for _, path := range bed.StorePaths {
		_, port, _ := net.SplitHostPort(path.Proxy.Addr())
		known = append(known, port)
	}
	for _, path := range bed.CallPaths {
		_, port, _ := net.SplitHostPort(path.Addr())
		known = append(known, port)
	}
	if bed.Provider != nil {
		known = append(known, bed.Provider.URL()[strings.LastIndex(bed.Provider.URL(), ":")+1:])
	}
	var servers []int
	for _, replica := range bed.Replicas {
		servers = append(servers, replica.Process().PID())
	}
	return storesOf(servers, known)
}

// storesOf lists the open connections of the servers' process groups, except those to the known ports of this machine. Without /proc it finds none.
func storesOf(servers []int, known []string) (out []Store) {
	lines, held := process.Sockets(servers...)
	listening := map[uint64]uint64{} // sockets by port
	for _, line := range lines {
		if line.St == process.TCPListening {
			listening[line.LocalPort] = line.Inode
		}
	}
	for _, line := range lines {
		accepted := held(listening[line.LocalPort])
		addr := net.JoinHostPort(line.RemAddr.String(), strconv.FormatUint(line.RemPort, 10))
		if line.St != process.TCPEstablished || !held(line.Inode) || accepted || line.RemAddr.IsLoopback() && slices.Contains(known, strconv.FormatUint(line.RemPort, 10)) {
			continue
		}
		found := Store{storePorts[line.RemPort], addr}
		if found.Kind == "" && line.RemAddr.IsLoopback() {
			found.Kind = storePrograms[process.NameOfHolder(listening[line.RemPort])]
		}
		if !slices.Contains(out, found) {
			out = append(out, found)
		}
	}
	return out
}

func Listed(stores []Store) string {
	var names []string
	for _, s := range stores {
		names = append(names, s.String())
	}
	return strings.Join(names, " or ")
}
