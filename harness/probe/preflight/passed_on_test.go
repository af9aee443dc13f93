package preflight

import (
	"strings"
	"testing"

	"github.com/idemstorm/idemstorm/harness/judge/effect"
	"github.com/idemstorm/idemstorm/harness/target"
)

func TestTheCheckStopsIfEachMessageIsOnlyPassedOn(t *testing.T) {
	consumer := target.Target{Message: target.Message{Queue: "mails"}}
	parked := effect.Change{Table: effect.MessagesTo + "mails.dlq", New: []byte(`{"payload":{"id":"key-1"}}`)}
	control := func(changes ...effect.Change) []effect.Window {
		return []effect.Window{{Kind: effect.Fresh, Request: `{"id": "key-1"}`, Changes: changes}}
	}
	if why := passesAllOn(consumer, control(parked)); !strings.Contains(why, "mails.dlq") || !strings.Contains(why, "message.body") {
		t.Errorf("a consumer that parks all gets %q", why)
	}
	if why := passesAllOn(consumer, control(effect.Change{Table: "handled"}, parked)); why != "" {
		t.Errorf("a consumer that also writes gets %q", why)
	}
	consumer.Publishes = map[string]target.Published{"mails.dlq": {MayBe: target.MayBeRepeated}}
	if why := passesAllOn(consumer, control(parked)); why != "" {
		t.Errorf("a declared queue gets %q", why)
	}
}

func TestTheCheckStopsIfNoMessageChangesAnything(t *testing.T) {
	consumer, logged := target.Target{Message: target.Message{Queue: "mails"}}, []string{"failed to unmarshal", "failed to park"}
	idle := effect.Facts{Controls: []effect.Window{{Kind: effect.Fresh}}}
	if why := dropsAll(consumer, idle, logged); !strings.HasSuffix(why, logged[0]) {
		t.Errorf("a consumer that drops all gets %q", why)
	}
	if why := dropsAll(consumer, idle, nil); !strings.Contains(why, "changes nothing") {
		t.Errorf("a consumer that drops all without a word gets %q", why)
	}
	working := effect.Facts{Controls: []effect.Window{{Kind: effect.Fresh, Changes: []effect.Change{{Table: "mails"}}}}}
	if why := dropsAll(consumer, working, logged); why != "" {
		t.Errorf("a consumer that works gets %q", why)
	}
}
