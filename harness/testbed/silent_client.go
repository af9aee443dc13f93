package testbed

import (
	"context"
	"slices"
	"time"

	"github.com/idemstorm/idemstorm/harness/sandbox/seal"
	"github.com/idemstorm/idemstorm/harness/store"
	"github.com/idemstorm/idemstorm/harness/store/drivers"
	"github.com/idemstorm/idemstorm/harness/target"
)

// greetSilent finds out whether a client that has sent nothing waits for a store that speaks first. That uses its
// connection up, so the store answers only once the target file names it.
func (b *Testbed) greetSilent(d *seal.Dial) (taken bool) {
	at := slices.IndexFunc(drivers.All, func(driver store.Driver) bool { return driver.Greet != nil })
	if at < 0 {
		return false
	}
	conn, err := d.Accept()
	if err != nil {
		return false
	}
	defer conn.Close()
	defer context.AfterFunc(d.Context(), func() { conn.Close() })()
	_ = conn.SetDeadline(time.Now().Add(greetsWithin)) // if it is closed, the greeting fails
	driver := drivers.All[at]
	if !driver.Greet(conn) {
		b.guard.Refuse(d) // before the client sees the end, so that its failure can be explained
		return true
	}
	found := target.Found{Addr: target.StoreAddress(d.Addr()), Title: driver.Title, Store: target.Store{Kind: driver.Name}}
	b.served().NoteFound(found)
	b.guard.RefuseStore(d, driver.Title, "Write stores: "+found.Entry())
	return true
}
