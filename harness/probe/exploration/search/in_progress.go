package search

import (
	"slices"

	"github.com/idemstorm/idemstorm/harness/engine/calibration"
	"github.com/idemstorm/idemstorm/harness/engine/explore"
	"github.com/idemstorm/idemstorm/harness/facts/contract"
)

// noteInProgress tells the crash points which refusals only mean that a key is in progress: they came while another
// request of the schedule was at work, and both requests have succeeded.
func (x *Searcher) noteInProgress(plays []explore.Play) {
	for _, p := range plays {
		if len(p.Sent) > 0 && p.Sent[0].Status/100 == 4 && !x.RetryClient().Final(p.Sent[0]) && x.Succeeded(p) {
			x.Learn(calibration.Calibration{KeepsWaiting: true})
		}
		if len(p.Sent) == 0 || !x.Succeeded(p) || x.RetryClient().Class(p.Sent[0]) != string(contract.AnswerRefused) {
			continue
		}
		refusal := p.Sent[0]
		wasAtWork := func(other explore.Play) bool {
			return slices.ContainsFunc(other.Sent, func(a explore.Attempt) bool {
				return x.IsSuccess(a) && a.Request == refusal.Request && a.SentNS < refusal.DoneNS && refusal.DoneNS < a.DoneNS
			})
		}
		if slices.ContainsFunc(plays, wasAtWork) && len(x.Known.Snapshot().InProgress) < mostInProgress {
			x.Learn(calibration.Calibration{InProgress: []string{string(refusal.Answer)}})
		}
	}
}

// mostInProgress bounds those refusals, whose text may differ for each key.
const mostInProgress = 8
