package nats

import (
	"slices"
	"time"
)

type consumerConfig struct {
	Durable        string        `json:"durable_name"`
	DeliverSubject string        `json:"deliver_subject"` // "" for a pull consumer
	Filter         string        `json:"filter_subject"`
	Filters        []string      `json:"filter_subjects"`
	AckPolicy      string        `json:"ack_policy"`
	AckWait        time.Duration `json:"ack_wait"`
	MaxDeliver     int           `json:"max_deliver"`
	MaxAckPending  int           `json:"max_ack_pending"`
}

func (c consumerConfig) filters() []string {
	if c.Filter != "" {
		return []string{c.Filter}
	}
	return slices.Clone(c.Filters)
}

// consumer is a consumer of JetStream: the position in a stream that several processes may share.
type consumer struct {
	id, stream, created string
	config              consumerConfig

	used      bool // a process has asked for its messages, or got one
	pulls     []*pull
	waiting   []*delivery           // the service's messages that the driver has pulled, and no process has taken
	unsettled map[receipt]*delivery // of the service's messages
}

// The caller of all that follows holds mu.

// acknowledges is false for a consumer that only watches a stream. The driver leaves those alone.
func (k *consumer) acknowledges() bool { return k.config.AckPolicy != "none" }

func (k *consumer) pushes() bool { return k.config.DeliverSubject != "" }

func (k *consumer) subjects(of streamConfig) []string {
	if filters := k.config.filters(); len(filters) > 0 {
		return filters
	}
	return of.Subjects
}

func (s *server) carries(k *consumer, subject string) bool {
	stream := s.streams[k.stream]
	return matchesAny(stream.Subjects, subject) && matchesAny(k.subjects(stream), subject)
}

// isAttached reports whether the connection takes the messages of a consumer.
func (c *session) isAttached(k *consumer) bool {
	if k.pushes() {
		return !c.gone() && c.subscriber(k.config.DeliverSubject) != ""
	}
	return !c.gone() && c.pulled[k]
}

func (p *path) isAttached(k *consumer) bool {
	for c := range p.sessions {
		if c.isAttached(k) {
			return true
		}
	}
	return false
}

func (s *server) isAttached(k *consumer) bool {
	for _, p := range s.paths {
		if p.isAttached(k) {
			return true
		}
	}
	return false
}

// consumersOf returns those by which a process takes the messages of a subject, and acknowledges them.
func (s *server) consumersOf(process int, subject string) (found []*consumer) {
	for _, k := range s.consumers {
		if p := s.paths[process]; p != nil && k.acknowledges() && s.carries(k, subject) && p.isAttached(k) {
			found = append(found, k)
		}
	}
	return found
}
