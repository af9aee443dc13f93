package nats

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	"github.com/tidwall/gjson"
	"github.com/tidwall/sjson"
)

type streamConfig struct {
	Name     string   `json:"name"`
	Subjects []string `json:"subjects"`
	NoAck    bool     `json:"no_ack,omitempty"` // it does not answer publishers
}

type streamInfo struct {
	Config streamConfig
	State  streamState
}

type consumerInfo struct {
	Stream         string         `json:"stream_name"`
	Name           string         `json:"name"`
	Created        string         `json:"created"`
	Config         consumerConfig `json:"config"`
	Pending        int            `json:"num_pending"`
	Unacknowledged int            `json:"num_ack_pending"`
}

// page is a part of a list of streams or consumers.
type page struct {
	Total     int            `json:"total"`
	Streams   []streamInfo   `json:"streams"`
	Consumers []consumerInfo `json:"consumers"`
}

func (c *client) list(ctx context.Context, method string) (all page, _ error) {
	for {
		var next page
		offset := len(all.Streams) + len(all.Consumers)
		if err := c.call(ctx, method, fmt.Appendf(nil, `{"offset":%d}`, offset), &next); err != nil {
			return all, err
		}
		all.Streams, all.Consumers = append(all.Streams, next.Streams...), append(all.Consumers, next.Consumers...)
		if n := len(next.Streams) + len(next.Consumers); n == 0 || offset+n >= next.Total {
			return all, nil
		}
	}
}

