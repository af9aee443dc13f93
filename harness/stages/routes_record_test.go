package stages

import (
	"testing"

	"github.com/idemstorm/idemstorm/harness/probe/record"
)

func TestTheCountOfARecordingHasTheRequestsThatAreOnlyWatched(t *testing.T) {
	const kept = "Recorded 12 requests, and kept 3 that change something."
	for quiet, want := range []string{kept, kept + " The test watches 1 more for later work."} {
		heard := record.Recording{Heard: 12, Kept: make([]*record.Kept, 3), Quiet: make([]*record.Kept, quiet)}
		if got := recordedLine(heard); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
