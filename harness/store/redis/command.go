package redisstore

import (
	"context"
	"slices"
	"strconv"
	"strings"

	"github.com/idemstorm/idemstorm/harness/facts/schedule"
	rediswire "github.com/idemstorm/idemstorm/harness/wire/redis"
)

// allKeys is the name of all keys of Redis in footprints.
const allKeys = "redis"

// analysed is one command, and what it touches.
type analysed struct {
	args   []string
	counts bool // see read
	keys   []string
	free   bool // it may use other keys, too
	reads  bool
	writes bool
}

// readAll reads a command, or all that a transaction runs. form is what it looks like, with its keys; counts says whether one of them counts.
func (s *Store) readAll(ctx context.Context, c *rediswire.Command) (all []analysed, form string, counts bool) {
	commands := c.Queued
	if len(commands) == 0 {
		commands = [][]string{c.Args}
	}
	for _, args := range commands {
		command, seen := s.read(ctx, args)
		command.args, command.counts = args, seen
		all, counts = append(all, command), counts || seen
		form += strings.Join(append([]string{args[0]}, command.keys...), " ") + "\n"
	}
	return all, form, counts
}

// read finds out what a command touches. counts is false for a command that no other client can observe, and for one that waits in the server: holding
// it would order nothing.
func (s *Store) read(ctx context.Context, args []string) (c analysed, counts bool) {
	name := strings.ToLower(args[0])
	info := s.info(name)
	if info == nil { // the server refuses it
		return c, false
	}
	has := func(flag string) bool { return slices.Contains(info.Flags, flag) }
	mayBlock := has("blocking") || slices.Contains(info.ACLFlags, "@blocking") // Redis 6 has only the category
	blocks := mayBlock && (!strings.HasPrefix(name, "xread") || slices.ContainsFunc(args, func(arg string) bool { return strings.EqualFold(arg, "block") }))
	script := isScript(name) && !strings.HasSuffix(name, "_ro")
	c.writes, c.reads = has("write") || script, has("readonly") || name == "watch" || isScript(name)
	c.free = s.free(args)
	switch {
	case strings.HasPrefix(name, "sort") && slices.ContainsFunc(args, func(arg string) bool { return strings.EqualFold(arg, "by") || strings.EqualFold(arg, "get") }):
		// it may use any key
	case name == "xgroup" && len(args) > 2:
		c.writes, c.keys = true, args[2:3]
	case has("movablekeys"):
		all := make([]any, len(args))
		for i, arg := range args {
			all[i] = arg
		}
		c.keys, _ = s.client.CommandGetKeys(ctx, all...).Result() // fails if there are none
	case info.FirstKeyPos > 0 && info.StepCount > 0:
		last := int(info.LastKeyPos)
		if last < 0 {
			last += len(args)
		}
		for at := int(info.FirstKeyPos); at <= last && at < len(args); at += int(info.StepCount) {
			c.keys = append(c.keys, args[at])
		}
	}
	return c, !blocks && (c.writes || c.reads)
}

// footprint of a command that names no key touches all of them. Others see a change at once.
func (c analysed) footprint() (f schedule.Footprint) {
	as := schedule.Sees
	if c.writes {
		as |= schedule.Locks | schedule.Deletes
	}
	if len(c.keys) == 0 || c.free {
		f.Uses = []schedule.Use{{Of: allKeys, As: as}}
	}
	for _, key := range c.keys {
		f = f.Union(keyFootprint(key, as))
	}
	return f.Union(f.End())
}

func keyFootprint(key string, as schedule.Access) schedule.Footprint {
	return schedule.Footprint{Uses: []schedule.Use{{Of: allKeys, Rows: schedule.Cells([]schedule.Cell{{Column: "key", Value: key}}), As: as}}}
}

// text writes a command for people. Values may hold secrets; without them, it shows the keys, the options and the numbers.
func (c analysed) text(values bool) string {
	words := []string{strings.ToUpper(c.args[0])}
	for i, arg := range c.args[1:] {
		_, notNumber := strconv.ParseInt(arg, 10, 64)
		script := i == 0 && strings.HasPrefix(words[0], "EVAL")
		switch option := strings.ToUpper(arg); {
		case values, script, notNumber == nil, slices.Contains(c.keys, arg):
		case slices.Contains(optionWords, option):
			arg = option
		default:
			arg = "…"
		}
		words = append(words, rediswire.Quote(schedule.OneLine(arg)))
	}
	return strings.Join(words, " ")
}

// optionWords are words that are no values, in commands that locks and stored answers use.
var optionWords = []string{"NX", "XX", "GT", "LT", "CH", "INCR", "EX", "PX", "EXAT", "PXAT", "GET", "KEEPTTL", "PERSIST", "WITHSCORES", "LEFT", "RIGHT", "COUNT", "LIMIT", "FIELDS"}
