package history

import (
	"encoding/json"
	"fmt"
	"iter"
	"slices"

	"github.com/go-faster/jx"
)

// Read yields the events of a history file, or of path+Suffix when the run that wrote it never finished. Damage ends it with one last pair whose
// error wraps ErrTruncated or ErrCorrupt (or says that there is no such file), after everything that could be read.
// Events are the caller's to keep.
func Read(path string) iter.Seq2[Event, error] {
	return decodeValues(path, kindHistory, (*decoder).event)
}

// Scan is Read without garbage: an event, with its attempt and body, is valid only until the next iteration.
func Scan(path string) iter.Seq2[Event, error] {
	return scanValues(path, kindHistory, (*decoder).event)
}

// ScanOperations yields the operations of a plan file, with the same promises as Scan: an operation's Keys and Body are valid only until the next
// iteration.
func ScanOperations(path string) iter.Seq2[Operation, error] {
	return scanValues(path, kindOperations, (*decoder).operation)
}

// WriteOperations writes a plan file, replacing one of that name. Memory does not grow with the plan.
func WriteOperations(path string, ops iter.Seq[Operation]) error {
	f, err := createFrame(path, kindOperations)
	if err != nil {
		return err
	}
	buf := make([]byte, 0, 2*chunkSize)
	n := int64(0)
	for o := range ops {
		buf = append(AppendOperation(buf, &o), '\n')
		if n++; len(buf) >= chunkSize {
			f.write(buf, n)
			buf, n = buf[:0], 0
		}
		if f.err != nil {
			break
		}
	}
	f.write(buf, n)
	return f.close()
}

func decodeValues[T any](path, kind string, decode func(*decoder) (T, error)) iter.Seq2[T, error] {
	return decodeWith(path, kind, decode, func() *arena { return nil })
}

// decodeWith decodes each line into the memory that next returns, or into new memory if that is nil.
func decodeWith[T any](path, kind string, decode func(*decoder) (T, error), next func() *arena) iter.Seq2[T, error] {
	return func(yield func(T, error) bool) {
		var zero T
		d := decoder{Decoder: jx.DecodeBytes(nil), recent: new(stringCache)}
		n := 1 // the header
		for line, err := range readFrame(path, kind) {
			if err != nil {
				yield(zero, err)
				return
			}
			n++
			d.ResetBytes(line)
			d.arena = next()
			v, err := decode(&d)
			if err != nil {
				yield(zero, fmt.Errorf("read %s: line %d: %w: %w", path, n, ErrCorrupt, err))
				return
			}
			if !yield(v, nil) {
				return
			}
		}
	}
}

// decoder decodes one line.
type decoder struct {
	*jx.Decoder
	recent *stringCache // nil: every string is new
	arena  *arena       // where values live; nil: each has memory of its own
}

func (d *decoder) event() (e Event, err error) {
	err = d.ObjBytes(func(_ *jx.Decoder, name []byte) error {
		switch string(name) {
		case "attempt":
			e.Attempt = d.newAttempt()
			return d.attempt(e.Attempt)
		case "fault":
			return unmarshal(d, &e.Fault)
		case "note":
			return unmarshal(d, &e.Note)
		case "held":
			return unmarshal(d, &e.Held)
		}
		return d.Skip()
	})
	facts := 0
	for _, set := range []bool{e.Attempt != nil, e.Fault != nil, e.Note != nil, e.Held != nil} {
		if set {
			facts++
		}
	}
	if err == nil && facts != 1 {
		err = fmt.Errorf("an event holds %d facts, not one", facts)
	}
	e.fillMissingFields()
	return e, err
}

// unmarshal reads a value that a file has few of. It decodes into a copy: a pointer that is passed to json.Unmarshal would move the whole event or
// operation to the heap, for every line.
func unmarshal[T any](d *decoder, into *T) error {
	raw, err := d.Raw()
	if err != nil {
		return err
	}
	var value T
	err = json.Unmarshal(raw, &value)
	*into = value
	return err
}

func (d *decoder) attempt(a *Attempt) error {
	return d.ObjBytes(func(_ *jx.Decoder, name []byte) (err error) {
		switch string(name) {
		case "op":
			a.Op, err = d.Int64()
		case "n":
			a.N, err = d.Int()
		case "replica":
			a.Replica, err = d.Int()
		case "intended_ns":
			a.IntendedNS, err = d.Int64()
		case "sent_ns":
			a.SentNS, err = d.Int64()
		case "done_ns":
			a.DoneNS, err = d.Int64()
		case "last_byte_ns":
			a.LastByteNS, err = d.Int64()
		case "outcome":
			var outcome string
			outcome, err = d.text()
			a.Outcome = Outcome(outcome)
		case "cause":
			a.Cause, err = d.text()
		case "bytes_sent":
			a.BytesSent, err = d.Int()
		case "status":
			a.Status, err = d.Int()
		case "marked":
			a.Marked, err = d.Bool()
		case "retry_after":
			a.RetryAfter, err = d.text()
		case "headers":
			a.Headers, err = d.texts()
		case "body":
			a.Body, err = d.append(d.StrAppend)
		case "body_b64":
			a.Body, err = d.append(d.Base64Append)
		case "settle":
			a.Settle, err = d.Bool()
		default:
			err = d.Skip()
		}
		return err
	})
}

