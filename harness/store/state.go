package store

import (
	"slices"
	"strconv"
	"strings"
)

// State is what a store held at a checkpoint. It has named parts, such as tables, whose meaning only the driver knows.
// It is plain data, and refers to no server and no file. A clone shares all layers.
type State map[string]*Layer

// Layer is a part of a state: an earlier version of that part, and what has changed since. It is never modified.
type Layer struct {
	Earlier *Layer // nil for the first one
	Changes []Entry
}

// Entry is a row, a key or a piece of a file. Its texts may hold any bytes.
type Entry struct {
	Key   string
	Value string // "" removes the entry
}

// Change adds, replaces and removes entries of a part.
func (s State) Change(part string, changes []Entry) {
	if len(changes) > 0 {
		s[part] = &Layer{Earlier: s[part], Changes: changes}
	}
}

// Entries lists those of a part, in the order in which they were added.
func (s State) Entries(part string) []Entry {
	var layers []*Layer
	for l := s[part]; l != nil; l = l.Earlier {
		layers = append(layers, l)
	}
	var entries []Entry
	places := map[string]int{}
	for _, l := range slices.Backward(layers) {
		for _, e := range l.Changes {
			if at, known := places[e.Key]; known && entries[at].Value != "" {
				entries[at] = e
				continue
			}
			places[e.Key] = len(entries)
			entries = append(entries, e)
		}
	}
	return slices.DeleteFunc(entries, func(e Entry) bool { return e.Value == "" })
}

// pieceSize is the usual size of a page in the file of a database.
const pieceSize = 4096

// SetText makes a text the content of a part. Only the pieces that differ take further memory.
func (s State) SetText(part, text string) {
	before := s.Entries(part)
	var changes []Entry
	for i := 0; i < len(before) || text != ""; i++ {
		piece := text[:min(len(text), pieceSize)]
		text = text[len(piece):]
		if i >= len(before) || before[i].Value != piece {
			changes = append(changes, Entry{strconv.Itoa(i), strings.Clone(piece)})
		}
	}
	s.Change(part, changes)
}

// Text returns what SetText has set; "" for nothing.
func (s State) Text(part string) string {
	var text strings.Builder
	for _, e := range s.Entries(part) {
		text.WriteString(e.Value)
	}
	return text.String()
}

// Names lists the parts whose names begin with a prefix, sorted and without that prefix.
func (s State) Names(prefix string) (names []string) {
	for part := range s {
		if name, found := strings.CutPrefix(part, prefix); found {
			names = append(names, name)
		}
	}
	slices.Sort(names)
	return names
}

// StateSizes adds up the memory of states. What they share counts once. The zero value is ready.
type StateSizes struct {
	Bytes   int
	counted map[*Layer]bool
}

// Add counts a further state.
func (z *StateSizes) Add(s State) {
	const entrySize = 32
	if z.counted == nil {
		z.counted = map[*Layer]bool{}
	}
	for _, l := range s {
		for ; l != nil && !z.counted[l]; l = l.Earlier {
			z.counted[l] = true
			for _, e := range l.Changes {
				z.Bytes += entrySize + len(e.Key) + len(e.Value)
			}
		}
	}
}
