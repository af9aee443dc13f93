package pgstore

import (
	"bytes"
	"encoding/binary"
	"path/filepath"

	"github.com/idemstorm/idemstorm/harness/base/install"
	"github.com/idemstorm/idemstorm/harness/store"
	"github.com/idemstorm/idemstorm/harness/store/server/postgres"
	"github.com/idemstorm/idemstorm/harness/wire"
)

// speaks is store.Driver.Speaks.
func speaks(first func(n int) []byte) bool {
	const request, version = 1234, 3 // the upper half of the code
	p := first(store.ShortestOpening)
	if len(p) < store.ShortestOpening {
		return false
	}
	if wire.IsTLS(p) { // the hello of a client that begins with TLS names the protocol
		const header = 5
		return bytes.Contains(first(header+int(binary.BigEndian.Uint16(p[3:]))), []byte("\x0apostgresql"))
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

// packaged is store.Driver.Server. Nothing is installed in place of a wrong binDir: the start reports it.
func packaged(binDir string) install.Server {
	server := install.PostgreSQL
	server.Packages = packages
	server.Locate = func() string {
		if binDir != "" {
			return filepath.Join(binDir, "postgres")
		}
		if dir, err := postgres.FindBinDir(""); err == nil {
			return filepath.Join(dir, "postgres")
		}
		return ""
	}
	return server
}

// packages is install.Server.Packages.
func packages(v install.Version) (conda, brew string) {
	if v.Major() < 13 {
		return "", ""
	}
	return "postgresql=" + v.Number, "postgresql@" + v.Number
}
