package mongostore

import (
	"bytes"
	"encoding/binary"
	"io"
	"net"
	"slices"
	"strings"
	"testing"
	"testing/iotest"

	"go.mongodb.org/mongo-driver/v2/bson"
)

// insertInto is an OP_MSG whose documents come before its body.
func insertInto(database string) []byte {
	header := binary.LittleEndian.AppendUint32(make([]byte, 12), 2013)
	document, _ := bson.Marshal(bson.M{"$db": "shop-test"})
	documents := withSize(slices.Concat(make([]byte, 4), []byte("documents\x00"), document))
	body, _ := bson.Marshal(bson.D{{Key: "insert", Value: "orders"}, {Key: "$db", Value: database}})
	return withSize(slices.Concat(header, make([]byte, 4), []byte{1}, documents, []byte{0}, body))
}

type sentBytes struct {
	net.Conn
	from io.Reader
}

func (s sentBytes) Read(p []byte) (int, error) { return s.from.Read(p) }

func TestOnlyTheFirstDatabaseOfTheTestsLeadsToThatOfTheService(t *testing.T) {
	for _, c := range []struct {
		byTests    bool
		sent, want string
	}{
		{true, "admin shop-test audit shop-test", "admin shop audit shop"},
		{true, "shop audit", "shop audit"},
		{false, "audit shop", "audit shop"},
	} {
		messages := func(databases string) (all []byte) {
			for database := range strings.FieldsSeq(databases) {
				all = append(all, insertInto(database)...)
			}
			return all
		}
		var names databaseNames
		names.expect("shop")
		client := &guestConn{Conn: sentBytes{from: iotest.OneByteReader(bytes.NewReader(messages(c.sent)))}}
		got, err := io.ReadAll(&ledConn{guestConn: client, lead: func(name string) string { return names.lead(name, c.byTests) }})
		if err != nil || !bytes.Equal(got, messages(c.want)) {
			t.Errorf("%s does not become %s: %q, %v", c.sent, c.want, got, err)
		}
	}
}
