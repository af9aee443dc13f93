package preflight

import (
	"net/http"
	"strings"

	"github.com/idemstorm/idemstorm/harness/internal/change/observe"
	"github.com/idemstorm/idemstorm/harness/internal/rule/effect"
	"github.com/idemstorm/idemstorm/harness/target"
	"github.com/idemstorm/idemstorm/harness/verdict"
)

// Why no stage could decide anything.
const (
	storeless = "the service uses no store and gives each key the same answer, so no test can see an execution; " +
		"keys that it keeps in memory are lost at a restart, and unknown to a second process"
	changeless = "the request changes nothing and gives each key the same answer, so no test can see an execution; " +
		"send one that does work, or say under evidence where its executions can be counted"
)

// endIfNothingShows fails the check of a test in which no stage could decide anything. Answers that differ by key still show
// a second execution, and a contract can be judged by answers alone.
func (c *targetCheck) endIfNothingShows(o *observe.Observer) (ended bool) {
	t := c.Target
	mayShowMore := t.Running() || t.Consumes() || len(t.Evidence.Sources()) > 0 || len(t.Companions) > 0 ||
		t.Contract.Profile != "" && t.ClientsChooseKeys() || c.endpoint.Has(target.Other) || c.answer.Status == http.StatusAccepted
	if c.controlled == nil || mayShowMore || !o.Active() || len(o.Facts().Missing) > 0 {
		return false
	}
	why := storeless
	for _, sent := range bytesSent(c.Bed) {
		if sent > 0 {
			why = changeless
		}
	}
	answers := map[string]bool{}
	for _, w := range o.Facts().Controls {
		if len(w.Changes) > 0 {
			return false
		}
		if w.Kind == effect.Fresh || w.Kind == effect.Repetition {
			answers[strings.NewReplacer(w.Key, "", target.Token(w.Key), "").Replace(w.Answer)] = true
		}
	}
	if ended = len(answers) == 1; ended {
		c.ask(CheckNote{Fails, why}, verdict.Question{Kind: verdict.Unfinished, Text: why})
	}
	return ended
}
