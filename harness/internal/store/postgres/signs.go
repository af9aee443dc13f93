package pgstore

import (
	"encoding/binary"
	"path/filepath"

	"github.com/idemstorm/idemstorm/harness/internal/store"
	"github.com/idemstorm/idemstorm/harness/postgres"
)

// speaks is store.Driver.Speaks.
func speaks(first func(n int) []byte) bool {
	const request, version = 1234, 3 // the upper half of the code
	p := first(store.ShortestOpening)
	if len(p) < store.ShortestOpening {
		return false
	}
	size, code := binary.BigEndian.Uint32(p), binary.BigEndian.Uint16(p[4:])
	if size > 10_000 {
		return false
	}
	// Version 3 reads like Kafka's Metadata, but a name of a parameter follows.
	if code == version && size > store.ShortestOpening {
		p = first(store.ShortestOpening + 1)
	}
	return code == request || code == version && len(p) > 8 && p[8] >= 'A'
}

// servers is store.Driver.Servers.
func servers(binDir string) []string {
	dir, err := postgres.FindBinDir(binDir)
	if err != nil {
		return nil // every test says how to install it
	}
	return []string{filepath.Join(dir, "postgres")}
}
