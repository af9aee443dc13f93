package workload

import (
	"encoding/json"
	"slices"
	"testing"

	"pgregory.net/rapid"

	"github.com/idemstorm/idemstorm/harness/facts/history"
)

func TestSharesAreThePlanAndKeepTogetherWhatBelongsTogether(t *testing.T) {
	rapid.Check(t, func(rt *rapid.T) {
		p, err := Build(drawInput(rt))
		if err != nil {
			rt.Fatal(err)
		}
		of := rapid.IntRange(1, 5).Draw(rt, "of")
		var all []history.Operation
		shareOf, shareOfKey, shareOfGroup := map[int64]int{}, map[string]int{}, map[int64]int{}
		same := func(what string, known, share int) {
			if known != 0 && known != share {
				rt.Fatalf("%s is in share %d and in share %d", what, known, share)
			}
		}
		for n, part := range p.Shares(of) {
			data, err := json.Marshal(part)
			if err != nil {
				rt.Fatal(err)
			}
			var share Share // as it arrives on another machine
			if err := json.Unmarshal(data, &share); err != nil {
				rt.Fatal(err)
			}
			for i := range share.Phases {
				all = slices.AppendSeq(all, share.Traffic().Operations(i))
			}
			for o := range share.Operations() {
				shareOf[o.ID] = n + 1
				if o.Key != "" {
					same("key "+o.Key, shareOfKey[o.Key], n+1)
					shareOfKey[o.Key] = n + 1
				}
				if o.Group != 0 {
					same("a group", shareOfGroup[o.Group], n+1)
					shareOfGroup[o.Group] = n + 1
				}
			}
		}
		slices.SortFunc(all, func(a, b history.Operation) int { return int(a.ID - b.ID) })
		differ(rt, slices.Collect(p.Operations()), all)
		for _, o := range all {
			if o.After != 0 {
				same("an operation with the one before it", shareOf[o.After], shareOf[o.ID])
			}
		}
	})
}
