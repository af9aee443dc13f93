package nats

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	"github.com/idemstorm/idemstorm/harness/store"
	"github.com/idemstorm/idemstorm/harness/store/broker"
)

type streamState struct {
	Messages uint64 `json:"messages"`
	Last     uint64 `json:"last_seq"`
}

// checkpoint removes the later messages of each stream, and writes the keys of buckets again. Sequences go on.
type checkpoint struct {
	*server
	states  map[string]streamState
	cleared map[string]uint64 // by stream: the last sequence at the last rewind
	keys    map[string]*message
	freeIDs func()
}

// Checkpoint implements store.Rewinder.
func (s *server) Checkpoint(ctx context.Context) (store.Checkpoint, error) {
	listed, err := s.own.list(ctx, "STREAM.LIST")
	if err != nil {
		return nil, err
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	c := &checkpoint{s, map[string]streamState{}, map[string]uint64{}, maps.Clone(s.buckets.last), s.ids.Checkpoint()}
	for _, stream := range listed.Streams {
		c.states[stream.Config.Name], c.cleared[stream.Config.Name] = stream.State, stream.State.Last
	}
	return broker.Checkpoint(&s.Deliveries, &s.Published, c.rewind), nil
}

func (c *checkpoint) rewind(ctx context.Context) error {
	if err := broker.AwaitSettled(ctx, c.dropDeliveries); err != nil {
		return err
	}
	listed, err := c.own.list(ctx, "STREAM.LIST")
	if err != nil {
		return err
	}
	for _, stream := range listed.Streams {
		if name := stream.Config.Name; !strings.HasPrefix(name, "KV_") && stream.State.Last != c.cleared[name] {
			if err := c.removeLater(ctx, name, stream.State.Last); err != nil {
				return err
			}
			c.cleared[name] = stream.State.Last
		}
	}
	if err := broker.AwaitSettled(ctx, c.dropDeliveries); err != nil { // the server may have sent more meanwhile
		return err
	}
	c.freeIDs()
	return c.restoreKeys(ctx)
}

// dropDeliveries acknowledges the later messages that the driver holds. It reports whether no process works on one.
func (c *checkpoint) dropDeliveries() (settled bool, err error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	settled = true
	for _, k := range c.consumers {
		isLater := func(d *delivery) bool { return d.sequence > c.states[k.stream].Last }
		k.waiting = slices.DeleteFunc(k.waiting, isLater)
		for r, d := range k.unsettled {
			switch {
			case !isLater(d):
			case d.to != nil && !d.delayed:
				settled = false
			default:
				delete(k.unsettled, r)
				err = c.own.write(publication(message{subject: d.reply}))
			}
		}
	}
	return settled, err
}

func (c *checkpoint) removeLater(ctx context.Context, stream string, last uint64) error {
	if c.states[stream].Messages == 0 && c.own.call(ctx, "STREAM.PURGE."+stream, nil, nil) == nil {
		return nil
	}
	for sequence := c.cleared[stream] + 1; sequence <= last; sequence++ {
		err := c.own.call(ctx, "STREAM.MSG.GET."+stream, fmt.Appendf(nil, `{"seq":%d}`, sequence), nil)
		if err == nil {
			err = c.own.call(ctx, "STREAM.MSG.DELETE."+stream, fmt.Appendf(nil, `{"seq":%d,"no_erase":true}`, sequence), nil)
		}
		if err != nil && !isNotFound(err) {
			return err
		}
	}
	return nil
}

func (c *checkpoint) restoreKeys(ctx context.Context) error {
	c.mu.Lock()
	now := maps.Clone(c.buckets.last)
	c.mu.Unlock()
	for subject, last := range now {
		kept := c.keys[subject]
		if kept == last {
			continue
		}
		bucket, key, _ := parseKey(subject)
		filter, _ := json.Marshal(map[string]string{"filter": subject}) // has only texts
		err := c.own.call(ctx, "STREAM.PURGE.KV_"+bucket, filter, nil)
		if err == nil && kept != nil && rowOf(key, *kept) != nil {
			err = c.own.ask(ctx, message{subject: subject, body: kept.body}, nil)
		}
		if err != nil {
			return err
		}
		c.mu.Lock()
		if c.buckets.last[subject] = kept; kept == nil {
			delete(c.buckets.last, subject)
		}
		c.mu.Unlock()
	}
	return nil
}

// A stream cannot forget an id. So an id that a rewind has freed gets a suffix in the server, which no consumer sees.
const lifeSuffix = " idemstorm-life-"

var (
	idLine = regexp.MustCompile(`\r\n` + idHeader + `:[^\r]*`)
	lifeIn = regexp.MustCompile(lifeSuffix + `\d+`)
)

func withLife(header []byte, life int) []byte {
	if life == 0 {
		return header
	}
	return idLine.ReplaceAll(header, fmt.Appendf(nil, "${0}%s%d", lifeSuffix, life))
}

func withoutLife(header []byte) []byte {
	if !bytes.Contains(header, []byte(lifeSuffix)) {
		return header
	}
	return lifeIn.ReplaceAll(header, nil)
}
