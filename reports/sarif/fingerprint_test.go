package sarif

import (
	"bytes"
	"encoding/json"
	"errors"
	"slices"
	"testing"

	"github.com/idemstorm/idemstorm/reports/model"
)

func TestAFingerprintFollowsOnlyTheRouteAndTheHarm(t *testing.T) {
	of := func(alerts ...model.Alert) (list []string) {
		var text bytes.Buffer
		var log sarifLog
		written := WriteSARIF(&text, "test", alerts)
		if err := errors.Join(written, json.Unmarshal(text.Bytes(), &log)); err != nil {
			t.Fatal(err)
		}
		for _, r := range log.Runs[0].Results {
			list = append(list, r.Fingerprints["primaryLocationLineHash"])
		}
		return list
	}
	a := model.Alert{Route: "POST /a", Harms: "doubled orders"}
	all := of(model.Alert{Route: "POST /b", Harms: a.Harms}, model.Alert{Route: a.Route, Harms: "doubled mails"}, a, a)
	a.Text, a.Line, a.Accepted = "Other words.", 7, true
	if alone := of(a); alone[0] != all[2] || len(slices.Compact(slices.Sorted(slices.Values(all)))) != 4 {
		t.Errorf("together %q, and the third alone %q", all, alone)
	}
}
