package statement

// isTooNested tells whether the parser would take too long for a text, or too much stack. It tries each parenthesis
// before a subquery as a part of that query, and then of an expression. These tries multiply in nested subqueries.
func isTooNested(ts []token) bool {
	const maxDepth, maxTries = 2000, 1 << 14
	tries, opened := []int{1}, 0 // tries by depth; opened counts the parentheses right before a token
	for _, t := range ts {
		last := len(tries) - 1
		switch {
		case t.is("("):
			tries, opened = append(tries, tries[last]), opened+1
			continue
		case t.is(")") && last > 0:
			tries = tries[:last]
		case opened > 0 && t.is("select", "values", "table", "with"):
			tries[last] *= opened
		}
		if opened = 0; last > maxDepth || tries[len(tries)-1] > maxTries {
			return true
		}
	}
	return false
}
