// Package binlog decodes files of the binary log of MySQL and MariaDB, written with binlog_row_metadata = FULL.
//
// The format is described in the source documentation of MySQL (namespace binary_log, and json_binary.h), and in the
// chapter on the replication protocol of MariaDB's manual.
package binlog

import (
	"bufio"
	"bytes"
	"cmp"
	"compress/zlib"
	"errors"
	"fmt"
	"io"

	"github.com/klauspost/compress/zstd"
)

// Kind is what an event means.
type Kind int

// The kinds of events. Read leaves out all others.
const (
	Begin    Kind = iota + 1 // of a transaction, also on a server without GTIDs
	Query                    // a statement, as text
	Insert                   // each of its Rows is a new row
	Update                   // its Rows are pairs of an old and a new row
	Delete                   // each of its Rows is an old row
	Commit                   // also of an XA transaction in one phase
	Prepare                  // XA PREPARE
	Incident                 // the server could not log some changes
)

// Event is one entry of the log.
type Event struct {
	Kind  Kind
	End   int64  // its end in the file
	Text  string // of a Query
	Table *Table // of Insert, Update and Delete

	Unchecked bool // foreign keys were switched off

	images  []byte
	partial bool
}

// The types of events.
const (
	queryEvent           = 2
	xidEvent             = 16
	tableMapEvent        = 19
	incidentEvent        = 26
	gtidEvent            = 33
	anonymousGTIDEvent   = 34
	xaPrepareEvent       = 38
	partialUpdateEvent   = 39
	payloadEvent         = 40
	taggedGTIDEvent      = 42
	mariaGTIDEvent       = 162
	mariaEncryptionEvent = 164
	mariaZippedQuery     = 165
	mariaRowFragment     = 172
)

// rowsEvent is the layout of a type of event that has rows.
type rowsEvent struct {
	kind          Kind
	extra, zipped bool
}

var rowsEvents = map[byte]rowsEvent{
	23: {Insert, false, false}, 24: {Update, false, false}, 25: {Delete, false, false},
	30: {Insert, true, false}, 31: {Update, true, false}, 32: {Delete, true, false},
	166: {Insert, false, true}, 167: {Update, false, true}, 168: {Delete, false, true},
	169: {Insert, true, true}, 170: {Update, true, true}, 171: {Delete, true, true},
	partialUpdateEvent: {Update, true, false},
}

// FirstEvent is the offset of the event that describes the format of its file.
const FirstEvent = 4

const (
	headerSize   = 19
	checksumSize = 4
	tableIDSize  = 6
	maxEvent     = 1<<30 + 1<<20 // the largest max_allowed_packet, and a header
)

type decoder struct {
	mariaDB bool
	end     int64
	tables  map[uint64]*Table
	visit   func(Event) error
}

// Read visits the events between two offsets of a file. No transaction may be open at the first.
func Read(file io.ReaderAt, from, to int64, visit func(Event) error) error {
	_, format, err := next(io.NewSectionReader(file, FirstEvent, to))
	if err != nil {
		return err
	}
	const versionEnd = 52
	if len(format) < versionEnd+1+checksumSize {
		return errShort
	}
	trailer := 0
	if algorithm := format[len(format)-checksumSize-1]; algorithm == 1 {
		trailer = checksumSize
	}
	d := decoder{mariaDB: bytes.Contains(format[:versionEnd], []byte("MariaDB")), end: from, tables: map[uint64]*Table{}, visit: visit}
	for events := bufio.NewReader(io.NewSectionReader(file, from, to-from)); d.end < to; {
		kind, body, err := next(events)
		if err != nil {
			return err
		}
		d.end += headerSize + int64(len(body))
		if err := d.decode(kind, body[:max(0, len(body)-trailer)]); err != nil {
			return err
		}
	}
	return nil
}

// next reads the type of an event, and what follows its header. It returns io.EOF only before an event.
func next(r io.Reader) (kind byte, body []byte, err error) {
	var header [headerSize]byte
	if _, err := io.ReadFull(r, header[:]); err != nil {
		return 0, nil, err
	}
	size := (&cursor{rest: header[9:]}).count(4) - headerSize
	if size < 0 || size > maxEvent {
		return 0, nil, fmt.Errorf("an event claims to have %d bytes", size)
	}
	if body, err = io.ReadAll(io.LimitReader(r, int64(size))); err == nil && len(body) < size {
		err = io.ErrUnexpectedEOF
	}
	return header[4], body, err
}

