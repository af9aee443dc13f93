package mysqlwire

import "encoding/binary"

// answer follows the server's answer to one command, packet by packet.
type answer struct {
	command byte
	shorter bool // no packet stands between columns and rows (CLIENT_DEPRECATE_EOF)

	part    part
	columns int // definitions still to come
	after   part
	outcome Outcome
	stmt    uint32 // the id of a prepared statement
	params  int    // of that statement
	file    bool   // the server has asked for a file of the client

	keepsRow  bool
	described []column
}

// part is what the next packet belongs to.
type part uint8

const (
	first       part = iota
	definitions      // of columns or parameters
	marker           // the packet after them
	rows
	done
)

// read takes one packet, and returns true when it completes the answer.
func (a *answer) read(p []byte) (complete bool) {
	switch a.part {
	case first:
		a.first(p)
	case definitions:
		if a.keepsRow {
			a.described = append(a.described, readColumn(p))
		}
		if a.columns--; a.columns == 0 {
			if a.part = marker; a.shorter {
				a.next()
			}
		}
	case marker:
		if _, status := readEnd(p, false); status&cursorExists != 0 { // the rows are fetched later
			a.end(0, status)
			return a.part == done
		}
		a.next()
	case rows:
		switch {
		case isError(p):
			a.fail(p)
		case isEnd(p) && (a.shorter || len(p) < 9):
			affected, status := readEnd(p, a.shorter)
			a.end(affected, status)
		default:
			if a.keepsRow {
				a.keepRow(p)
			}
			a.outcome.Rows++
		}
	}
	return a.part == done
}

// next goes on after definitions: with those of the columns of a prepared statement, with rows, or with nothing.
func (a *answer) next() {
	a.part = a.after
	if a.command != comPrepare {
		return
	}
	if columns := a.outcome.Rows; columns > 0 { // see first
		a.part, a.columns, a.after, a.outcome.Rows = definitions, int(columns), done, 0
	}
}

func (a *answer) first(p []byte) {
	switch {
	case isError(p):
		a.fail(p)
	case a.command == comStatistics:
		a.part = done
	case a.command == comPrepare && isOK(p) && len(p) >= 9:
		a.stmt = binary.LittleEndian.Uint32(p[1:])
		columns, params := binary.LittleEndian.Uint16(p[5:]), binary.LittleEndian.Uint16(p[7:])
		a.part, a.params = done, int(params)
		if params > 0 {
			a.part, a.columns, a.after, a.outcome.Rows = definitions, int(params), done, int64(columns)
		} else if columns > 0 {
			a.part, a.columns, a.after = definitions, int(columns), done
		}
	case a.command == comFieldList, a.command == comFetch:
		a.part = rows
		a.read(p)
	case isOK(p), isEnd(p) && len(p) < 9:
		affected, status := readEnd(p, p[0] == 0)
		a.end(affected, status)
	case len(p) > 0 && p[0] == 0xfb: // the server asks for a file of the client
		a.file = true
	default:
		count, _ := length(p)
		a.part, a.columns, a.after, a.described = definitions, int(count), rows, nil
	}
}

// end completes the answer, unless the server has another one for the same command.
func (a *answer) end(affected uint64, status uint16) {
	a.outcome.Affected += affected
	a.outcome.InTx, a.outcome.manual = status&inTransaction != 0, status&autocommit == 0
	a.part = done
	if status&moreResults != 0 {
		a.part = first
	}
}

func (a *answer) fail(p []byte) {
	a.outcome.Code, a.outcome.SQLState = readError(p)
	a.part = done
}

// readEnd reads the packet that ends a part of an answer, in one of its two forms.
func readEnd(p []byte, ok bool) (affected uint64, status uint16) {
	if ok {
		return readOK(p)
	}
	if len(p) >= 5 {
		status = binary.LittleEndian.Uint16(p[3:])
	}
	return 0, status
}
