package fault

import (
	"testing"
	"time"
)

func TestWithoutAnAdminRouteNoClockIsSet(t *testing.T) {
	if _, err := NewTimeline([]Spec{{Kind: "replica-clock", By: time.Hour}}, System{}); err == nil {
		t.Error("accepted")
	}
}
