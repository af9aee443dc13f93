package mysqlwire

import (
	"bufio"
	"bytes"
	"io"
)

// trialGreeting is that of a server with TLS and the usual capabilities.
const trialGreeting = "\x0a8.0.36\x00" + // the versions of the protocol and of the server
	"\x01\x00\x00\x00" + "12345678\x00" + // its thread, and the first part of the seed
	"\x0f\xaa" + "\x2d" + "\x02\x00" + "\x3f\x00" + // capabilities, character set, status, more capabilities
	"\x15\x00\x00\x00\x00\x00\x00\x00\x00\x00\x00" + "123456789012\x00" + "mysql_native_password\x00"

// AnswersGreeting greets a client as a server would, and reports whether it begins to log in. The connection is of no
// use afterwards.
func AnswersGreeting(client io.ReadWriter) bool {
	const fillerFrom, fillerTo = 9, 28 // zeros in each reply, also in one that only asks for TLS
	_, err := client.Write(packet(0, []byte(trialGreeting)))
	if err != nil {
		return false
	}
	reply, raw, err := readMessage(bufio.NewReader(client), nil, maxLogin)
	if err != nil || len(reply) < fixedPart || raw[headerLen-1] != 1 {
		return false
	}
	return len(bytes.Trim(reply[fillerFrom:fillerTo], "\x00")) == 0
}
