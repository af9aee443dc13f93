package target

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"net"
	"net/url"
	"regexp"
	"slices"
	"strings"

	"go.yaml.in/yaml/v4"

	"github.com/idemstorm/idemstorm/harness/base/loopback"
)

// Store is a store that the file has no field of its own for: the name of its kind, such as rabbitmq, or how to start it. The service reaches it through a proxy.
type Store struct {
	Kind    string   `yaml:"kind"`    // one that Idemstorm starts by itself, instead of command
	Command []string `yaml:"command"` // starts it for each run; it listens on {{port}}
	URL     string   `yaml:"url"`     // what the variable holds, with {{address}} for host:port; without kind and command, the URL of a store that runs already

	Database string `yaml:"database"` // at an address of postgres or mysql: the service's name for the database with its tables

	ReplicaOf string `yaml:"replica_of"` // at an address of redis: the address of the server whose keys the service reads there
}

// UnmarshalYAML takes a text as the short form.
func (s *Store) UnmarshalYAML(n *yaml.Node) error {
	type mapping Store // without this method
	if n.Kind == yaml.ScalarNode {
		return n.Decode(&s.Kind)
	}
	return n.Decode((*mapping)(s))
}

// Example says what a target file may have here.
func (Store) Example() string {
	return `write a kind, such as rabbitmq, or {command: [memcached, -p, "{{port}}"]}`
}

// storeAddress stands for host:port of the proxy in Store.URL.
const storeAddress = "{{address}}"

// completeSQLite takes the stores of that kind out of Stores, since there is nothing to start. A variable gets a file in
// {{data_dir}}. A path names a file, of which a sealed testbed makes a copy.
func (t *Target) completeSQLite() {
	for name, s := range t.Stores {
		if s.Kind != kindSQLite || len(s.Command) > 0 || t.Running() {
			continue
		}
		if !IsStoreAddress(name) {
			env := map[string]string{name: s.At("{{data_dir}}/" + strings.ToLower(name) + ".db")}
			maps.Copy(env, t.Start.Env)
			t.Start.Env = env
		} else {
			t.sqliteFiles = append(slices.Clip(t.sqliteFiles), name)
			slices.Sort(t.sqliteFiles)
		}
		t.Stores, t.usesSQLite = maps.Clone(t.Stores), true
		delete(t.Stores, name)
	}
}

// DatabaseFiles is for the harness itself. It lists the paths under stores. Relative ones begin in WorkDir.
func (t Target) DatabaseFiles() []string { return t.sqliteFiles }

// Address is the host:port of a store that runs already; "" if Idemstorm starts it.
func (s Store) Address() string {
	if len(s.Command) > 0 || s.Kind != "" {
		return ""
	}
	if u, err := url.Parse(s.URL); err == nil && u.Port() != "" {
		return u.Host
	}
	return s.URL
}

// HasRunningStore says whether a store runs already, and may know keys of earlier runs.
func (t Target) HasRunningStore() bool {
	return slices.ContainsFunc(slices.Collect(maps.Values(t.Stores)), func(s Store) bool { return s.Address() != "" })
}

// At is what the service's variable holds if the store is reached at addr.
func (s Store) At(addr string) string {
	at := strings.ReplaceAll(cmp.Or(s.URL, storeAddress), storeAddress, addr)
	if running := s.Address(); running != "" {
		at = strings.Replace(s.URL, running, addr, 1)
	}
	// The servers of a replica set tell clients their own addresses, which lead past the proxy. A service may add the path itself to a URL without one.
	if u, err := url.Parse(at); err == nil && u.Scheme == "mongodb" && u.Path+u.RawQuery != "" && !u.Query().Has("directConnection") {
		query := u.Query()
		query.Set("directConnection", "true")
		u.RawQuery = query.Encode()
		at = u.String()
	}
	return at
}

// StoreProcess makes the process of a store that Idemstorm starts. dir takes its log.
func (t Target) StoreProcess(name string, a Addresses, dir string) *Replica {
	return t.process("stores."+name, Companion{Name: strings.NewReplacer(":", "-", "/", "-").Replace(strings.ToLower(name)), Command: t.Stores[name].Command, Ready: "tcp"}, 1, a, dir)
}

var kindName = regexp.MustCompile(`^[\w-]+$`)

func (t Target) validateStores() error {
	for _, name := range slices.Sorted(maps.Keys(t.Stores)) {
		s := t.Stores[name]
		host, port, err := net.SplitHostPort(s.Address())
		switch {
		case t.Running():
			return errors.New("stores: the service runs already and cannot be told the address; leave it out, or write start instead of url")
		case !variableName.MatchString(name) && !IsStoreAddress(name):
			return fmt.Errorf("stores: %q is no name of a variable; write one such as MONGO_URL, or an address such as cache:6379", name)
		case s.Kind != "" && !kindName.MatchString(s.Kind):
			return fmt.Errorf("stores.%s: this is no kind of store; write one such as rabbitmq, or {url: …} for a store that runs already", name)
		case s.Kind != "" && len(s.Command) > 0:
			return fmt.Errorf("stores.%s.command: kind is given too; keep one of them", name)
		case s.Kind != "" && s.URL != "" && !strings.Contains(s.URL, storeAddress):
			return fmt.Errorf("stores.%s.url: there is no {{address}} in it for the store that Idemstorm starts; write one such as amqp://{{address}}", name)
		case s.Kind != "": // the testbed knows the kinds
		case len(s.Command) > 0 && s.URL != "" && !strings.Contains(s.URL, storeAddress):
			return fmt.Errorf("stores.%s.url: there is no {{address}} in it for the store that command starts; write one such as mongodb://{{address}}/shop", name)
		case len(s.Command) == 0 && s.URL == "":
			return fmt.Errorf("stores.%s.command: missing; write what starts the store, such as [memcached, -l, 127.0.0.1, -p, \"{{port}}\"], or url for one that runs already", name)
		case len(s.Command) == 0 && (err != nil || port == ""):
			return fmt.Errorf("stores.%s.url: %q has no port; write one such as mongodb://127.0.0.1:27017/shop", name, s.URL)
		case len(s.Command) == 0 && !loopback.Is(host):
			return fmt.Errorf("stores.%s.url: %s is not this machine; write the address of a store here whose data may be lost", name, host)
		}
		for i, word := range s.Command {
			if err := knownAddresses(word, addressFields); err != nil {
				return fmt.Errorf("stores.%s.command[%d]: %w", name, i, err)
			}
		}
	}
	return nil
}