// load reads the streams and the consumers. Every change to them passes a path, so they stay current.
func (s *server) load(ctx context.Context) error {
	s.loading.Lock()
	defer s.loading.Unlock()
	listed, err := s.own.list(ctx, "STREAM.LIST")
	if err != nil {
		return err
	}
	streams := map[string]streamConfig{}
	var infos []consumerInfo
	for _, stream := range listed.Streams {
		streams[stream.Config.Name] = stream.Config
		more, err := s.own.list(ctx, "CONSUMER.LIST."+stream.Config.Name)
		if err != nil && !isNotFound(err) {
			return err
		}
		infos = append(infos, more.Consumers...)
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	consumers := map[string]*consumer{}
	for _, info := range infos {
		id := info.Stream + "." + info.Name
		k := s.consumers[id]
		if k == nil || k.created != info.Created {
			k = &consumer{id: id, stream: info.Stream, created: info.Created, unsettled: map[receipt]*delivery{}}
		}
		k.config, consumers[id] = info.Config, k
	}
	for id, k := range s.consumers {
		if consumers[id] != k {
			k.endPulls("409 Consumer Deleted")
		}
	}
	s.streams, s.consumers = streams, consumers
	s.wake()
	return nil
}

// streamOf returns the stream that stores a subject. The caller holds mu.
func (s *server) streamOf(subject string) (streamConfig, bool) {
	for _, stream := range s.streams {
		if matchesAny(stream.Subjects, subject) {
			return stream, true
		}
	}
	return streamConfig{}, false
}

// spareStream stores the subjects for which the service expects a stream without naming it.
const spareStream = "IDEMSTORM"

// supply creates a stream that the service expects, with the server's defaults, or adds subjects to one that it has
// created before. If the server refuses, the service meets the error that it would have met without this.
func (s *server) supply(ctx context.Context, name string, subjects []string) {
	s.loading.Lock()
	defer s.loading.Unlock()
	s.mu.Lock()
	stream, exists := s.streams[name]
	ours := s.supplied[name]
	subjects = slices.DeleteFunc(subjects, func(subject string) bool {
		_, stored := s.streamOf(subject)
		return stored || subject == ""
	})
	s.mu.Unlock()
	if len(subjects) == 0 || exists && !ours {
		return
	}
	method := "STREAM.CREATE."
	if exists {
		method = "STREAM.UPDATE."
	}
	stream = streamConfig{Name: name, Subjects: slices.Concat(stream.Subjects, subjects)}
	config, _ := json.Marshal(stream) // has only texts
	if s.own.call(ctx, method+name, config, nil) == nil {
		s.mu.Lock()
		defer s.mu.Unlock()
		s.supplied[name], s.streams[name] = true, stream
	}
}

// manage passes on a request to the API of JetStream, such as STREAM.CREATE.orders.
func (c *session) manage(method string, m message) error {
	s, tokens := c.server, strings.Split(strings.Replace(method, "CONSUMER.DURABLE.", "CONSUMER.", 1), ".")
	verb, names := strings.Join(tokens[:min(2, len(tokens))], "."), tokens[min(2, len(tokens)):]
	if verb == "STREAM.NAMES" { // how a client finds the stream of a subject
		s.supply(c.ctx, spareStream, []string{gjson.GetBytes(m.body, "subject").Str})
	}
	if len(names) == 0 {
		return c.up.write(publication(m))
	}
	switch verb {
	case "STREAM.CREATE", "STREAM.UPDATE":
		m.body = withOneReplica(m.body, "num_replicas")
		s.handOver(c.ctx, names[0], m.body)
	case "CONSUMER.CREATE":
		m.body = withOneReplica(m.body, "config.num_replicas")
		var request struct{ Config consumerConfig }
		_ = json.Unmarshal(m.body, &request) // the server says what is wrong with it
		c.lookFor(names[0])
		s.supply(c.ctx, names[0], request.Config.filters())
	case "STREAM.DELETE", "CONSUMER.DELETE":
	case "STREAM.INFO", "CONSUMER.INFO":
		c.lookFor(strings.Join(names, "."))
		fallthrough
	default:
		return c.up.write(publication(m))
	}
	answer, err := c.request(m)
	if err == nil {
		err = s.load(c.ctx)
	}
	if err == nil {
		c.answer(m.reply, answer)
	}
	return err
}

// withOneReplica fits a configuration for a cluster to the one server.
func withOneReplica(config []byte, member string) []byte {
	if gjson.GetBytes(config, member).Int() > 1 {
		if changed, err := sjson.SetBytes(config, member, 1); err == nil {
			return changed
		}
	}
	return config
}

// handOver gives a stream that was supplied the configuration with which the service now creates it.
func (s *server) handOver(ctx context.Context, name string, config []byte) {
	s.mu.Lock()
	ours := s.supplied[name]
	delete(s.supplied, name)
	s.mu.Unlock()
	if ours {
		_ = s.own.call(ctx, "STREAM.UPDATE."+name, config, nil) // if it fails, so does the service's own request
	}
}

func (c *session) lookFor(name string) {
	c.server.mu.Lock()
	defer c.server.mu.Unlock()
	if !slices.Contains(c.asked, name) {
		c.asked = append(c.asked, name)
	}
}

// Lacks implements store.Explainer.
func (s *server) Lacks(process int, subject string) (why string, hopeless bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	p := s.paths[process]
	if p == nil {
		return "", false
	}
	const remedy = "; create it when the service starts, or in the command under schema"
	for _, name := range p.asked {
		stream, consumer, _ := strings.Cut(name, ".")
		if _, exists := s.streams[stream]; !exists {
			return "it expects the stream " + stream + ", which does not exist" + remedy, false
		} else if consumer != "" && s.consumers[name] == nil {
			return "it expects the consumer " + consumer + " of stream " + stream + ", which does not exist" + remedy, false
		}
	}
	var others []string
	for _, k := range s.consumers {
		switch {
		case !p.isAttached(k):
		case k.acknowledges():
			others = append(others, k.subjects(s.streams[k.stream])...)
		case s.carries(k, subject):
			return "its consumer has the ack policy none, so NATS delivers no message twice; use explicit", false
		}
	}
	for c := range p.sessions {
		if c.subscriber(subject) != "" {
			return "it subscribes to " + subject + " without JetStream, so NATS delivers no message twice", false
		}
	}
	if slices.Sort(others); len(others) > 0 {
		return "it consumes " + strings.Join(others, ", ") + ", and not " + subject + "; correct message.queue", true
	}
	return "", false
}
