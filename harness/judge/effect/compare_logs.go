package effect

// This file is about rows that may be a log of the work. Such a row names its operation as well as that of an outbox does.

var assumedLog = assumedWork("Its rows are committed apart from the main effect, and nothing acts on them, so they may be a log.")

// mayBeLogEntry reports whether a missing or extra row proves nothing. A log may lose an entry, and note each try in other
// words. The same row twice is work that was done again.
func (c *comparer) mayBeLogEntry(a aspect, d Difference) bool {
	if a.quantity != added || d.Carries || d.More && c.twins(a.Table) != nil || !c.work.isApart(a.Table) {
		return false
	}
	return len(c.answers.toldTables()) > 0 // only an id in the answer shows which rows are the main effect
}
