package redisstore

import (
	"encoding/json"
	"slices"
	"strings"

	"github.com/tidwall/gjson"

	"github.com/idemstorm/idemstorm/harness/store/capture"
)

// This file finds the values that a key had between two reads, by the commands that the monitor has heard.

var setting = []string{"SET", "SETNX", "SETEX", "PSETEX", "GETSET", "MSET", "HSET", "HMSET", "HSETNX"}

// mostWrites bounds the memory for one key. The latest are kept.
const mostWrites = 16

// write is what one command sets in one key.
type write struct {
	pairs    []string // each column, and its value
	ifAbsent bool
}

// writeLog has the writes to each row.
type writeLog map[string][]write

// add takes one of the commands in setting.
func (l writeLog) add(c command) {
	note := func(key string, ifAbsent bool, pairs ...string) {
		row := redisRow(c.db, key)
		all := append(l[row], write{pairs, ifAbsent})
		l[row] = all[max(0, len(all)-mostWrites):]
	}
	isNX := func(option string) bool { return strings.EqualFold(option, "NX") }
	switch name, key, rest := c.args[0], c.args[1], c.args[2:]; name {
	case "SETEX", "PSETEX":
		note(key, false, "value", rest[len(rest)-1])
	case "MSET":
		for i := 2; i < len(c.args); i += 2 {
			note(c.args[i-1], false, "value", c.args[i])
		}
	case "HSET", "HMSET", "HSETNX":
		note(key, name == "HSETNX", rest...)
	default:
		note(key, name == "SETNX" || slices.ContainsFunc(rest[1:], isNX), "value", rest[0])
	}
}

// between returns effect.Change.Writes for a row that was one object and is another. The monitor shows no replies, so
// only a column counts whose writes lead to the value that it has.
func (l writeLog) between(row string, was, is []byte) (writes []json.RawMessage) {
	if len(l[row]) < 2 || is == nil {
		return nil
	}
	before, after := gjson.ParseBytes(was).Map(), gjson.ParseBytes(is).Map()
	given := map[string][]string{}
	var applied []map[string]string
	for _, w := range l[row] {
		columns := map[string]string{}
		for i := 1; i < len(w.pairs); i += 2 {
			column, value := capture.Text(w.pairs[i-1]), capture.Text(w.pairs[i])
			if !w.ifAbsent || given[column] == nil && !before[column].Exists() {
				columns[column], given[column] = value, slices.Compact(append(given[column], value))
			}
		}
		applied = append(applied, columns)
	}
	replaced := false
	for _, columns := range applied {
		for column := range columns {
			values := given[column]
			if values[len(values)-1] != after[column].Str {
				delete(columns, column)
			} else if len(values) > 1 {
				replaced = true
			}
		}
		if len(columns) > 0 {
			object, _ := json.Marshal(columns) // texts cannot fail
			writes = append(writes, object)
		}
	}
	if !replaced {
		return nil
	}
	return writes
}
