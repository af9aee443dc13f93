package invariant

import (
	"fmt"
	"strconv"

	"github.com/idemstorm/idemstorm/harness/facts/evidence"
	"github.com/idemstorm/idemstorm/harness/facts/history"
)

// always judges the queries of the target file that must never return a row.
var always = Invariant{
	ID:      "always",
	Meaning: "The queries under always in the target file return no row",
	Unit:    "queries",
	judge: func(ix *index, res *checked) {
		for i := range ix.set.Always {
			q := &ix.set.Always[i]
			res.countChecked()
			switch {
			case q.Failed != "":
				res.doubt = fmt.Sprintf("the query %s failed: %s", q.Name, q.Failed)
			case q.Count > 0 && q.Before > 0:
				res.doubt = fmt.Sprintf("the query %s had returned %s before the first request: correct the query, or the data", q.Name, rowCount(q.Before))
			case q.Count > 0:
				rows := alwaysRows(q)
				res.addViolation(violation{
					Sentence: fmt.Sprintf("The query %s returned %s, such as %s.", q.Name, rowCount(q.Count), q.First()),
					Expected: "no row from " + q.SQL, Seen: rowCount(q.Count), Rows: rows,
					Harms: nameOfFailure("always", q.Name),
				})
			}
		}
	},
}

func rowCount(n int64) string {
	if n == 1 {
		return "1 row"
	}
	return fmt.Sprintf("%d rows", n)
}

// alwaysRows are the first rows of a query. Rows without a column id are numbered.
func alwaysRows(q *evidence.AlwaysRows) (rows []history.Row) {
	for n, values := range q.Rows {
		r := history.Row{Table: "always." + q.Name, ID: strconv.Itoa(n + 1), Fields: map[string]string{}}
		for i, column := range q.Columns {
			if column == "id" {
				r.ID = values[i]
			} else {
				r.Fields[column] = values[i]
			}
		}
		rows = append(rows, r)
	}
	return rows
}
