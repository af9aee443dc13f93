package html

import (
	"github.com/idemstorm/idemstorm/harness/verdict"
	"github.com/idemstorm/idemstorm/reports/internal/wording"
)

// endpointTable counts the requests to each endpoint, with one column for each outcome.
type endpointTable struct {
	Answers []string
	Rows    []endpointRow
}

type endpointRow struct {
	verdict.Endpoint
	Counts []string
}

// newEndpointTable is nil for run files of older versions, which do not have the numbers.
func newEndpointTable(r verdict.Run) *endpointTable {
	if len(r.Endpoints) == 0 {
		return nil
	}
	totals := map[string]int64{}
	for _, e := range r.Endpoints {
		for name, n := range e.Ended {
			totals[name] += n
		}
	}
	t := &endpointTable{}
	names := answerNames(totals)
	for _, name := range names {
		t.Answers = append(t.Answers, wording.AnswerWord(name))
	}
	for _, e := range r.Endpoints {
		row := endpointRow{Endpoint: e}
		for _, name := range names {
			row.Counts = append(row.Counts, wording.Count(e.Ended[name]))
		}
		t.Rows = append(t.Rows, row)
	}
	return t
}
