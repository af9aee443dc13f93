package redisstore

import (
	"cmp"
	"context"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/idemstorm/idemstorm/harness/judge/effect"
	"github.com/idemstorm/idemstorm/harness/store/capture"
)

// entryID is the id of an entry of a stream: a time and a number.
type entryID [2]uint64

func (id entryID) after(other entryID) bool { return slices.Compare(id[:], other[:]) > 0 }

// parseEntryID reads an id. generated says that Redis is to choose its number.
func parseEntryID(s string) (id entryID, generated bool) {
	at, number, _ := strings.Cut(s, "-")
	id[0], _ = strconv.ParseUint(at, 10, 64)
	id[1], _ = strconv.ParseUint(number, 10, 64)
	return id, at == "*" || number == "*"
}

// readMessages returns what was published, and added to streams, since the last call. It keeps the other writes.
func (s *redisServer) readMessages(ctx context.Context) (changes []effect.Change, err error) {
	if s.monitor != nil {
		if err = s.monitor.catchUp(ctx); err != nil {
			s.monitor.close()
		}
		var sent []command
		var unread error
		sent, s.writes = s.monitor.take()
		for _, c := range sent {
			if c.args[0] == "XADD" {
				changes, unread = s.appendEntry(changes, c, unread)
			} else {
				changes = append(changes, capture.Message("PUBLISH "+capture.Text(c.args[1]), "", capture.Text(c.args[2])))
			}
		}
		if err == nil {
			return changes, unread
		}
		s.monitor, s.interrupted = nil, true
	}
	s.monitor, err = openMonitor(ctx, s.client.Options().Addr)
	return changes, err
}

// noteInterruption says that messages may be missing, if the service sends any.
func (s *redisServer) noteInterruption(commandStats string) {
	used := func(name string) bool { return strings.Contains(commandStats, "cmdstat_"+strings.ToLower(name)+":") }
	if s.interrupted && slices.ContainsFunc(sending, used) {
		s.unseen("the messages of PUBLISH and XADD right after Redis had ended its connections")
	}
	s.interrupted = false
}

// appendEntry adds the entry of an XADD. The monitor shows no replies, so this decides as Redis does whether the entry
// was added: some services choose the id, so that a repetition is refused. unread is the first command that it cannot read.
func (s *redisServer) appendEntry(changes []effect.Change, c command, unread error) ([]effect.Change, error) {
	stream, add := redisRow(c.db, c.args[1]), readXADD(c.args[2:])
	if !isEntryID.MatchString(add.id) {
		return changes, cmp.Or(unread, fmt.Errorf("the option %.40q of XADD is unknown, so the messages of %s cannot be counted", add.id, stream))
	}
	last, exists := s.streams[stream]
	if len(add.fields) == 0 || len(add.fields)%2 != 0 || add.mustExist && !exists || s.produced.repeats(stream, add, c.at) {
		return changes, unread
	}
	switch id, generated := parseEntryID(add.id); {
	case add.id == "*":
		s.streams[stream] = entryID{max(c.at, last[0])}
	case id.after(last):
		s.streams[stream] = id
	case generated && id[0] == last[0]:
	default:
		return changes, unread
	}
	fields := map[string]string{}
	for pair := range slices.Chunk(add.fields, 2) {
		fields[capture.Text(pair[0])] = capture.Text(pair[1])
	}
	return append(changes, capture.Message("XADD "+stream, "", fields)), unread
}

var isEntryID = regexp.MustCompile(`^(\*|\d+(-(\d+|\*))?)$`)

// xadd is what follows the key in such a command.
type xadd struct {
	id        string // or the first unknown option
	fields    []string
	mustExist bool

	producer, message string // by which Redis drops a repeated entry; "" for none
}

func readXADD(args []string) (add xadd) {
	for len(args) > 3 && add.id == "" {
		switch strings.ToUpper(args[0]) {
		case "NOMKSTREAM":
			add.mustExist, args = true, args[1:]
		case "KEEPREF", "DELREF", "ACKED":
			args = args[1:]
		case "MAXLEN", "MINID", "LIMIT":
			if args[1] == "~" || args[1] == "=" {
				args = args[1:]
			}
			args = args[2:]
		case "IDMP":
			add.producer, add.message, args = args[1], args[2], args[3:]
		case "IDMPAUTO":
			add.producer, args = args[1], args[2:]
		default:
			add.id = args[0]
		}
	}
	add.id, add.fields = args[0], args[1:]
	if add.producer != "" && add.message == "" {
		add.message = strings.Join(add.fields, "\x00")
	}
	return add
}

// noteStream takes the last id of a stream that was written. Later entries may not have been read from the monitor yet,
// so it only lowers the known id, as after the stream was deleted or restored.
func (s *redisServer) noteStream(stream, lastID string) {
	id, _ := parseEntryID(lastID)
	if last, known := s.streams[stream]; !s.begun || known && last.after(id) {
		s.streams[stream] = id
		s.produced.forgetAfter(stream, id[0])
	} else if !known {
		s.streams[stream] = entryID{}
	}
}
