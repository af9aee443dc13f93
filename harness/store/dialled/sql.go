package dialled

import "strings"

// MayNameServerObjects is a quick test for statements about databases and users, since nearly all statements are those of requests.
func MayNameServerObjects(sql string) bool {
	word, _, _ := strings.Cut(strings.TrimSpace(sql), " ")
	switch strings.ToUpper(word) {
	case "SELECT", "INSERT", "UPDATE", "DELETE", "WITH", "BEGIN", "COMMIT", "ROLLBACK":
		return strings.Contains(strings.TrimRight(sql, "; \t\n"), ";")
	}
	return true
}
