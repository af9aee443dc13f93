package mysqlwire

import (
	"bufio"
	"encoding/binary"
	"errors"
	"io"

	"github.com/idemstorm/idemstorm/harness/wire"
)

const (
	headerLen = 4
	// largest is the length of a packet that goes on in the next one.
	largest = 1<<24 - 1
	// maxCommand is the largest command that is kept until it is complete (bytes).
	maxCommand = 256 << 20
)

// Capabilities of both sides, and states of the server, that decide how an answer looks.
const (
	compress       = 1 << 5
	encrypt        = 1 << 11
	deprecateEOF   = 1 << 24
	compressZstd   = 1 << 26
	attributes     = 1 << 27 // queries would begin with their attributes
	bulk           = 1 << 2  // MariaDB: comBulkExecute
	metadata       = 1 << 3  // MariaDB: types such as JSON, by which clients decode values
	inTransaction  = 1 << 0
	autocommit     = 1 << 1
	moreResults    = 1 << 3
	cursorExists   = 1 << 6
	longPassword   = 1 << 0 // MariaDB leaves it out to say that it has capabilities of its own
	comQuit        = 0x01
	comInitDB      = 0x02
	comQuery       = 0x03
	comFieldList   = 0x04
	comStatistics  = 0x09
	comChangeUser  = 0x11
	comBinlogDump  = 0x12
	comTableDump   = 0x13
	comRegister    = 0x15
	comPrepare     = 0x16
	comExecute     = 0x17
	comLongData    = 0x18
	comClose       = 0x19
	comFetch       = 0x1c
	comBinlogGTID  = 0x1e
	comBulkExecute = 0xfa
)

// lastPrepared as the id of a statement is the one that was prepared last, in MariaDB.
const lastPrepared = 1<<32 - 1

// errUnknown says that a stream is not what this package can follow.
var errUnknown = errors.New("mysqlwire: the stream is not in the protocol of MySQL")

// readMessage appends a message with its headers to raw, and returns its payload too. A message is one packet, or several if it is very large.
// raw grows with the bytes that arrive, up to most.
func readMessage(r *bufio.Reader, raw []byte, most int) (payload, all []byte, err error) {
	for {
		at := len(raw)
		raw = append(raw, make([]byte, headerLen)...)
		if n, err := io.ReadFull(r, raw[at:]); err != nil {
			return nil, raw[:at+n], err
		}
		size := int(raw[at]) | int(raw[at+1])<<8 | int(raw[at+2])<<16
		if len(raw)+size > most {
			return nil, raw, errUnknown
		}
		from := len(raw)
		for at = from; at < from+size; at = len(raw) {
			raw = append(raw, make([]byte, min(from+size-at, wire.ChunkSize))...)
			if n, err := io.ReadFull(r, raw[at:]); err != nil {
				return nil, raw[:at+n], err
			}
		}
		payload = append(payload, raw[from:]...)
		if size < largest {
			return payload, raw, nil
		}
	}
}

// length reads an integer whose first byte says how long it is; n is 0 if there is none.
func length(p []byte) (value uint64, n int) {
	if len(p) == 0 {
		return 0, 0
	}
	switch size := map[byte]int{0xfc: 2, 0xfd: 3, 0xfe: 8}[p[0]]; {
	case size == 0 && p[0] < 0xfb:
		return uint64(p[0]), 1
	case size > 0 && len(p) > size:
		var whole [8]byte
		copy(whole[:], p[1:1+size])
		return binary.LittleEndian.Uint64(whole[:]), 1 + size
	}
	return 0, 0
}

// isError, isEnd and isOK tell the packets that end an answer, or a part of it.
func isError(p []byte) bool { return len(p) > 0 && p[0] == 0xff }

func isEnd(p []byte) bool { return len(p) > 0 && p[0] == 0xfe && len(p) < largest }

func isOK(p []byte) bool { return len(p) > 0 && p[0] == 0 }

// readOK returns the rows changed and the state of the server in an OK packet, whose first byte is 0 or 0xfe.
func readOK(p []byte) (affected uint64, status uint16) {
	affected, n := length(p[1:])
	_, m := length(p[min(1+n, len(p)):])
	if at := 1 + n + m; n > 0 && m > 0 && len(p) >= at+2 {
		status = binary.LittleEndian.Uint16(p[at:])
	}
	return affected, status
}

// readError returns the code and the SQLSTATE of an error packet.
func readError(p []byte) (code uint16, state string) {
	if len(p) < 3 {
		return 0, ""
	}
	code = binary.LittleEndian.Uint16(p[1:])
	if len(p) >= 9 && p[3] == '#' {
		state = string(p[4:9])
	}
	return code, state
}

// errorPacket answers a command, whose packets had the sequence number 0, with an error.
func errorPacket(code string) []byte {
	text, known := errorTexts[code]
	if !known {
		text.code, text.state, text.message = 1105, "HY000", "injected error "+code
	}
	payload := []byte{0xff, byte(text.code), byte(text.code >> 8), '#'}
	payload = append(append(payload, text.state...), text.message...)
	return append([]byte{byte(len(payload)), byte(len(payload) >> 8), 0, 1}, payload...)
}
