package testbed

import (
	"slices"

	"github.com/idemstorm/idemstorm/harness/provider/aws"
	"github.com/idemstorm/idemstorm/harness/sandbox/seal"
	"github.com/idemstorm/idemstorm/harness/store"
	"github.com/idemstorm/idemstorm/harness/store/drivers"
	"github.com/idemstorm/idemstorm/harness/target"
	"github.com/idemstorm/idemstorm/harness/wire"
)

// answerHostedStore takes a dial to a store of a cloud, which is known by its host alone.
func (b *Testbed) answerHostedStore(d *seal.Dial) (taken bool) {
	at := slices.IndexFunc(drivers.All, func(driver store.Driver) bool { return driver.Serves != nil && driver.Serves(d.Host) })
	return at >= 0 && b.takeHosted(d, drivers.All[at])
}

// longestHead is how much of an HTTP request is searched for its signature.
const longestHead = 8 << 10

// signedFor is the service of AWS for which a dial over plain HTTP is signed; "" for none.
func signedFor(d *seal.Dial) string {
	if d.Port == 443 {
		return ""
	}
	return aws.SignedFor(d.Peek(longestHead, speaksWithin))
}

// answerSigned takes a call to an emulator of a cloud, such as LocalStack, if it is meant for a store.
func (b *Testbed) answerSigned(d *seal.Dial) (taken bool) {
	service := signedFor(d)
	at := slices.IndexFunc(drivers.All, func(driver store.Driver) bool { return driver.SignedAs == service })
	return service != "" && at >= 0 && b.takeHosted(d, drivers.All[at])
}

// isForAnotherService is true for a call to an emulator that is not meant for the kind of store at its address.
func isForAnotherService(d *seal.Dial, kind string) bool {
	driver, err := drivers.Find(kind)
	return err == nil && driver.SignedAs != "" && !slices.Contains([]string{"", driver.SignedAs}, signedFor(d))
}

func (b *Testbed) takeHosted(d *seal.Dial, driver store.Driver) (taken bool) {
	to, err := b.storeAt(d.Context(), "", driver.Name)
	if err != nil {
		return false
	}
	route, err := b.Connect(d.Context(), to, b.processOf(d))
	if err != nil {
		return false
	}
	if _, named := b.served().Stores[to.Name]; !named {
		b.served().NoteFound(target.Found{Addr: d.Addr(), Title: driver.Title, Store: target.Store{Kind: driver.Name}})
	}
	secure := wire.IsTLS(d.Peek(1, speaksWithin))
	if conn, err := d.Accept(); err == nil {
		if secure {
			conn = route.Certificate.Decrypt(conn, d.Host)
		}
		d.NoteStore()
		route.Link().Accept(conn)
	}
	return true
}
