package kafka

import (
	"encoding/binary"

	"github.com/idemstorm/idemstorm/harness/store"
)

// speaks is store.Driver.Speaks. PostgreSQL's first message reads like Metadata, so its driver must be asked earlier.
func speaks(first func(n int) []byte) bool {
	const metadata, handshake, versions = 3, 17, 18
	p := first(store.ShortestOpening)
	if len(p) < store.ShortestOpening || binary.BigEndian.Uint32(p) > 10_000 {
		return false
	}
	key := binary.BigEndian.Uint16(p[4:])
	return key == metadata || key == handshake || key == versions
}
