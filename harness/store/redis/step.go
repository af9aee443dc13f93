package redisstore

import (
	"context"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/idemstorm/idemstorm/harness/facts/schedule"
	"github.com/idemstorm/idemstorm/harness/store/step"
	"github.com/idemstorm/idemstorm/harness/store/step/durable"
	"github.com/idemstorm/idemstorm/harness/wire"
	rediswire "github.com/idemstorm/idemstorm/harness/wire/redis"
)

// describer describes the commands of one proxy.
type describer struct {
	store *Store

	mu      sync.Mutex
	watched map[uint64]schedule.Footprint // by connection; it decides whether the next transaction runs
}

// Translate returns a controller as that of one proxy to this server.
func (s *Store) Translate(c step.Controller) rediswire.Controller {
	if c == nil {
		return nil
	}
	p := &describer{store: s, watched: map[uint64]schedule.Footprint{}}
	t := &step.Translator[rediswire.Command, rediswire.Outcome]{To: c, Describe: p.describe, Result: s.result}
	if _, watches := c.(step.Passive); watches {
		return passive{t}
	}
	return t
}

// passive implements rediswire.Passive.
type passive struct{ rediswire.Controller }

func (passive) Passive() {}

// Describe returns a command as a step, apart from its connection.
func (s *Store) Describe(c *rediswire.Command) *step.Step {
	return (&describer{store: s, watched: map[uint64]schedule.Footprint{}}).describe(c)
}

func (p *describer) describe(c *rediswire.Command) *step.Step {
	var texts []string
	for _, args := range commandsOf(c) {
		texts = append(texts, withFirstKey(args))
	}
	return &step.Step{
		Store: schedule.Redis, Conn: c.Conn, Server: c.Server, Name: c.Name(), Brief: join(c, texts), Queues: true,
		IsFollowed: func() bool { return rediswire.IsFollowed(c) },
		Analysis:   func(ctx context.Context, out *step.Step) { p.analyse(ctx, c, out) },
		Raises: func(code string) string {
			if c.CanFail(code) {
				return code
			}
			return ""
		},
	}
}

// commandsOf are the command, or all that a transaction runs.
func commandsOf(c *rediswire.Command) [][]string {
	if len(c.Queued) > 0 {
		return c.Queued
	}
	return [][]string{c.Args}
}

// join writes the texts of these as one.
func join(c *rediswire.Command, texts []string) string {
	if len(c.Queued) > 0 {
		texts = slices.Concat([]string{"MULTI"}, texts, []string{"EXEC"})
	}
	return strings.Join(texts, "; ")
}

// withFirstKey is the name of a command with its first key.
func withFirstKey(args []string) string {
	name, key := strings.ToUpper(args[0]), 1
	switch {
	case name == "AUTH": // its argument is a password
		return name
	case isScript(strings.ToLower(name)): // the script and the number of keys come first
		if key = 3; len(args) > 2 && args[2] == "0" {
			return name
		}
	}
	if key >= len(args) {
		return name
	}
	return name + " " + args[key]
}

// changing are the times and the random texts that a request writes anew into each attempt to get a lock.
var changing = regexp.MustCompile(`\d{10,}(?:\.\d+)?|[0-9A-Za-z+/_-]{16,}=*`)

func (p *describer) analyse(ctx context.Context, c *rediswire.Command, out *step.Step) {
	all, keyed, counts := p.store.readAll(ctx, c)
	var texts, full, forms, written []string
	for _, command := range all {
		texts, full = append(texts, command.text(false)), append(full, command.text(true))
		forms = append(forms, fmt.Sprintf("%s/%d", strings.ToUpper(command.args[0]), len(command.args)))
		values := 1 // which follow the name and the keys
		for i, arg := range command.args {
			if slices.Contains(command.keys, arg) {
				values = i + 1
			}
		}
		out.Asks += strings.Join(command.args[:values], "\x00") + "\x00" +
			changing.ReplaceAllString(strings.Join(command.args[values:], "\x00"), "?") + "\x01"
		if command.counts {
			out.Footprint = out.Footprint.Union(command.footprint())
		}
		if command.writes {
			out.Writes, written = true, append(written, command.keys...)
		}
	}
	out.Text, out.Full, out.Form = join(c, texts), join(c, full), strings.Join(forms, " ")
	out.Footprint, out.Setup, out.Native = p.withWatched(c, out.Footprint), !counts, written
	if name, keys, found := strings.Cut(keyed, " "); found { // a client sends a script once, and then its digest
		keyed = strings.TrimSuffix(strings.ToUpper(name), "SHA") + " " + keys
	}
	out.Keyed = keyed
	if !counts && len(written) > 0 {
		out.Wait.ForWork, out.Caveat = true, "this command may wait in Redis, so it was not ordered: "+out.Text
	}
}

// withWatched adds to what a transaction touches the keys that its connection watches.
func (p *describer) withWatched(c *rediswire.Command, touched schedule.Footprint) schedule.Footprint {
	p.mu.Lock()
	defer p.mu.Unlock()
	switch c.Name() {
	case "WATCH":
		p.watched[c.Conn] = p.watched[c.Conn].Union(touched)
	case "EXEC":
		touched = touched.Union(p.watched[c.Conn])
		fallthrough
	case "UNWATCH", "RESET":
		delete(p.watched, c.Conn)
	}
	return touched
}

func (s *Store) result(c *rediswire.Command, described *step.Step, o rediswire.Outcome) step.Outcome {
	out := step.Outcome{End: o.End, Code: o.Error, After: durable.Committed, Perhaps: true}
	out.Found = !slices.Contains([]string{"(nil)", "(integer) 0", "(0 elements)"}, o.Reply)
	if o.Reply != "" && o.Error == "" {
		out.Tags = []string{o.Reply}
	}
	if o.End != wire.Answered || o.Error != "" {
		return out
	}
	out.Wrote = slices.ContainsFunc(commandsOf(c), func(args []string) bool { return s.known.Load().writers[strings.ToUpper(args[0])] })
	out.Expiring = func(ctx context.Context, within time.Duration, operation string) ([]step.Expiring, error) {
		written, _ := described.Native.([]string)
		return s.expiring(ctx, c, written, within, operation)
	}
	return out
}
