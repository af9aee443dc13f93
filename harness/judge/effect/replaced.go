package effect

import (
	"slices"
	"strings"

	"github.com/idemstorm/idemstorm/harness/facts/delta"
)

// content lists the values of a row, apart from its generated id and from times that say now.
func (r *row) content(key string, now clock) (content []string) {
	for at, text := range delta.Flatten(r.last) {
		isID := text == r.id && (key == "" || !strings.Contains(text, key))
		if !isID && !now.explains(scalar{}, delta.Parse(text)) {
			content = append(content, at.String()+"="+text)
		}
	}
	slices.Sort(content)
	return content
}

// replacedRows finds each deleted row together with a new row of equal content. A service that saves a list by deleting
// and inserting it has changed nothing there.
func replacedRows(rows []*row, now clock) map[*row]bool {
	deleted, tables := map[[2]string][]*row{}, map[string]bool{}
	identity := func(r *row) [2]string { return [2]string{r.table, strings.Join(r.content("", now), null)} }
	for _, r := range rows {
		if r.existed && r.gone && !r.store.HoldsKeys() {
			deleted[identity(r)], tables[r.table] = append(deleted[identity(r)], r), true
		}
	}
	replaced := map[*row]bool{}
	for _, r := range rows {
		if !r.isNew() || !tables[r.table] {
			continue
		}
		if id := identity(r); id[1] != "" && len(deleted[id]) > 0 {
			replaced[r], replaced[deleted[id][0]], deleted[id] = true, true, deleted[id][1:]
		}
	}
	return replaced
}

func (w *measured) replacesRows(table string) bool {
	for p := range w.postings {
		if p.rule == byUndone && p.aspect == rowsOf(table, added) {
			return true
		}
	}
	return false
}
