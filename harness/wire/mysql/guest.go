package mysqlwire

import (
	"bufio"
	"bytes"
	"encoding/binary"
	"fmt"
	"regexp"
	"slices"

	"github.com/idemstorm/idemstorm/harness/wire"
)

// What only the log-in of a guest needs of the protocol.
const (
	withDatabase = 1 << 3
	withPlugin   = 1 << 19
	withAttrs    = 1 << 20
	longProof    = 1 << 21 // its length may take several bytes

	fixedPart  = 32 // of the client's reply: capabilities, packet size and character set
	seedLen    = 20
	moreData   = 0x01
	wantsKey   = 0x02
	fastAuthOK = 0x03
	fullAuth   = 0x04

	comResetConnection = 0x1f
)

// reply is the answer of a client to the greeting.
type reply struct {
	fixed  []byte
	flags  uint32
	login  wire.Login // without the password
	proof  []byte
	plugin string
}

func cutText(p []byte) (text string, rest []byte) {
	before, rest, _ := bytes.Cut(p, []byte{0})
	return string(before), rest
}

func parseReply(p []byte) (r reply, err error) {
	if len(p) <= fixedPart {
		return r, errUnknown
	}
	r.fixed, r.flags = p[:fixedPart], binary.LittleEndian.Uint32(p)
	r.login.User, p = cutText(p[fixedPart:])
	size, n := length(p)
	if r.flags&longProof == 0 && len(p) > 0 {
		size, n = uint64(p[0]), 1
	}
	if n == 0 || size > uint64(len(p)-n) {
		return r, errUnknown
	}
	r.proof, p = p[n:][:size], p[n:][size:]
	if r.flags&withDatabase != 0 {
		r.login.Database, p = cutText(p)
	}
	r.plugin, _ = cutText(p)
	return r, nil
}

func (r reply) encode() []byte {
	flags := r.flags&^(encrypt|withAttrs|withDatabase) | withPlugin
	p := fmt.Appendf(slices.Clone(r.fixed), "%s\x00%c%s", r.login.User, len(r.proof), r.proof)
	if r.login.Database != "" {
		flags |= withDatabase
		p = append(append(p, r.login.Database...), 0)
	}
	binary.LittleEndian.PutUint32(p, flags)
	return append(append(p, r.plugin...), 0)
}

// challenge returns the random bytes and the plugin of a greeting.
func challenge(greeting []byte) (seed []byte, plugin string) {
	const first, second = 4, 4 + 8 + 19 // where the two parts begin, after the version
	_, p := cutText(greeting)
	if len(p) < second+13 {
		return nil, ""
	}
	plugin, _ = cutText(p[second+13:])
	return slices.Concat(p[first:first+8], p[second:second+12]), plugin
}

func packet(sequence byte, payload []byte) []byte {
	return append([]byte{byte(len(payload)), byte(len(payload) >> 8), byte(len(payload) >> 16), sequence}, payload...)
}

// admit accepts any log-in of a guest that has got the greeting, and logs in to the server itself. TLS ends here.
func (s *session) admit(greeting []byte, client, server *bufio.Reader) (fromClient *bufio.Reader, ok bool) {
	flags, raw, err := readCapabilities(client)
	if err == nil && flags&encrypt != 0 {
		if client, ok = s.conn.EndTLS(client); !ok {
			return nil, false
		}
		flags, raw, err = readCapabilities(client)
	}
	if err != nil {
		return nil, false
	}
	asked, err := parseReply(raw[headerLen:])
	own := asked
	if err == nil {
		own.login, err = s.conn.Guest.Admit(s.ctx, asked.login)
	}
	var last []byte
	if err == nil {
		last, err = s.logIn(greeting, own, server)
	}
	if err != nil {
		last = fmt.Appendf(nil, "\xff\x15\x04#28000idemstorm: log in to the test's database: %v", err)
	}
	sequence, out := raw[headerLen-1]+1, []byte(nil)
	if isOK(last) && asked.plugin == cachingSHA2 && len(asked.proof) > 1 {
		sequence, out = sequence+1, packet(sequence, []byte{moreData, fastAuthOK})
	}
	s.asked, s.shorter = asked.login, flags&deprecateEOF != 0
	s.loggedIn.Store(true)
	_, err = s.conn.Client.Write(append(out, packet(sequence, last)...))
	return client, err == nil && isOK(last)
}

// logIn answers the server until it accepts or refuses the log-in, and returns that packet.
func (s *session) logIn(greeting []byte, r reply, server *bufio.Reader) (last []byte, err error) {
	password := r.login.Password
	seed, plugin := challenge(greeting)
	r.proof, r.plugin = proofOf(plugin, password, seed), plugin
	for next, sequence := r.encode(), byte(1); err == nil; {
		if next != nil {
			if _, err := s.conn.Server.Write(packet(sequence, next)); err != nil {
				return nil, err
			}
		}
		var raw []byte
		if last, raw, err = readMessage(server, nil, maxLogin); err != nil || isOK(last) || isError(last) {
			return last, err
		}
		switch sequence = raw[headerLen-1] + 1; {
		case isEnd(last): // the user has another plugin
			plugin, seed = cutText(last[1:])
			seed = seed[:min(len(seed), seedLen)]
			next = proofOf(plugin, password, seed)
		case len(last) < 2 || last[0] != moreData:
			err = errUnknown
		case last[1] == fastAuthOK:
			next = nil
		case last[1] == fullAuth:
			next = []byte{wantsKey}
		default:
			next, err = encryptPassword(password, seed, last[1:])
		}
	}
	return nil, err
}

var uses = regexp.MustCompile("(?i)^\\s*USE\\s+(?:`([^`]+)`|([\\w$]+))\\s*(?:;|$)")

// selectedDatabase is the database that a command selects, or "". Many clients name theirs only after the log-in.
func selectedDatabase(payload []byte) string {
	switch payload[0] {
	case comInitDB:
		return string(payload[1:])
	case comQuery:
		if m := uses.FindSubmatch(payload[1:]); m != nil {
			return string(m[1]) + string(m[2])
		}
	}
	return ""
}

// adapt changes a command of a guest that the server would refuse.
func (s *session) adapt(m message) message {
	g := s.conn.Guest
	if g == nil || len(m.payload) == 0 || len(m.payload) >= largest/2 {
		return m
	}
	if name := selectedDatabase(m.payload); name != "" {
		asked := s.asked
		asked.Database = name
		_, _ = g.Admit(s.ctx, asked) // if that does not provide the database, the server refuses the command
	}
	switch command := m.payload[0]; {
	case command == comChangeUser: // pools send it to clear a session
		m.payload = []byte{comResetConnection}
	case (command == comQuery || command == comPrepare) && g.Names != nil:
		m.payload = append([]byte{command}, g.Names.Adapt(s.ctx, s.asked, string(m.payload[1:]))...)
	default:
		return m
	}
	m.raw = packet(0, m.payload)
	return m
}
