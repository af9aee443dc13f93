package effect

import (
	"fmt"
	"strconv"
	"strings"

	"github.com/idemstorm/idemstorm/harness/facts/delta"
)

// One table can hold several kinds of rows, which a word or a code in one column tells apart:
//
//	an execution:    audit_log {action: order_placed}
//	its repetition:  audit_log {action: idempotency_replay}
//
// The rows that only executions write keep the name of the table. Each other kind counts as a table of its own, such
// as audit_log.action=idempotency_replay. So an answer about that kind leaves the rows of executions compared.

// rowKinds has the tables with several kinds of rows. It does not change after learnKinds.
type rowKinds map[string]kindColumn

// kindColumn tells the kinds of one table apart.
type kindColumn struct {
	at       path
	work     map[string]bool // the words that only executions write; nil if the controls show no other kind
	ignored  map[string]bool // the words that not_compared names
	declared bool            // the target file names a kind of this table
}

// KindOfRow names the rows of a table that have a text in a column, as a target file does.
func KindOfRow(table, column, text string) string {
	return table + "." + column + "=" + kindWord(text)
}

// kindWord is a text without its ids and numbers. A whole number alone may be a code, so it stays.
func kindWord(text string) string {
	if isCode(text) {
		return text
	}
	return withWords(text)
}

func isCode(text string) bool {
	_, err := strconv.ParseUint(text, 10, 16)
	return err == nil
}

// table is the name of the kind of a changed row, or else of its table.
func (k rowKinds) table(c Change) string {
	table := c.TableName()
	column, found := k[table]
	if !found {
		return table
	}
	row := c.New
	if c.Old != nil {
		row = c.Old
	}
	text, filled := delta.Flatten(row)[column.at]
	switch word := kindWord(text); {
	case !filled:
	case column.ignored[withWords(text)]: // such as kind=*
		return KindOfRow(table, column.at.String(), withWords(text))
	case column.ignored[word] || column.work != nil && !column.work[word]:
		return KindOfRow(table, column.at.String(), text)
	}
	return table
}

// stored is the table that holds a kind of rows. Any other name stays as it is.
func (k rowKinds) stored(name string) string {
	for table, column := range k {
		if strings.HasPrefix(name, KindOfRow(table, column.at.String(), "")) {
			return table
		}
	}
	return name
}

// isKind reports whether a name stands for some rows of a table.
func (k rowKinds) isKind(name string) bool { return k.stored(name) != name }

// describe says which rows a kind stands for, such as `a row to audit_log whose action is "replay"`.
func (k rowKinds) describe(kind string) string {
	table := k.stored(kind)
	column, word, _ := strings.Cut(strings.TrimPrefix(kind, table+"."), "=")
	return fmt.Sprintf("a row to %s whose %s is %s", table, column, quote(word))
}
