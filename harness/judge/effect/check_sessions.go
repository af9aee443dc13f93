package effect

// addRepeatedEdits asks about a session in which a repetition does what its execution did.
func (cc *controlCheck) addRepeatedEdits(c *Comparison) {
	for _, v := range cc.sessions.usualEdits() {
		if cc.editsAgain(v) {
			c.add(v.difference(Repetition, "A repeated request changed %s in the client's session again."))
		}
	}
}

// editsAgain looks at the first repetition of each request. Beside other work, a message for the next page does not
// count: the repetition must move a number as far again, or write what was asked for.
func (cc *controlCheck) editsAgain(v sessionValue) bool {
	seen := map[*measured]bool{}
	for _, w := range cc.controls.ownRepetitions() {
		first := cc.controls.firstOf(w)
		if seen[first] {
			continue
		}
		seen[first] = true
		again, found := cc.sessions.of(w)[v]
		adds := again.asked || again.counts && sameStep(again.by, cc.sessions.of(first)[v].by)
		if !found || !adds && cc.work.worksBesideSession() {
			return false
		}
	}
	return len(seen) > 0
}
