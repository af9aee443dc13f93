package target

import (
	"maps"
	"slices"
	"testing"
)

func TestWhatEachVersionTurnsOn(t *testing.T) {
	added := map[int][]Feature{
		2: {Variables, NoGuesses, Cookies, OwnRole},
		3: {Seal, ShortSleeps},
		4: {ShortTest, Rewinds, GuidedSetup, Timers, AsksAboutRepeats},
		5: {AllDuties},
		6: {Warnings, OtherSenders, IdleWorkers},
	}
	var want []Feature
	for version := 0; version <= Version; version++ { // a file without the field has 0
		want = append(want, added[version]...)
		var got []Feature
		for f := Variables; f <= slices.Max(slices.Collect(maps.Keys(firstVersion))); f++ {
			if Has(Target{Version: version}, f) {
				got = append(got, f)
			}
		}
		if !slices.Equal(got, want) {
			t.Errorf("version %d has %v, want %v", version, got, want)
		}
	}
	if len(want) != len(firstVersion) {
		t.Errorf("the newest version has %d of %d features", len(want), len(firstVersion))
	}
}
