package httpwire

import (
	"encoding/json"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/idemstorm/idemstorm/harness/provider/callkey"
)

// Write is a call that the service has carried out, and that may have an effect. At a host that nobody has described,
// a GET may have one too.
type Write struct {
	Kind    string // such as "POST /transfers at BANK_URL"
	Service string
	Values  json.RawMessage // an object with "method", "path" and "body", and with "key" if the call has one

	Undeclared bool // nobody has described its host
}

type write struct {
	Write
	at  time.Time
	key callKey
}

func (l *Ledger) addWrite(e entry, w Write) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.writes = append(l.writes, write{w, e.At, e.key})
}

// Follow returns a function that lists the writes since its last call, whether or not they must happen once. It leaves
// out those that repeat the key of a listed one.
func (l *Ledger) Follow() (next func() []Write) {
	from, read, used := time.Now(), 0, map[callKey]bool{}
	return func() (writes []Write) {
		l.mu.Lock()
		defer l.mu.Unlock()
		for _, w := range l.writes[read:] {
			if !w.at.Before(from) && !used[w.key] {
				used[w.key] = w.key.value != ""
				writes = append(writes, w.Write)
			}
		}
		read = len(l.writes)
		return writes
	}
}

// KindsOfWrites names the writes so far, each kind once.
func KindsOfWrites(l *Ledger) (kinds []string) {
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, w := range l.writes {
		if !slices.Contains(kinds, w.Kind) {
			kinds = append(kinds, w.Kind)
		}
	}
	return kinds
}

// values are those of a Write. They have no headers, which hold credentials.
func values(r *http.Request, e entry, p callkey.Params) json.RawMessage {
	all := map[string]any{"method": r.Method, "path": r.URL.Path, "body": bodyValue(p)}
	if e.sent {
		all["key"] = e.key.value
	}
	object, _ := json.Marshal(all) // texts, and JSON that is valid
	return object
}

// bodyValue is a JSON body as it is, or else the fields of the body and the query, or else the beginning of the body.
func bodyValue(p callkey.Params) any {
	const largest = 4 << 10 // bytes
	if len(p.Body) <= largest && json.Valid(p.Body) {
		return json.RawMessage(p.Body)
	}
	fields, size := map[string]string{}, 0
	for name, list := range p.Fields {
		fields[name] = strings.Join(list, ",")
		size += len(name) + len(fields[name])
	}
	if size > 0 && size <= largest {
		return fields
	}
	return string(p.Body[:min(len(p.Body), largest)])
}
