package preflight

import (
	"fmt"
	"slices"

	"github.com/idemstorm/idemstorm/harness/internal/rule/effect"
	"github.com/idemstorm/idemstorm/harness/internal/store"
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
	cure := "See the log of the consumer, and correct message.body"
	if t.Message.ID == "" {
		cure += `; if it reads the broker's id of a message, write message.id: "{{key}}"`
	}
	return fmt.Sprintf("message: no message does any work; the consumer only passes each one on to %s. %s. "+
		"If that is its work, write publishes: {%[1]s: {may_be: repeated}}", queue, cure)
}

// dropsAll says why a consumer cannot be tested that logs errors, and changes nothing; "" for any other service.
func dropsAll(t target.Target, f effect.Facts, logged []string) string {
	const most = 200
	changes := slices.ContainsFunc(f.Controls, func(w effect.Window) bool { return len(w.Changes) > 0 })
	mayBeUnseen := len(f.Controls) == 0 || len(f.Missing)+len(t.Evidence.Sources())+len(t.UncapturedStores()) > 0
	if !t.Consumes() || changes || mayBeUnseen || len(logged) == 0 {
		return ""
	}
	return fmt.Sprintf("message: the consumer acknowledges each message, but changes nothing; correct message.body, or say under "+
		"evidence where its executions can be counted. The log says: %.*s", most, t.Redactor().Text(logged[0]))
}
