package invariant

import (
	"fmt"

	"github.com/anishathalye/porcupine"
)

// crossCheck compares the rules with porcupine on small keys. The rules decide; that both agree is evidence that neither has a gap.
type crossCheck struct {
	limits    Limits
	looked    int
	undecided int
	disagree  int
	first     string
}

// undecidedMost is how many keys may run into porcupine's limit before it is not asked any more.
const undecidedMost = 20

// matchesRules is false only if porcupine contradicts the rules on this key. A key with a single attempt is checked only if the rules found it illegal.
func (c *crossCheck) matchesRules(sc *scope, l keyHistory, broken *ruleViolation) bool {
	n := len(l.attempts)
	if n > crossKeySize || (n < 2 && broken == nil) || c.looked >= c.limits.CrossKeys || c.undecided >= undecidedMost {
		return true
	}
	c.looked++
	result := checkWithPorcupine(&l, c.limits.CrossTime)
	if result == porcupine.Unknown {
		c.undecided++
		return true
	}
	if (result == porcupine.Ok) == (broken == nil) {
		return true
	}
	c.disagree++
	if c.first == "" {
		c.first = fmt.Sprintf("on %s the rules say %s and porcupine says %s", keyInSentence(sc), broken, result)
	}
	return false
}

// doubt is the disagreement, if there was one: the finding is then inconclusive, unless another key is a violation for certain.
func (c *crossCheck) doubt() string {
	if c.disagree == 0 {
		return ""
	}
	return fmt.Sprintf("two checkers disagree on %d of %d keys: %s", c.disagree, c.looked, c.first)
}
