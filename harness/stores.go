package harness

import (
	"cmp"
	"context"
	"fmt"
	"net"
	"slices"
	"strconv"
	"strings"

	"github.com/idemstorm/idemstorm/harness/evidence"
	"github.com/idemstorm/idemstorm/harness/explore"
	"github.com/idemstorm/idemstorm/harness/process"
	"github.com/idemstorm/idemstorm/harness/schedule"
	"github.com/idemstorm/idemstorm/harness/testbed"
)

// store is a service that a server process is connected to beside its database.
type store struct {
	kind string // such as Redis; "" if neither port nor process tell
	addr string
}

func (s store) String() string { return cmp.Or(s.kind, "another service") + " (" + s.addr + ")" }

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

// storesInUse lists the services that the server processes are connected to beside what the testbed has started for them.
func storesInUse(bed *testbed.Testbed) (out []store) {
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
		known = append(known, path.Proxy.URL()[strings.LastIndex(path.Proxy.URL(), ":")+1:])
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
func storesOf(servers []int, known []string) (out []store) {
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
		found := store{storePorts[line.RemPort], addr}
		if found.kind == "" && line.RemAddr.IsLoopback() {
			found.kind = storePrograms[process.NameOfHolder(listening[line.RemPort])]
		}
		if !slices.Contains(out, found) {
			out = append(out, found)
		}
	}
	return out
}

// notSeen says what requests may have told each other without a statement. Even if all of them have sent statements, they may have met in another
// store between two statements, unless the target file says that they meet only in the database.
func (x *Exploration) notSeen(r schedule.Result) (out []string) {
	storm := "idemstorm run race"
	if given := x.opts.Target.PathArgument(); given != "" {
		storm += " --target " + given
	}
	if x.opts.Serve != nil {
		storm = "idemtest.Run"
	}
	for _, u := range r.Unseen {
		answer, schedules := fmt.Sprintf("was answered %d (%s)", u.Status, u.Class), "schedules"
		if u.Status == 0 {
			answer = "ended (" + u.Class + ")"
		}
		if u.Schedules == 1 {
			schedules = "schedule"
		}
		out = append(out, fmt.Sprintf("%s %s without sending a statement, in %d %s", r.Actors[u.Actor], answer, u.Schedules, schedules))
	}
	if len(out) > 0 {
		where := "the memory of the server, or a store whose connection is closed by now"
		if len(x.stores) > 0 {
			where = listed(x.stores)
		}
		return append(out, "the requests may have met in "+where+". The explorer orders what goes to PostgreSQL, and to a store that the target file declares, such as redis: {env: REDIS_URL}.\n"+
			"Storms judge the rows, whatever the store is: "+storm)
	}
	known := slices.DeleteFunc(slices.Clone(x.stores), func(s store) bool { return s.kind == "" })
	if x.opts.Target.Reduction || len(known) == 0 {
		return nil
	}
	return []string{"the server is connected to " + listed(known) + ", and requests may share data there.\n" +
		"If they do not, write reduction: true. If they do, use: " + storm}
}

// findUpsertRaces names commands of MongoDB that may create a document twice if two requests send them at the same time. No order of commands shows that.
func (x *Exploration) findUpsertRaces(ctx context.Context) (out []string) {
	addresses := x.bed.Stores().Mongo
	for _, upsert := range x.stage.Upserts() {
		place, fields, _ := strings.Cut(strings.TrimSuffix(upsert, ")"), "(")
		database, collection, _ := strings.Cut(place, ".")
		unique := false
		for _, address := range addresses {
			client, err := evidence.OpenMongo(address)
			if err != nil {
				continue // it counts as not unique
			}
			found, err := evidence.HasUniqueIndex(ctx, client.Database(database).Collection(collection), strings.Split(fields, ","))
			unique = unique || err == nil && found
			_ = client.Disconnect(context.WithoutCancel(ctx)) // it has only read
		}
		if !unique {
			out = append(out, "two requests that upsert "+upsert+" at the same time may both create a document, because no unique index has these fields.\n"+
				"The explorer cannot stop inside a command. To test this, use: idemstorm run race")
		}
	}
	return out
}

func listed(stores []store) string {
	var names []string
	for _, s := range stores {
		names = append(names, s.String())
	}
	return strings.Join(names, " or ")
}

// installGates lets the stage decide on each step of the requests.
func (x *Exploration) installGates() error {
	// owner is the actor that uses the paths of a replica; false if nobody controls them.
	owner := func(replica int) (actor int, controlled bool) {
		switch {
		case replica == x.processes() && replica > 1 && len(x.opts.Together) == 0:
			return 0, false
		case x.opts.OneProcess:
			return explore.Shared, true
		}
		return replica - 1, true
	}
	for _, path := range x.bed.Paths {
		if actor, controlled := owner(path.Replica); controlled {
			if err := path.Proxy.SetController(x.stage.Gate(actor)); err != nil {
				return err
			}
		}
	}
	for _, path := range x.bed.RedisPaths {
		if actor, controlled := owner(path.Replica); controlled {
			if err := path.Proxy.SetController(x.stage.RedisGate(actor)); err != nil {
				return err
			}
		}
	}
	for _, path := range x.bed.MySQLPaths {
		if actor, controlled := owner(path.Replica); controlled {
			if err := path.Proxy.SetController(x.stage.MySQLGate(actor)); err != nil {
				return err
			}
		}
	}
	for _, path := range x.bed.StorePaths {
		if actor, controlled := owner(path.Replica); controlled && path.Replica > 0 {
			if err := path.Proxy.SetController(x.stage.StoreGate(actor, path.Store, path.Addr)); err != nil {
				return err
			}
		}
	}
	for _, path := range x.bed.CallPaths {
		if actor, controlled := owner(path.Replica); controlled && path.Replica > 0 {
			path.Proxy.SetController(x.stage.CallGate(actor, path.Service))
		}
	}
	return nil
}
