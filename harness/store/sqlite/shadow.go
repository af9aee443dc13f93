package sqlite

import (
	"regexp"
	"strings"
)

// A module keeps a virtual table in ordinary ones, its shadow tables. SQLite tells them by their names alone, and only
// for the modules that are loaded. But a name may be the user's: an index can take its text from a table search_content.
// So a table counts only if it is the very one that the module of a virtual table creates, column by column.

// layouts has these columns for SQLite's own modules, by what follows the name of the virtual table. The sources are
// sqlite.org/fts3.html, fts5.html and rtree.html.
var layouts = map[string]map[string]string{
	"fts3": fullText, "fts4": fullText, "rtree": tree, "rtree_i32": tree, "geopoly": tree,
	"fts5": {
		"_data": "id,block", "_idx": "segid,term,pgno", "_config": "k,v", "_docsize": "id,sz(,origin)?",
		"_content": `id(,[cl]\d+)+`,
	},
}

var (
	fullText = map[string]string{
		"_segments": "blockid,block", "_segdir": "level,idx,start_block,leaves_end_block,end_block,root",
		"_docsize": "docid,size", "_stat": "id,value", "_content": `docid(,c\d+[^,]*)+(,langid)?`,
	}
	tree = map[string]string{"_node": "nodeno,data", "_parent": "nodeno,parentnode", "_rowid": `rowid,nodeno(,a\d+)*`}
)

var usingModule = regexp.MustCompile(`(?i)\bUSING\s*\W?(\w+)\W?\s*(\(|$)`)

// moduleOf finds the module in the statement that has created a virtual table.
func moduleOf(sql string) string {
	if found := usingModule.FindStringSubmatch(sql); found != nil {
		return strings.ToLower(found[1])
	}
	return ""
}

// isShadow reports whether a table belongs to one of the virtual tables, which come with their modules.
func isShadow(name string, columns []string, virtual map[string]string) bool {
	i := max(strings.LastIndex(name, "_"), 0)
	layout, found := layouts[virtual[name[:i]]][name[i:]]
	return found && regexp.MustCompile("^"+layout+"$").MatchString(strings.Join(columns, ","))
}
