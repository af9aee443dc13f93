package preflight

import (
	"slices"

	"github.com/idemstorm/idemstorm/harness/base/specfile"
	"github.com/idemstorm/idemstorm/harness/target"
)

// Candidate is a target with some repairs that its file does not have yet.
type Candidate struct {
	Target  target.Target
	Repairs []Repair
	text    string
}

// AsWritten is the candidate without repairs.
func AsWritten(t target.Target) Candidate {
	text, _ := specfile.Read(t.File()) // without a file, no repair can be made
	return Candidate{Target: t, text: string(text)}
}

// with adds some repairs, if the file can take them.
func (c Candidate) with(repairs ...Repair) (_ Candidate, done bool) {
	text := c.text
	for _, r := range repairs {
		text, done = r.edit(c.Target.File(), text)
		if !done {
			return c, false
		}
	}
	t, err := target.ParseEdited(c.Target, []byte(text))
	if err != nil {
		return c, false
	}
	return Candidate{t, slices.Concat(c.Repairs, repairs), text}, true
}
