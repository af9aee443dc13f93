package mongostore

import (
	"bytes"
	"cmp"
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"net"
	"slices"

	"go.mongodb.org/mongo-driver/v2/bson"
	"go.mongodb.org/mongo-driver/v2/mongo"

	"github.com/idemstorm/idemstorm/harness/facts/evidence"
	"github.com/idemstorm/idemstorm/harness/store"
	"github.com/idemstorm/idemstorm/harness/store/dialled"
	"github.com/idemstorm/idemstorm/harness/target/project"
)

// Expect implements store.Host.
func (s *Store) Expect(ctx context.Context, g store.Guests) (r store.Reception, err error) {
	if !s.spec.Foreign { // a server that ran before has its own users
		err = createUsers(ctx, s.URL(), g.Logins)
	}
	s.names.expect(dialled.MainDatabase(g.Logins, g.Variable))
	r.Wrap = func(conn net.Conn, addr string, byTests bool) net.Conn {
		guest := &guestConn{Conn: conn, Addr: addr, ReplicaSet: replicaSet(g.Logins)}
		if s.spec.Foreign || !g.OneDatabase && !s.names.differ() {
			return guest
		}
		return &ledConn{guestConn: guest, lead: func(database string) string { return s.names.lead(database, byTests) }}
	}
	return r, err
}

// createUsers creates the users of a project on a server that asks for none. A client of MongoDB checks that the
// server knows its password.
func createUsers(ctx context.Context, url string, logins []project.Address) error {
	client, err := evidence.OpenMongo(url)
	if err != nil {
		return err
	}
	defer client.Disconnect(ctx)
	const userExists = 51003
	for _, a := range logins {
		if a.User == "" || a.Password == "" || a.Other {
			continue
		}
		for _, database := range slices.Compact([]string{"admin", cmp.Or(a.Options.Get("authSource"), a.Database, "admin")}) {
			create := bson.D{{Key: "createUser", Value: a.User}, {Key: "pwd", Value: a.Password}, {Key: "roles", Value: bson.A{}}}
			err := client.Database(database).RunCommand(ctx, create).Err()
			if refused, is := errors.AsType[mongo.CommandError](err); err != nil && (!is || refused.Code != userExists) {
				return fmt.Errorf("create the user of %s in MongoDB: %w", a.Source, err)
			}
		}
	}
	return nil
}

// replicaSet is the name that the clients of a project expect of their MongoDB.
func replicaSet(logins []project.Address) (name string) {
	for _, a := range logins {
		name = cmp.Or(name, a.Options.Get("replicaSet"))
	}
	return cmp.Or(name, "rs0")
}

// guestConn is the connection of a client. Through it, the server calls itself by the address that was dialled.
type guestConn struct {
	net.Conn
	Addr, ReplicaSet string

	message []byte // so far
	passing int    // bytes of a large message that are still to come
}

// NetConn lets a proxy reset the connection.
func (c *guestConn) NetConn() net.Conn { return c.Conn }

const headerSize = 16 // bytes

// largestHello bounds the replies that are looked into (bytes).
const largestHello = 8 << 10

func (c *guestConn) Write(p []byte) (int, error) {
	var out []byte
	for c.message = append(c.message, p...); len(c.message) > 0; {
		if n := min(c.passing, len(c.message)); n > 0 {
			out, c.message, c.passing = append(out, c.message[:n]...), c.message[n:], c.passing-n
			continue
		}
		if len(c.message) < 4 {
			break
		}
		size := int(binary.LittleEndian.Uint32(c.message))
		if size > largestHello || size < headerSize {
			c.passing = max(size, 4)
			continue
		}
		if len(c.message) < size {
			break
		}
		out, c.message = append(out, c.adapt(c.message[:size])...), c.message[size:]
	}
	_, err := c.Conn.Write(out)
	return len(p), err
}

func (c *guestConn) adapt(message []byte) []byte {
	const opReply, opMsg = 1, 2013
	before := map[uint32]int{opReply: headerSize + 20, opMsg: headerSize + 5}[binary.LittleEndian.Uint32(message[12:])]
	var reply bson.D
	concerned := bytes.Contains(message, []byte("setName\x00")) || bytes.Contains(message, []byte("AuthenticationFailed\x00"))
	if !concerned || before == 0 || len(message) < before || bson.Unmarshal(message[before:], &reply) != nil {
		return message
	}
	values := map[string]any{
		"setName": c.ReplicaSet, "hosts": bson.A{c.Addr}, "me": c.Addr, "primary": c.Addr,
		"errmsg": "idemstorm: the test's MongoDB knows only the users of URLs in the environment, .env and Compose; put this URL there",
	}
	reply = slices.DeleteFunc(reply, func(e bson.E) bool { return e.Key == "compression" }) // the proxy reads the commands
	for i, e := range reply {
		if value, found := values[e.Key]; found {
			reply[i].Value = value
		}
	}
	document, err := bson.Marshal(reply)
	if err != nil {
		return message
	}
	adapted := slices.Concat(message[:before], document)
	binary.LittleEndian.PutUint32(adapted, uint32(len(adapted)))
	return adapted
}
