package probe

import (
	"net/http"

	"github.com/idemstorm/idemstorm/harness/engine/calibration"
	"github.com/idemstorm/idemstorm/harness/facts/result"
	"github.com/idemstorm/idemstorm/harness/judge/effect"
	"github.com/idemstorm/idemstorm/harness/judge/replay"
)

// askAboutUnseenData keeps a recorded route from passing if its replay runs without the data of its test. The stages
// still run, since a failure on other data is a failure too.
func (t *Test) askAboutUnseenData(known calibration.Calibration) []result.Question {
	recorded := t.Route.Replay
	if recorded == nil || recorded.Sight == replay.AllData || known.Work == nil {
		return nil
	}
	model := effect.Classify(known.Work.Facts)
	isLate := recorded.Status == http.StatusAccepted || known.Complete(t.Target).EffectsWithin != ""
	var work []effect.Change
	for _, w := range known.Work.Facts.Controls {
		if w.Kind != effect.Fresh {
			continue
		}
		for _, c := range w.Changes {
			if len(model.Work(effect.Window{Kind: w.Kind, End: w.End, Changes: []effect.Change{c}})) > 0 {
				work = append(work, c)
				isLate = isLate || c.Store == effect.Messages
			}
		}
	}
	table := recorded.UnseenTable(work, isLate)
	if table == "" {
		return nil
	}
	text := "the replay changes " + table + ", but the recording saw no data of this request, so the replay may lack rows. " +
		"The tests may use mocks or a store of their own, or roll back. " + replay.ShareStores
	return []result.Question{{Kind: result.Misfit, Text: text}}
}
