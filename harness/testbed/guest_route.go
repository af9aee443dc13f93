package testbed

import "github.com/idemstorm/idemstorm/harness/target"

// AdmitRoutes precedes AsRoute, on a testbed that has had no request yet.
func AdmitRoutes(b *Testbed) { b.bound.Store(new(b.Target)) }

// AsRoute lets send use the requests of another route of the same service, on the data that the testbed has.
func AsRoute(b *Testbed, t target.Target, send func()) {
	own := b.Target
	defer func() { b.Target = own }()
	b.Target = t
	b.ForgetSetup()
	send()
}
