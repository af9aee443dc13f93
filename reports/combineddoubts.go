package reports

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/idemstorm/idemstorm/harness/schedule"
)

// doubt is a reason why some stages are inconclusive.
type doubt struct {
	ending, text string
	all          string // the texts of all stages; that of a run may name several places
	stages       []string
}

var (
	repetitions    = regexp.MustCompile(` \(\d+ times\)$`)
	ambiguousPlace = regexp.MustCompile(`If it only counts or logs, write not_compared: \[(".+?"|[^\]]+)\]`)
)

// doubts lists each reason of the stages once. Reasons are the same if their last sentence is, which says what to do.
func doubts(rows []stageRow) (lines []string) {
	var all []doubt
	for _, row := range rows {
		for _, why := range row.Reasons {
			ending := repetitions.ReplaceAllString(why[strings.LastIndex(why, ". ")+1:], "")
			at := slices.IndexFunc(all, func(d doubt) bool { return d.ending == ending })
			if at < 0 {
				at, all = len(all), append(all, doubt{ending: ending, text: why})
			}
			all[at].stages, all[at].all = schedule.AddNew(all[at].stages, row.Name), all[at].all+why
		}
	}
	for _, d := range joinPlaces(all) {
		lines = append(lines, strings.Join(d.stages, ", ")+": "+d.text)
	}
	return lines
}

// joinPlaces makes one doubt of those about several ambiguous places, so that one line of the target file ends them all.
func joinPlaces(all []doubt) []doubt {
	var places, stages []string
	var others []doubt
	for _, d := range all {
		if !ambiguousPlace.MatchString(d.ending) {
			others = append(others, d)
			continue
		}
		for _, found := range ambiguousPlace.FindAllStringSubmatch(d.all, -1) {
			places, stages = schedule.AddNew(places, found[1]), schedule.AddNew(stages, d.stages...)
		}
	}
	if len(places) < 2 {
		return all
	}
	text := fmt.Sprintf("Repeated or failed requests change %d places, and it is not known whether these are effects. "+
		"If they only count or log, write not_compared: [%s]; list any effect under once instead", len(places), strings.Join(places, ", "))
	return slices.Insert(others, 0, doubt{text: text, stages: stages})
}
