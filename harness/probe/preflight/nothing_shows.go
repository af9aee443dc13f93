package preflight

import (
	"cmp"
	"net/http"
	"regexp"
	"slices"
	"strings"

	"github.com/idemstorm/idemstorm/harness/engine/observe"
	"github.com/idemstorm/idemstorm/harness/facts/result"
	"github.com/idemstorm/idemstorm/harness/judge/effect"
	"github.com/idemstorm/idemstorm/harness/judge/invariant"
	"github.com/idemstorm/idemstorm/harness/target"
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
	if c.controlled == nil || !o.Active() || len(o.Facts().Missing) > 0 {
		return false
	}
	does := o.Model().OnlySession()
	if !o.Model().ChangesNothing() && (does == "" || c.idle == nil) {
		return false
	}
	if c.idle != nil {
		c.idle(cmp.Or(does, "changes nothing that the test can see; effects_within waits for later work"))
		c.failed, c.hasEnough = true, true // the recording has shown the same, so new processes would show no more
		return true
	}
	mayShowMore := t.Running() || t.Consumes() || len(t.Evidence.Sources()) > 0 || len(t.Companions) > 0 ||
		t.Contract.Profile != "" && t.ClientsChooseKeys() || c.endpoint.Has(target.Other) || c.answer.Status == http.StatusAccepted
	if mayShowMore {
		return false
	}
	why := storeless
	for _, sent := range c.Bed.FaultSystem().Use() {
		if sent > 0 {
			why = changeless
		}
	}
	if why == changeless && len(t.Data) > 0 {
		why += hasRun
	}
	answers := map[string]bool{}
	for _, w := range o.Facts().Controls {
		if w.Kind == effect.Fresh || w.Kind == effect.Repetition {
			answers[strings.NewReplacer(w.Key, "", target.Token(w.Key), "").Replace(w.Answer)] = true
		}
	}
	if ended = len(answers) == 1; ended {
		c.ask(CheckNote{Fails, why}, result.Question{Kind: result.Unfinished, Text: why})
	}
	return ended
}

// looksForRows matches a statement that needs rows to be there.
var looksForRows = regexp.MustCompile(`(?is)\bselect\b.*\bfrom\b|\bupdate\b.*\bset\b`)

// noteInVain keeps the statements that have found no row for any successful request so far.
func (c *targetCheck) noteInVain(sent *sentSQL, afterSuccess bool) {
	sent.mu.Lock()
	defer sent.mu.Unlock()
	before := c.inVain
	c.inVain = nil
	for _, s := range sent.steps {
		empty := s.Outcome.Rows == 0 && !s.Outcome.Found && s.Outcome.Code == "" && !s.Step.Setup && len(s.Outcome.Tags) > 0
		again := slices.ContainsFunc(before, func(sql string) bool {
			return variable.ReplaceAllString(sql, "") == variable.ReplaceAllString(s.Step.SQL, "")
		})
		if empty && looksForRows.MatchString(s.Step.SQL) && (!afterSuccess || again) {
			c.inVain = append(c.inVain, s.Step.SQL)
		}
	}
}

// endIfWorkLacksRows fails the check if a request saves only its key, and looks in vain for rows of another table. Such a
// service would pass without having done its work.
func (c *targetCheck) endIfWorkLacksRows(o *observe.Observer) (ended bool) {
	table := o.Model().OnlyKeyIn()
	if table == "" || slices.Contains(c.Target.Once, table) {
		return false
	}
	namesTable := regexp.MustCompile(`(?i)\b` + regexp.QuoteMeta(table[strings.LastIndex(table, ".")+1:]) + `\b`)
	at := slices.IndexFunc(c.inVain, func(sql string) bool { return !namesTable.MatchString(sql) })
	if at >= 0 {
		c.addFailure("the %s saves only its key in %s, and this statement finds no row: %s. So its work may not have run. "+
			"Give it those rows with --data dev or --seed-with. If the row in %[2]s is all its work, write once: [%[2]s]",
			c.Target.Words().Request, table, shortStatement(c.Target.Redactor().Text(c.inVain[at])))
	}
	return at >= 0
}

// endIfAllDeclined fails the check if no request got a success. If invented answers may be the cause, their experiment
// comes first and has the better question, so this one only stays open.
func (c *targetCheck) endIfAllDeclined(o *observe.Observer) (ended bool) {
	q, asks := invariant.AskIfAllDeclined(&c.Contract.Meanings, o.Facts().Controls)
	if !asks {
		return false
	}
	kind := Unjudged
	if ended = len(c.invented.calls) == 0; ended {
		kind = Fails
	}
	c.ask(CheckNote{kind, q.Text + " " + q.Fixes[0].String()}, q)
	return ended
}