func (d *decoder) decode(kind byte, body []byte) error {
	c, e := &cursor{rest: body}, Event{End: d.end}
	switch kind {
	case gtidEvent, anonymousGTIDEvent, taggedGTIDEvent, mariaGTIDEvent:
		e.Kind = Begin
	case xidEvent:
		e.Kind = Commit
	case incidentEvent:
		e.Kind = Incident
	case xaPrepareEvent:
		if e.Kind = Prepare; c.count(1) != 0 { // ONE PHASE
			e.Kind = Commit
		}
	case queryEvent, mariaZippedQuery:
		e.Kind, e.Text = Query, string(c.query(kind == mariaZippedQuery))
	case tableMapEvent:
		id := c.little(tableIDSize)
		d.tables[id] = c.table(d.mariaDB)
	case payloadEvent:
		return d.payload(c)
	case mariaEncryptionEvent, mariaRowFragment:
		return errors.New("the log is encrypted, or has a row that is split into fragments")
	default:
		if layout, has := rowsEvents[kind]; has {
			e = d.rows(c, layout)
			e.partial = e.partial || kind == partialUpdateEvent
		}
	}
	if c.err != nil || e.Kind == 0 {
		return c.err
	}
	return d.visit(e)
}

func (c *cursor) query(zipped bool) []byte {
	c.take(8) // thread and duration
	database := c.count(1)
	c.take(2)  // error code
	c.sized(2) // variables of the session
	c.take(database + 1)
	return c.remainder(zipped)
}

func (d *decoder) rows(c *cursor, layout rowsEvent) Event {
	e := Event{Kind: layout.kind, End: d.end, Table: d.tables[c.little(tableIDSize)]}
	const noForeignKeyChecks = 2 // a flag
	e.Unchecked = c.little(2)&noForeignKeyChecks != 0
	if layout.extra {
		c.take(c.count(2) - 2)
	}
	columns := c.packed()
	present := []bitmap{c.bitmap(columns)}
	if e.Kind == Update {
		present = append(present, c.bitmap(columns))
	}
	if e.images = c.remainder(layout.zipped); len(e.images) == 0 { // it only ends a statement
		return Event{}
	}
	if e.Table == nil || columns != len(e.Table.Columns) {
		c.fail(errors.New("rows come without the description of their table"))
		return Event{}
	}
	for _, bits := range present {
		for i := range columns {
			e.partial = e.partial || !bits.has(i)
		}
	}
	return e
}

// remainder returns the rest of an event, which MariaDB may have compressed.
func (c *cursor) remainder(zipped bool) []byte {
	if !zipped {
		return c.rest
	}
	c.take(c.count(1) & 7) // its size
	zip, err := zlib.NewReader(bytes.NewReader(c.rest))
	var plain []byte
	if err == nil {
		plain, err = io.ReadAll(io.LimitReader(zip, maxEvent))
	}
	if err != nil {
		c.fail(err)
	}
	return plain
}

// payload decodes the events of a transaction that MySQL has compressed.
func (d *decoder) payload(c *cursor) error {
	for c.packed() != 0 { // fields with sizes, and the method, which is always zstd
		c.text()
	}
	events, err := zstd.NewReader(bytes.NewReader(c.rest), zstd.WithDecoderConcurrency(1))
	if err = cmp.Or(c.err, err); err != nil {
		return err
	}
	defer events.Close()
	for {
		kind, body, err := next(events)
		if errors.Is(err, io.EOF) {
			return nil
		} else if err != nil {
			return err
		}
		if err := d.decode(kind, body); err != nil {
			return err
		}
	}
}

// ErrPartial is the error for rows that lack a column, or the name of one.
var ErrPartial = errors.New("a row is incomplete")

// Rows decodes the rows of an Insert, Update or Delete. See Column for their values.
func (e Event) Rows() (rows [][]any, err error) {
	if e.partial || !e.Table.named {
		return nil, ErrPartial
	}
	c := &cursor{rest: e.images}
	for c.more() {
		row := make([]any, len(e.Table.Columns))
		null := c.bitmap(len(row))
		for i, column := range e.Table.Columns {
			if !null.has(i) {
				row[i] = c.value(column)
			}
		}
		rows = append(rows, row)
	}
	return rows, cmp.Or(e.Table.err, c.err)
}
