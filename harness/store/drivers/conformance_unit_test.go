package drivers

import (
	"context"
	"net"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/idemstorm/idemstorm/harness/store"
	"github.com/idemstorm/idemstorm/harness/store/capture"
	"github.com/idemstorm/idemstorm/harness/target"
	httpwire "github.com/idemstorm/idemstorm/harness/wire/http"
)

func TestEachDriverHasItsOwnNameAndAStart(t *testing.T) {
	seen := map[string]bool{}
	for _, d := range All {
		if d.Name == "" || d.Title == "" || d.Start == nil || seen[d.Name] {
			t.Errorf("the name is %q, and the title %q", d.Name, d.Title)
		}
		seen[d.Name] = true
	}
}

func TestAnUnknownKindIsRefusedWithTheKnownOnes(t *testing.T) {
	if _, err := Find("rabbit"); err == nil || !strings.Contains(err.Error(), "rabbitmq") {
		t.Errorf("the error is %v", err)
	}
}

func check(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// bed is one store with the paths of a server, a companion and the commands.
type bed struct {
	client
	set      store.Set
	routes   map[int]*store.Route
	recorder *capture.Recorder
	written  atomic.Int64
	idle     net.Conn // to a path without a link
}

const server, companion, commands = 1, -1, 0

func open(t testing.TB, d store.Driver, c client) *bed {
	return openWith(t, d, c, func(store.Store) {})
}

// openWith calls fill for the new store.
func openWith(t testing.TB, d store.Driver, c client, fill func(store.Store)) *bed {
	b := &bed{client: c, routes: map[int]*store.Route{}}
	spec := store.Spec{Name: d.Name, Dir: t.TempDir(), Folder: t.TempDir()}
	if d.Service {
		spec.Name, spec.Service = c.service, describe(t, d, c.service)
	}
	ctx := t.Context()
	named, err := b.set.Attach(ctx, d, spec)
	check(t, err)
	t.Cleanup(func() { check(t, b.set.Close(context.Background())) })
	fill(named.Store)
	for _, process := range []int{server, companion, commands} {
		b.routes[process], err = b.set.Connect(ctx, named, process)
		check(t, err)
	}
	if d.Service {
		b.idle, err = net.Dial("tcp", b.routes[commands].Path.(store.Caller).Addr())
		check(t, err)
		t.Cleanup(func() { _ = b.idle.Close() })
	}
	if c.prepare != nil {
		check(t, c.prepare(ctx, b.routes[commands].URL()))
	}
	b.recorder, err = capture.Open(ctx, &b.set, false)
	check(t, err)
	t.Cleanup(func() { _ = b.recorder.Close(context.Background()) }) // the store may be closed already
	return b
}

func describe(t testing.TB, d store.Driver, name string) store.Service {
	file := filepath.Join(t.TempDir(), "idemstorm.yaml")
	check(t, os.WriteFile(file, []byte(services), 0o600))
	loaded, err := target.Load(file)
	check(t, err)
	chosen, service := Calling(loaded, name)
	if service.Ledger = new(httpwire.Ledger); chosen.Name != d.Name {
		t.Fatalf("%s gets the driver %s", name, chosen.Name)
	}
	return service
}
