package statement

import "regexp"

var countCall = regexp.MustCompile(`(?i)\bcount\s*\(`)

// CountsRows reports whether some SQL asks for a number of rows.
func CountsRows(sql string) bool { return countCall.MatchString(sql) }
