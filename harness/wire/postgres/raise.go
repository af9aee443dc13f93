package pgwire

import (
	"regexp"
	"slices"
	"strings"
)

// Control lists the first words of statements that read no rows and wait for no lock. They raise no conflict, no deadlock and no violated constraint.
var Control = []string{
	"abort", "begin", "close", "deallocate", "discard", "listen", "notify", "prepare", "release", "reset", "rollback", "savepoint", "set", "show", "start", "unlisten",
}

var (
	comment = regexp.MustCompile(`(?s)/\*.*?\*/|--[^\n]*`)
	locks   = regexp.MustCompile(`(?i)\bfor\s+(no\s+key\s+)?(update|(key\s+)?share)\b`)
)

// CanRaise reports whether PostgreSQL can answer a step with an SQLSTATE. The classes are those of its manual, appendix A:
//
//   - 08, 53, 57P, 58 and XX end or fail any statement, except 53300, which refuses a new connection;
//   - 23 and 25006 need a statement that writes, or a commit that checks deferred constraints;
//   - all others need a statement that works on rows, or a commit.
func (s *Step) CanRaise(code string) bool {
	if code == "53300" {
		return false
	}
	for _, class := range []string{"08", "53", "57P", "58", "XX"} {
		if strings.HasPrefix(code, class) {
			return true
		}
	}
	constraint := strings.HasPrefix(code, "23")
	for _, executed := range s.Executes {
		for sql := range strings.SplitSeq(comment.ReplaceAllString(executed.SQL, " "), ";") {
			words := strings.Fields(strings.ToLower(sql))
			switch {
			case len(words) == 0, slices.Contains(Control, words[0]):
			case words[0] == "commit" || words[0] == "end":
				if code != "25006" {
					return true
				}
			// A SELECT writes only in a function or in a WITH, and locks rows FOR UPDATE or SHARE.
			case (constraint || code == "25006") && words[0] == "select" && !strings.Contains(sql, "("):
				if !constraint && locks.MatchString(sql) {
					return true
				}
			default:
				return true
			}
		}
	}
	return false
}
