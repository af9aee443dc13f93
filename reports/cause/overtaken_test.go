package cause

import (
	"strings"
	"testing"
)

func TestAWebhookHasOvertakenOnlyARequestThatAddsItsRowLater(t *testing.T) {
	for name, c := range map[string]struct {
		setup, first, second string
		want                 bool
	}{
		"the webhook comes first": {"webhooks", "2", "1", true},
		"the request comes first": {"webhooks", "1", "2", false},
		"both are requests":       {"", "2", "1", false},
	} {
		s := play(twice, c.first+order, c.second+order)
		s.Setup = map[string]string{"case": c.setup}
		got := OfSchedule(s)
		says := strings.HasPrefix(got.Facts, "The webhook overtook the request that caused it, and each added a row to orders")
		if says != c.want || (got.Advice == uniqueProviderID) != c.want {
			t.Errorf("%s: %v", name, got)
		}
	}
}
