package target

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"net"
	"path/filepath"
	"slices"
	"strings"
	"sync"

	"github.com/idemstorm/idemstorm/harness/base/loopback"
	"github.com/idemstorm/idemstorm/harness/provider/mailbox"
	"github.com/idemstorm/idemstorm/harness/target/habit"
	"github.com/idemstorm/idemstorm/harness/target/peer"
)

// The kinds under stores that the file also has other fields for.
const (
	kindPostgres = "postgres"
	kindMySQL    = "mysql"
	kindSQLite   = "sqlite"
	kindRedis    = "redis"
	KindMail     = "mail"
)

// IsStoreAddress tells the keys under stores that are addresses from those that are variables.
func IsStoreAddress(key string) bool { return strings.ContainsAny(key, ":/") }

// StoreAddress is the one spelling of host:port, or of the path of a Unix socket.
func StoreAddress(addr string) string {
	host, port, err := net.SplitHostPort(addr)
	if err != nil || strings.HasPrefix(addr, "/") {
		return addr
	}
	if host = strings.TrimSuffix(strings.ToLower(host), "."); loopback.Is(host) || host == "0.0.0.0" {
		host = "localhost"
	}
	return net.JoinHostPort(host, port)
}

// LeadsTo says whether a client that is given one address dials another one. It may be given the folder of a socket, or
// the name of a MongoDB cluster, whose server is "db." in it.
func LeadsTo(written, dialled string) bool {
	written, dialled = StoreAddress(written), StoreAddress(dialled)
	return written == dialled || written == filepath.Dir(dialled) || "db."+written == dialled && strings.HasSuffix(dialled, ":27017")
}

// StoreAt returns the entry under stores for an address that the service dials.
func (t Target) StoreAt(addr string) (key string, s Store, listed bool) {
	for _, key := range slices.Sorted(maps.Keys(t.dialled)) {
		if LeadsTo(key, addr) {
			return key, t.dialled[key], true
		}
	}
	return "", Store{}, false
}

// AllStores returns the stores that a target file names, by their addresses, paths or variables.
func AllStores(t Target) map[string]Store {
	all := map[string]Store{t.MySQL.Env: {Kind: kindMySQL}, cmp.Or(t.Redis.Env, t.Redis.AddressEnv): {Kind: kindRedis}}
	delete(all, "")
	maps.Copy(all, t.Stores)
	maps.Copy(all, t.dialled)
	for _, file := range t.sqliteFiles {
		all[file] = Store{Kind: kindSQLite}
	}
	return all
}

// dials says whether an address of a kind is under stores.
func (t Target) dials(kind string) bool {
	return slices.ContainsFunc(slices.Collect(maps.Values(t.dialled)), func(s Store) bool { return s.Kind == kind })
}

// DatabaseName is the service's name for its database in a kind of store; "" if the file does not tell.
func (t Target) DatabaseName(kind string) (name string) {
	for _, key := range slices.Sorted(maps.Keys(t.dialled)) {
		if s := t.dialled[key]; s.Kind == kind {
			name = cmp.Or(name, s.Database)
		}
	}
	return name
}

// completeDialled sets the addresses under stores aside. Stores keeps one of them only if nothing else in the file
// starts that kind.
func (t *Target) completeDialled() error {
	t.found, t.Stores, t.dialled = new(found), maps.Clone(t.Stores), maps.Clone(t.dialled)
	for _, key := range slices.Sorted(maps.Keys(t.Stores)) {
		s := t.Stores[key]
		if err := t.validateDialled(key, s); err != nil {
			return err
		}
		if !IsStoreAddress(key) {
			continue
		}
		if t.dialled == nil {
			t.dialled = map[string]Store{}
		}
		t.dialled[key] = s
		delete(t.Stores, key)
		hasKind := slices.ContainsFunc(slices.Collect(maps.Values(t.Stores)), func(other Store) bool { return other.Kind == s.Kind })
		if s.Kind == "" || !hasKind && !slices.Contains([]string{kindPostgres, kindMySQL, kindRedis, KindMail}, s.Kind) {
			t.Stores[key] = s
		}
	}
	if t.dials(KindMail) {
		t.Mail = t.Mail.Dialled()
		if t.Mail.Service() != mailbox.Nameless { // otherwise the test asks when a mail is lost
			t.Mail.MayBe = cmp.Or(t.Mail.MayBe, mailbox.Lost)
		}
	}
	return nil
}

