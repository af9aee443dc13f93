package cause

import (
	"strings"
	"testing"

	"github.com/idemstorm/idemstorm/harness/facts/schedule"
)

func TestAWebhookIsBlamedOnlyIfItCameFirst(t *testing.T) {
	for _, c := range []struct {
		schedule *schedule.Schedule
		status   int // of the second actor, after the first step
		blamed   bool
	}{
		{play(twice, "2"+order, "1"+order), 200, true},
		{play(twice, "1"+order, "2"+order), 200, false},
		{play("acked-durable", "2"+look, "1"+order), 200, true},
		{play("acked-durable", "2"+look, "1"+order), 404, false},
	} {
		c.schedule.Steps[0].Answers = []schedule.Answer{{Actor: 1, Status: c.status}}
		if text := OfSchedule(c.schedule).String(); strings.Contains(text, "webhook") {
			t.Errorf("a schedule of two requests: %s", text)
		}
		c.schedule.Setup = map[string]string{"case": "webhooks"}
		if text := OfSchedule(c.schedule).String(); strings.Contains(text, "The webhook") != c.blamed {
			t.Errorf("%+v: %s", c, text)
		}
	}
}
