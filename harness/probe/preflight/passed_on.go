package preflight

import (
	"fmt"
	"slices"

	"github.com/idemstorm/idemstorm/harness/judge/effect"
	"github.com/idemstorm/idemstorm/harness/store"
	"github.com/idemstorm/idemstorm/harness/target"
)

// passesAllOn says why a consumer cannot be tested that does nothing with new messages but publish them again; "" for
// any other service. Most likely it parks them, because they lack something.
func passesAllOn(t target.Target, controls []effect.Window) string {
	if !t.Consumes() || len(t.Evidence.Sources())+len(t.UncapturedStores()) > 0 {
		return ""
	}
	queue := ""
	for _, w := range controls {
		if w.Kind != effect.Fresh {
			continue
		}
		for _, change := range w.Changes {
			queue = effect.Place{Table: change.Table}.Destination()
			if _, declared := t.Publishes[queue]; queue == "" || declared || !store.HasAllWords(string(change.New), w.Request) {
				return ""
			}
		}
	}
	if queue == "" {
		return ""
	}
	return fmt.Sprintf("message: no message does any work; the consumer only passes each one on to %s. See the log of the consumer, "+
		"and correct message.body. If that is its work, write publishes: {%[1]s: {may_be: repeated}}", queue)
}

// dropsAll says why a consumer cannot be tested that changes nothing; "" for any other service.
func dropsAll(t target.Target, f effect.Facts, logged []string) string {
	const most = 200
	changes := slices.ContainsFunc(f.Controls, func(w effect.Window) bool { return len(w.Changes) > 0 })
	mayBeUnseen := len(f.Controls) == 0 || len(f.Missing)+len(t.Evidence.Sources())+len(t.UncapturedStores()) > 0
	if !t.Consumes() || changes || mayBeUnseen {
		return ""
	}
	why := "message: the consumer acknowledges each message, but changes nothing; correct message.body, or say under " +
		"evidence where its executions can be counted"
	if len(logged) > 0 {
		why += fmt.Sprintf(". The log says: %.*s", most, t.Redactor().Text(logged[0]))
	}
	return why
}

// giveMessageID serves a consumer that knows a message by the id that its publisher gives the broker.
func giveMessageID(r *refusal) []Repair {
	if !r.target.Consumes() || r.target.Message.ID != "" || r.err != nil {
		return nil
	}
	repair := addLine("The consumer needs the broker's id of a message.", "message", `{id: "{{key}}"}`)
	repair.guessed = true
	repair.proof = func(_, this execution) bool {
		return slices.ContainsFunc(this.changes, func(c effect.Change) bool { return c.Store != effect.Messages })
	}
	return []Repair{repair}
}