func (t Target) validateDialled(key string, s Store) error {
	_, _, notHostPort := net.SplitHostPort(key)
	switch isAddress := IsStoreAddress(key); {
	case s.Database != "" && (!isAddress || s.Kind != kindPostgres && s.Kind != kindMySQL):
		return fmt.Errorf("stores.%s.database: only an address of postgres or mysql has one; leave it out", key)
	case s.ReplicaOf != "" && (!isAddress || s.Kind != kindRedis):
		return fmt.Errorf("stores.%s.replica_of: only an address of redis has one; leave it out", key)
	case s.ReplicaOf != "" && !IsStoreAddress(s.ReplicaOf) && s.ReplicaOf != kindRedis && t.Stores[s.ReplicaOf].Kind != kindRedis:
		return fmt.Errorf(`stores.%s.replica_of: %q is no Redis server; write its address, such as "cache:6379"`, key, s.ReplicaOf)
	case !isAddress:
		return nil
	case peer.CheckAllowed(key) != nil || notHostPort != nil && !strings.HasPrefix(key, "/"):
		return fmt.Errorf("stores: a key is no address; write host:port, such as %q, or the path of a socket", "db:5432")
	case t.Running():
		return errors.New("stores: the service runs already and cannot be led to other stores; leave it out, or write start instead of url")
	case s.URL != "":
		return fmt.Errorf("stores.%s.url: the service has its own for this address; leave it out", key)
	}
	return nil
}

// Found is a store that the service has dialled, and without which the test was planned.
type Found struct {
	Addr  string
	Title string // such as Redis
	Store Store
}

// Entry is what the field stores needs for it, in YAML.
func (f Found) Entry() string {
	if f.Store.Database != "" {
		return fmt.Sprintf("{%q: {kind: %s, database: %q}}", f.Addr, f.Store.Kind, f.Store.Database)
	}
	if f.Store.ReplicaOf != "" {
		return fmt.Sprintf("{%q: {kind: %s, replica_of: %q}}", f.Addr, f.Store.Kind, f.Store.ReplicaOf)
	}
	return fmt.Sprintf("{%q: %s}", f.Addr, f.Store.Kind)
}

// found is shared by the copies of a target.
type found struct {
	mu   sync.Mutex
	list []Found
}

// NoteFound is for the harness itself. A later note about an address may add its database or its primary.
func (t Target) NoteFound(f Found) {
	f.Addr = StoreAddress(f.Addr)
	defer habit.Of(t).Found.Announce()
	t.found.mu.Lock()
	defer t.found.mu.Unlock()
	switch at := slices.IndexFunc(t.found.list, func(other Found) bool { return other.Addr == f.Addr }); {
	case at < 0:
		t.found.list = append(t.found.list, f)
	case f.Store.Database != "" && t.found.list[at].Store.Database == "", f.Store.ReplicaOf != "":
		t.found.list[at] = f
	}
}

// FoundStores are the stores that testbeds have found since the file was read.
func (t Target) FoundStores() []Found {
	if t.found == nil {
		return nil
	}
	t.found.mu.Lock()
	defer t.found.mu.Unlock()
	return slices.Clone(t.found.list)
}

// Starts says whether each testbed starts a kind of store.
func (t Target) Starts(kind string) bool {
	switch kind {
	case kindPostgres:
		return t.UsesSQL() && !t.UsesMySQL() || t.dials(kind)
	case kindMySQL:
		return t.UsesMySQL()
	case kindRedis:
		return t.UsesRedis()
	case kindSQLite:
		return t.usesSQLite
	case KindMail:
		return t.Mail.Service() != ""
	}
	return slices.ContainsFunc(slices.Collect(maps.Values(t.Stores)), func(s Store) bool { return s.Kind == kind })
}
