package model

import (
	"time"

	"github.com/idemstorm/idemstorm/harness/base/stats"
	"github.com/idemstorm/idemstorm/harness/facts/verdict"
	"github.com/idemstorm/idemstorm/reports/wording"
)

// Limit is a gate on a percentile of this group.
type Limit struct {
	Q     float64
	Value time.Duration
	Text  string
}

// Limits finds the gates of a series by their name, which is "group kind percentile".
func Limits(s stats.Summary, gates []verdict.Gate) []Limit {
	var out []Limit
	for _, g := range gates {
		for _, q := range ShownQuantiles {
			if g.Name == s.Group+" "+string(s.Kind)+" "+wording.Percentile(q) {
				out = append(out, Limit{q, g.Limit, "limit " + wording.Duration(g.Limit)})
			}
		}
	}
	return out
}
