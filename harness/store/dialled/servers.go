package dialled

import (
	"github.com/idemstorm/idemstorm/harness/target"
)

// Server is the one name of the server at an address. A service of the Compose file may have several addresses.
func (d *Directory) Server(addr string) string {
	if s, _ := d.service(addr); s.Name != "" {
		if own, _ := d.listens(s); own != "" {
			return own
		}
	}
	return target.StoreAddress(addr)
}

// ServerIn is the server whose address the project gives to a variable; "" if it gives none.
func (d *Directory) ServerIn(variable string) string {
	for _, a := range d.addresses {
		if a.Name == variable && !a.Other {
			return d.Server(a.Addr)
		}
	}
	return ""
}
