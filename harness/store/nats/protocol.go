package nats

import (
	"bufio"
	"fmt"
	"io"
	"maps"
	"slices"
	"strconv"
	"strings"
)

// largestPayload is the most that a server can be configured to take.
const largestPayload = 64 << 20

// op is one operation of the protocol, in either direction.
type op struct {
	verb string // in upper case; HPUB and HMSG count as PUB and MSG
	rest string // of the line, if it is neither of those
	sid  string // the subscription of a MSG
	message
}

type message struct {
	subject, reply string
	header, body   []byte
}

func readOp(r *bufio.Reader) (op, error) {
	raw, err := r.ReadSlice('\n') // so a line is no longer than the buffer
	if err != nil {
		return op{}, err
	}
	line := strings.TrimSpace(string(raw))
	end := strings.IndexAny(line+" ", " \t")
	o := op{verb: strings.ToUpper(line[:end]), rest: strings.TrimSpace(line[end:])}
	kind, hasHeader := strings.CutPrefix(o.verb, "H")
	if kind != "PUB" && kind != "MSG" {
		return o, nil
	}
	o.verb = kind
	names, sizes := []*string{&o.subject, &o.reply}, make([]uint64, 1, 2)
	if kind == "MSG" {
		names = []*string{&o.subject, &o.sid, &o.reply}
	}
	if hasHeader {
		sizes = sizes[:2]
	}
	fields := strings.Fields(o.rest)
	named := len(fields) - len(sizes)
	if named != len(names) && named != len(names)-1 { // the reply is optional
		return o, fmt.Errorf("%s has %d arguments", kind, len(fields))
	}
	for i, field := range fields {
		if i < named {
			*names[i] = field
		} else if sizes[i-named], err = strconv.ParseUint(field, 10, 32); err != nil {
			return o, fmt.Errorf("read the size of %s: %w", kind, err)
		}
	}
	total, header := sizes[len(sizes)-1], uint64(0)
	if hasHeader {
		header = sizes[0]
	}
	if total > largestPayload || header > total {
		return o, fmt.Errorf("%s has an impossible size", kind)
	}
	payload := make([]byte, total+2) // and the end of its line
	_, err = io.ReadFull(r, payload)
	o.rest, o.header, o.body = "", withoutLife(payload[:header]), payload[header:total]
	return o, err
}

func (o op) bytes() []byte {
	if o.verb != "PUB" && o.verb != "MSG" {
		return []byte(strings.TrimSpace(o.verb+" "+o.rest) + "\r\n")
	}
	fields := slices.DeleteFunc([]string{o.verb, o.subject, o.sid, o.reply}, func(f string) bool { return f == "" })
	if len(o.header) > 0 {
		fields[0] = "H" + o.verb
		fields = append(fields, strconv.Itoa(len(o.header)))
	}
	return fmt.Appendf(nil, "%s %d\r\n%s%s\r\n", strings.Join(fields, " "), len(o.header)+len(o.body), o.header, o.body)
}

func publication(m message) []byte { return op{verb: "PUB", message: m}.bytes() }

// The headers that the driver knows.
const (
	idHeader   = "Nats-Msg-Id"
	testHeader = "Idemstorm-Test" // marks a message of the test in its stream
)

// encodeHeader returns nil if there is nothing to say. status is a code and its text.
func encodeHeader(status string, fields map[string]string) []byte {
	if status == "" && len(fields) == 0 {
		return nil
	}
	out := []byte(strings.TrimSpace("NATS/1.0 "+status) + "\r\n")
	for _, name := range slices.Sorted(maps.Keys(fields)) {
		out = fmt.Appendf(out, "%s: %s\r\n", name, fields[name])
	}
	return append(out, "\r\n"...)
}

// fields returns the headers of a message. Their names are case-sensitive.
func (m message) fields() map[string]string {
	fields := map[string]string{}
	for _, line := range strings.Split(string(m.header), "\r\n")[1:] {
		name, value, ok := strings.Cut(line, ":")
		if earlier, repeated := fields[name]; repeated {
			fields[name] = earlier + ", " + strings.TrimSpace(value)
		} else if ok {
			fields[name] = strings.TrimSpace(value)
		}
	}
	return fields
}

// matches reports whether a subject fits a pattern, in which * is one token and > is all further ones.
func matches(pattern, subject string) bool {
	for {
		want, restOfPattern, morePattern := strings.Cut(pattern, ".")
		token, restOfSubject, moreSubject := strings.Cut(subject, ".")
		switch {
		case want == ">":
			return true
		case want != "*" && want != token, morePattern != moreSubject:
			return false
		case !morePattern:
			return true
		}
		pattern, subject = restOfPattern, restOfSubject
	}
}

func matchesAny(patterns []string, subject string) bool {
	return slices.ContainsFunc(patterns, func(pattern string) bool { return matches(pattern, subject) })
}

const (
	apiPrefix = "$JS.API."
	ackPrefix = "$JS.ACK."
)

// receipt is what the subject that acknowledges a message says about it.
type receipt struct {
	consumer        string // stream.name
	count, sequence uint64 // of the message's deliveries, and in its stream
}

// String is that part of the subject.
func (r receipt) String() string { return fmt.Sprintf("%s.%d.%d", r.consumer, r.count, r.sequence) }

// parseReceipt reads $JS.ACK.stream.consumer.count.sequence.delivery.time.pending. Newer servers may put a domain and
// an account before the stream.
func parseReceipt(subject string) (r receipt, ok bool) {
	rest, ok := strings.CutPrefix(subject, ackPrefix)
	tokens := strings.Split(rest, ".")
	if !ok || len(tokens) < 7 {
		return r, false
	}
	if len(tokens) >= 9 {
		tokens = tokens[2:]
	}
	r.consumer = tokens[0] + "." + tokens[1]
	r.count, _ = strconv.ParseUint(tokens[2], 10, 64)
	r.sequence, _ = strconv.ParseUint(tokens[3], 10, 64)
	return r, r.sequence > 0
}