func (d *decoder) operation() (o Operation, err error) {
	err = d.ObjBytes(func(_ *jx.Decoder, name []byte) (err error) {
		switch string(name) {
		case "id":
			o.ID, err = d.Int64()
		case "phase":
			o.Phase, err = d.text()
		case "client":
			o.Client, err = d.Int()
		case "due_ns":
			o.DueNS, err = d.Int64()
		case "group":
			o.Group, err = d.Int64()
		case "after":
			o.After, err = d.Int64()
		case "route":
			o.Route, err = d.text()
		case "user":
			o.User, err = d.Int64()
		case "method":
			o.Method, err = d.text()
		case "path":
			o.Path, err = d.text()
		case "keys":
			o.Keys, err = d.texts()
		case "key":
			o.Key, err = d.text()
		case "request":
			o.Request, err = d.text()
		case "spelling":
			o.Spelling, err = d.text()
		case "variation":
			o.Variation, err = d.text()
		case "differs":
			o.Differs, err = d.text()
		case "content_type":
			o.ContentType, err = d.text()
		case "headers":
			o.Headers = map[string]string{}
			err = d.Obj(func(_ *jx.Decoder, name string) error {
				value, err := d.text()
				o.Headers[name] = value
				return err
			})
		case "body":
			o.Body, err = d.append(d.Base64Append)
		case "replica":
			o.Replica, err = d.Int()
		case "deadline_ns":
			o.DeadlineNS, err = d.Int64()
		case "give_up_ns":
			o.GiveUpNS, err = d.Int64()
		case "cut_body":
			o.CutBody, err = d.Int64()
		case "slow_ns":
			o.SlowNS, err = d.Int64()
		case "twin":
			o.Twin, err = d.Bool()
		case "retry":
			o.Retry, err = d.text()
		case "hold":
			err = unmarshal(d, &o.Hold)
		case "once":
			o.Once, err = d.Bool()
		case "token":
			o.Token, err = d.text()
		default:
			err = d.Skip()
		}
		return err
	})
	return o, err
}

// text reads a string that other lines are likely to have, too.
func (d *decoder) text() (string, error) {
	v, err := d.StrBytes()
	if d.recent == nil || err != nil {
		return string(v), err
	}
	return d.recent.find(v), nil
}

// texts reads a list of strings.
func (d *decoder) texts() ([]string, error) {
	var list []string
	if d.arena != nil {
		list = d.arena.texts
	}
	from := len(list)
	err := d.Arr(func(*jx.Decoder) error {
		text, err := d.text()
		list = append(list, text)
		return err
	})
	if d.arena != nil {
		d.arena.texts = list
	}
	return slices.Clip(list[from:]), err
}

// append lets read append to the memory for bodies, and returns what was added.
func (d *decoder) append(read func([]byte) ([]byte, error)) ([]byte, error) {
	if d.arena == nil {
		return read(nil)
	}
	from := len(d.arena.bytes)
	bytes, err := read(d.arena.bytes)
	if err != nil {
		return nil, err
	}
	d.arena.bytes = bytes
	return slices.Clip(bytes[from:]), nil
}

func (d *decoder) newAttempt() *Attempt {
	if d.arena == nil {
		return new(Attempt)
	}
	if d.arena.attempts == nil {
		d.arena.attempts = make([]Attempt, 0, batchSize) // a batch has no more, so that they never move
	}
	d.arena.attempts = append(d.arena.attempts, Attempt{})
	return &d.arena.attempts[len(d.arena.attempts)-1]
}

// UnmarshalJSON reads an event of any version.
func (e *Event) UnmarshalJSON(b []byte) (err error) {
	*e, err = (&decoder{Decoder: jx.DecodeBytes(b)}).event()
	return err
}

// MarshalJSON writes the form that history files hold, so that an attempt reads the same in every file.
func (a Attempt) MarshalJSON() ([]byte, error) { return appendAttempt(nil, &a), nil }

// UnmarshalJSON reads the form that MarshalJSON writes.
func (a *Attempt) UnmarshalJSON(b []byte) error {
	*a = Attempt{}
	if string(b) == "null" {
		return nil
	}
	d := decoder{Decoder: jx.DecodeBytes(b)}
	return d.attempt(a)
}
