package mongostore

import (
	"bytes"
	"encoding/binary"
	"io"

	"go.mongodb.org/mongo-driver/v2/bson"

	"github.com/idemstorm/idemstorm/harness/store"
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

// isReplicaSet is store.Driver.IsCluster. A member says isreplicaset until its set has a name.
func isReplicaSet(server io.ReadWriter) bool {
	const opMsg, flagsAndKind = 2013, 5
	hello, _ := bson.Marshal(bson.D{{Key: "isMaster", Value: 1}, {Key: "$db", Value: "admin"}}) // these values always can be
	head := make([]byte, headerSize+flagsAndKind)
	binary.LittleEndian.PutUint32(head[12:], opMsg)
	var size uint32
	_, err := server.Write(withSize(append(head, hello...)))
	if err == nil {
		err = binary.Read(server, binary.LittleEndian, &size)
	}
	if err != nil {
		return false
	}
	reply, _ := io.ReadAll(io.LimitReader(server, int64(min(size, largestHello))-4)) // a part may be enough
	return bytes.Contains(reply, []byte("isreplicaset\x00")) || bytes.Contains(reply, []byte("setName\x00"))
}
