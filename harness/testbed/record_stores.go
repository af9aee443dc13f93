package testbed

import (
	"context"
	"errors"
	"net"
	"slices"
	"strings"

	"github.com/idemstorm/idemstorm/harness/sandbox/seal"
	"github.com/idemstorm/idemstorm/harness/store"
	"github.com/idemstorm/idemstorm/harness/store/drivers"
)

// This file finds out where a recorded command keeps its data.

// answerOwnStore takes a dial to a listener of the command that is no HTTP request. If its first bytes are for a
// database, as with mongodb-memory-server, the test's store answers, so that the recording sees the data.
func (b *Testbed) answerOwnStore(d *seal.Dial, head []byte, own net.Conn) {
	first := func(n int) []byte { return head[:min(n, len(head))] }
	at := slices.IndexFunc(drivers.All, func(driver store.Driver) bool {
		return len(head) > 0 && driver.Data.Export != nil && driver.Speaks != nil && driver.Speaks(first)
	})
	if at >= 0 {
		driver := drivers.All[at]
		err := b.replaceOwnStore(d, driver)
		b.commandPorts.noteOwnStore(driver.Title, err)
		if err == nil {
			_ = own.Close() // nothing was sent
			return
		}
	}
	d.Relay(d.Context(), own)
}

func (b *Testbed) replaceOwnStore(d *seal.Dial, driver store.Driver) error {
	for _, s := range b.Target.Stores { // tests empty their own store, so they must never get the user's
		if s.Address() != "" && drivers.Joining(s.URL).Name == driver.Name {
			return errors.New("the one under stores runs already, and the tests could delete its data")
		}
	}
	if driver.IsCluster != nil {
		conn, err := d.Within(d.Context())
		if err != nil {
			return err
		}
		defer conn.Close()
		defer context.AfterFunc(d.Context(), func() { conn.Close() })()
		if driver.IsCluster(conn) {
			return errors.New("it is a replica set")
		}
	}
	to, err := b.storeAt(d.Context(), driver.Name, driver.Name)
	if err != nil {
		return err
	}
	return b.takeGuest(d.Context(), d, to)
}

// noteDirectDial looks for the addresses that the test has put into the command's variables.
func (b *Testbed) noteDirectDial(d *seal.Dial) {
	if d.From != seal.Recorded {
		return
	}
	for _, n := range b.attached.All() {
		given := b.addresses.Stores[n.Name]
		if n.Driver.SQL {
			given = b.addresses.Database + " " + b.addresses.MySQL
		}
		if strings.Contains(given, d.Addr()+"/") {
			b.noteDialOfCommand(d, n.Driver)
		}
	}
}

func (b *Testbed) noteDialOfCommand(d *seal.Dial, to store.Driver) {
	if d.From == seal.Recorded && to.Data.Export != nil && !to.Keys {
		b.commandPorts.database.Store(true)
	}
}
