package html

import (
	"github.com/idemstorm/idemstorm/harness/facts/verdict"
	"github.com/idemstorm/idemstorm/reports/wording"
)

// endpointRow counts the requests to one endpoint.
type endpointRow struct {
	verdict.Endpoint
	Outcomes string // in one cell: a column for each would be too wide
}

// endpointRows is nil for run files of older versions, which do not have the numbers.
func endpointRows(r verdict.Run) (rows []endpointRow) {
	for _, e := range r.Endpoints {
		var outcomes []string
		for _, name := range answerNames(e.Ended) {
			outcomes = append(outcomes, wording.Count(e.Ended[name])+"\u00a0"+wording.AnswerWord(name))
		}
		rows = append(rows, endpointRow{e, wording.Sentence(", ", outcomes...)})
	}
	return rows
}
