package workload

import (
	"slices"
	"testing"
)

func TestEveryPlaceOfARequestIsHeldOnceBeforeOneIsHeldAgain(t *testing.T) {
	const places = 12
	var seen []int
	for i := 1; i <= places; i++ {
		at := holdPlace(i)
		if at < 0 {
			at += places + 1
		}
		seen = append(seen, at)
	}
	slices.Sort(seen)
	if len(slices.Compact(seen)) != places || seen[0] != 1 {
		t.Errorf("places held: %v", seen)
	}
}
