package effect

import (
	"regexp"
	"strings"

	"github.com/idemstorm/idemstorm/harness/facts/delta"
	"github.com/idemstorm/idemstorm/harness/facts/evidence"
)

var (
	longWord = regexp.MustCompile(`[0-9A-Za-z]{20,}`)
	uuidText = regexp.MustCompile(`[0-9a-f]{8}(?:[-_]?[0-9a-f]{4}){3}[-_]?[0-9a-f]{12}`)
)

// pattern is a name without all the parts that may stand for one user, order or request.
func pattern(name string) string {
	return evidence.RedisPattern(longWord.ReplaceAllString(name, "*"))
}

func hasDigit(text string) bool { return strings.ContainsAny(text, "0123456789") }

// withWords is the pattern of a name that keeps its long words, unless they have digits.
func withWords(name string) string {
	return evidence.RedisPattern(longWord.ReplaceAllStringFunc(name, func(word string) string {
		if hasDigit(word) {
			return "*"
		}
		return word
	}))
}

// pattern is the widest name under which a target file may know the place.
func (p Place) pattern() string {
	if strings.HasPrefix(p.Table, evidence.RedisTable+".") {
		return pattern(p.String())
	}
	column, inner, _ := strings.Cut(p.Column, ".")
	return Place{p.Table, strings.TrimSuffix(column+"."+pattern(inner), ".")}.String()
}

// TableName is the table of a change, as far as it can be told without controls. Redis keys with one pattern are the
// rows of one table, and so are tables whose names differ only in a UUID.
func (c Change) TableName() string {
	if name, made := c.madeName(); made {
		return name.scope + pattern(name.text)
	}
	const uuidDigits = 32
	if len(c.Table) < uuidDigits {
		return c.Table
	}
	return uuidText.ReplaceAllString(c.Table, "*")
}

// name is a name that the service can make at run time: of a Redis key, a channel, or a member in JSON.
type name struct{ scope, text string }

func (n name) pattern() name { return name{n.scope, pattern(n.text)} }

func (c Change) madeName() (n name, made bool) {
	switch {
	case c.Store.HoldsKeys():
		return name{c.Table + ".", c.Row}, true
	case c.Store == Messages:
		return name{"", c.Table}, true
	}
	return name{}, false
}

// memberName splits a path into the part that the schema fixes, and the name that the service makes.
func memberName(store Store, table string, at path) (fixed string, n name) {
	if store.HoldsKeys() {
		return "", name{table, at.String()}
	}
	return at.Column, name{table + null + at.Column, at.Inner}
}

// naming gives changes their places. Names that differ only in numbers and ids are one place, unless the controls show
// that they behave differently. Names that differ in words are one place only if the controls show that the service
// generates those words.
type naming struct {
	apart     map[name]bool // names that are places of their own
	generated map[name]bool // patterns that have other names in each execution
	known     map[name]string
	usual     int // at least the number of names in the controls
	kinds     rowKinds
}

func (n *naming) resolve(made name) string {
	text, found := n.known[made]
	switch {
	case found || made.text == "":
		return text
	case n.apart[made]:
		text = made.text
	case n.generated[made.pattern()]:
		text = pattern(made.text)
	default:
		text = withWords(made.text)
	}
	const mostKnown = 1 << 12 // each key of a long run may have a name of its own
	if len(n.known) >= mostKnown+n.usual {
		clear(n.known)
	}
	n.known[made] = text
	return text
}

func (n *naming) table(c Change) string {
	if made, isMade := c.madeName(); isMade {
		return made.scope + n.resolve(made)
	}
	return n.kinds.table(c)
}

func (n *naming) place(store Store, table string, at path) Place {
	fixed, made := memberName(store, table, at)
	return Place{table, fixed + n.resolve(made)}
}

// learnNames reads the controls twice, because the names of members belong to their tables.
func learnNames(f Facts) *naming {
	executions, repetitions := f.singleRequests()
	n := &naming{apart: map[name]bool{}, generated: map[name]bool{}, known: map[name]string{}, kinds: learnKinds(f)}
	n.learn(executions, repetitions, func(c Change, add func(name)) {
		if made, isMade := c.madeName(); isMade {
			n.usual++
			add(made)
		}
	})
	n.learn(executions, repetitions, func(c Change, add func(name)) {
		for _, u := range delta.Of(c.Old, c.New) {
			n.usual++
			if _, made := memberName(c.Store, n.table(c), u.Path); !u.Path.Element && made.text != "" {
				add(made)
			}
		}
	})
	return n
}

func (n *naming) learn(executions, repetitions []*Window, names func(Change, func(name))) {
	count := func(windows []*Window) map[name]int {
		counts := map[name]int{}
		for _, w := range windows {
			seen := map[name]bool{}
			for _, c := range w.Changes {
				names(c, func(made name) {
					if !seen[made] {
						seen[made] = true
						counts[made]++
					}
				})
			}
		}
		return counts
	}
	executed, repeated := count(executions), count(repetitions)
	single, repeatedPatterns := map[name]int{}, map[name]bool{}
	for made, windows := range executed {
		if windows == 1 {
			single[made.pattern()]++
		}
	}
	for made := range repeated {
		repeatedPatterns[made.pattern()] = true
	}
	for made, windows := range executed {
		p := made.pattern()
		n.generated[p] = single[p] >= len(executions)
		if windows == len(executions) && windows >= leastFresh {
			n.apart[made] = n.generated[p] || repeated[made] == 0 && repeatedPatterns[p]
		}
	}
	clear(n.known)
}
