package mongostore

import (
	"encoding/binary"

	"github.com/idemstorm/idemstorm/harness/internal/store"
)

// speaks is store.Driver.Speaks.
func speaks(first func(n int) []byte) bool {
	const header, query, message = 16, 2004, 2013
	p := first(store.ShortestOpening)
	if len(p) < store.ShortestOpening || p[2] != 0 || p[3] != 0 { // no small size, with its lowest byte first
		return false
	}
	if p = first(header); len(p) < header {
		return false
	}
	code := binary.LittleEndian.Uint32(p[12:])
	return code == query || code == message
}
