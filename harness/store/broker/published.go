package broker

import (
	"context"
	"encoding/base64"
	"encoding/json"
	"strconv"
	"sync"
	"unicode/utf8"

	"github.com/idemstorm/idemstorm/harness/judge/effect"
	"github.com/idemstorm/idemstorm/harness/store"
)

// Published collects the messages that a service has published. It has the methods Changes and Retries of
// store.Broker. The zero value is ready.
type Published struct {
	retries store.Retries

	mu      sync.Mutex
	commits int
	changes []effect.Change
}

// Add takes messages that have become visible together, before the process can see the broker's answer. Leave out what
// no consumer would get: the messages of an aborted transaction, and a repetition that the broker drops.
// A retry is no change, since it is the message of the test.
func (p *Published) Add(published ...store.Publication) {
	var messages []store.Message
	for _, m := range published {
		switch p.retries.Note(m); m.Fate {
		case store.Returned:
		case store.DeadLettered:
			p.AddDeadLetter(m.Queue, m.Message)
		default:
			messages = append(messages, m.Message)
		}
	}
	p.add(effect.MessagesTo, messages)
}

// Retries implements store.Broker.
func (p *Published) Retries() *store.Retries { return &p.retries }

// AddDeadLetter takes a message that the broker has moved to a dead-letter queue.
func (p *Published) AddDeadLetter(queue string, m store.Message) {
	m.Queue = queue
	p.add(effect.DeadLettersIn, []store.Message{m})
}

func (p *Published) add(prefix string, messages []store.Message) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.commits++
	for _, m := range messages {
		p.changes = append(p.changes, effect.Change{
			Store: effect.Messages, Tx: "message " + strconv.Itoa(p.commits), Table: prefix + m.Queue, New: row(m),
		})
	}
}

// Changes implements store.Logger.
func (p *Published) Changes(context.Context) ([]effect.Change, error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	changes := p.changes
	p.changes = nil
	return changes, nil
}

func row(m store.Message) json.RawMessage {
	// Encoding cannot fail: the payload is a text, or valid JSON.
	out, _ := json.Marshal(struct {
		Payload any               `json:"payload"`
		ID      string            `json:"id,omitempty"`
		Key     string            `json:"key,omitempty"`
		Headers map[string]string `json:"headers,omitempty"`
	}{Payload(m.Body), m.ID, m.Key, m.Headers})
	return out
}

// Payload is a body as a member of a change: JSON as it is, and anything else as a text.
func Payload(body []byte) any {
	switch {
	case !utf8.Valid(body):
		return base64.StdEncoding.EncodeToString(body)
	case json.Valid(body):
		return json.RawMessage(body)
	}
	return string(body)
}
