package mongostore

import (
	"cmp"
	"encoding/binary"
	"slices"
	"strings"
	"sync"

	"go.mongodb.org/mongo-driver/v2/bson"
)

// databaseNames leads the database of a recorded test suite to that of the service, which must find the suite's
// documents. Only the first name that the suite uses is led there, so further databases stay apart.
type databaseNames struct {
	mu        sync.Mutex
	ofService string // from its settings, or else the first one that it uses
	ofTests   string
}

func isServersOwn(database string) bool {
	return slices.Contains([]string{"admin", "config", "local", "$external"}, database)
}

func (n *databaseNames) expect(ofService string) {
	n.mu.Lock()
	defer n.mu.Unlock()
	if !isServersOwn(ofService) {
		n.ofService = cmp.Or(n.ofService, ofService)
	}
}

// lead returns the database that answers for a name.
func (n *databaseNames) lead(name string, byTests bool) string {
	if isServersOwn(name) {
		return name
	}
	n.mu.Lock()
	defer n.mu.Unlock()
	n.ofService = cmp.Or(n.ofService, name)
	if byTests {
		n.ofTests = cmp.Or(n.ofTests, name)
	}
	if name == n.ofTests {
		return n.ofService
	}
	return name
}

func (n *databaseNames) differ() bool {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.ofTests != "" && n.ofTests != n.ofService
}

// alias has both names. No name contains a slash.
func (n *databaseNames) alias() string {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.ofTests + "/" + n.ofService
}

func (n *databaseNames) setAlias(alias string) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.ofTests, n.ofService, _ = strings.Cut(alias, "/")
}

// ledConn is the connection of a client whose commands may go to another database than they name.
type ledConn struct {
	*guestConn
	lead func(database string) string

	received []byte // a part of the next message
	ready    []byte
}

func (c *ledConn) Read(p []byte) (int, error) {
	for len(c.ready) == 0 && len(p) > 0 {
		n, err := c.guestConn.Read(p)
		if n == 0 {
			return 0, err
		}
		c.received = append(c.received, p[:n]...)
		c.takeMessages()
	}
	n := copy(p, c.ready)
	c.ready = c.ready[n:]
	return n, nil
}

func (c *ledConn) takeMessages() {
	const largestMessage = 48_000_000
	for len(c.received) >= headerSize {
		size := int(binary.LittleEndian.Uint32(c.received))
		if size < headerSize || size > largestMessage { // the server refuses it
			c.ready = append(c.ready, c.received...)
			c.received = nil
			return
		}
		if len(c.received) < size {
			return
		}
		c.ready = append(c.ready, withDatabase(c.received[:size], c.lead)...)
		c.received = c.received[size:]
	}
}

// withDatabase changes the member $db in the body of an OP_MSG.
func withDatabase(message []byte, lead func(string) string) []byte {
	const opMsg, flagsSize, hasChecksum, bodyKind = 2013, 4, 1, 0
	at := headerSize + flagsSize
	if len(message) < at || binary.LittleEndian.Uint32(message[12:]) != opMsg || message[headerSize]&hasChecksum != 0 {
		return message
	}
	for at+5 <= len(message) { // a section has its kind, and then its size
		end := at + 1 + int(binary.LittleEndian.Uint32(message[at+1:]))
		if end > len(message) {
			break
		}
		if message[at] == bodyKind {
			return withSize(slices.Concat(message[:at+1], ledCommand(message[at+1:end], lead), message[end:]))
		}
		at = end
	}
	return message
}

// aboutTheConnection are the commands that name a database without using it. A log-in names that of its user.
var aboutTheConnection = []string{"saslstart", "saslcontinue", "authenticate", "hello", "ismaster", "ping", "buildinfo"}

func ledCommand(command bson.Raw, lead func(string) string) []byte {
	elements, err := command.Elements()
	if err != nil || len(elements) == 0 || slices.Contains(aboutTheConnection, strings.ToLower(elements[0].Key())) {
		return command
	}
	led := make([]byte, 4, len(command))
	for _, e := range elements {
		if name, isText := e.Value().StringValueOK(); isText && e.Key() == "$db" {
			alone, _ := bson.Marshal(bson.M{"$db": lead(name)}) // a text always can be
			e = alone[4 : len(alone)-1]
		}
		led = append(led, e...)
	}
	return withSize(append(led, 0))
}

// withSize writes the length of a message or a document into its first bytes.
func withSize(whole []byte) []byte {
	binary.LittleEndian.PutUint32(whole, uint32(len(whole)))
	return whole
}
