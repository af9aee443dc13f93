package explore

import (
	"testing"
	"time"

	"github.com/idemstorm/idemstorm/harness/store/step"
)

// A client does not wait for its acknowledgement, so one that is sent before the work may end after it.
func TestALateAcknowledgementDoesNotMakeAnEarlyOneTheEndOfTheWork(t *testing.T) {
	deliver, work := sighting{form: "DELIVER", raw: &step.Step{Role: step.Delivers}}, sighting{form: "INSERT"}
	ack := sighting{form: "ACK", raw: &step.Step{Role: step.Acknowledges}}
	var j jobs
	j.init()
	play := func(steps ...sighting) *cycle {
		c := newCycle(nil, deliver.form)
		for _, s := range steps {
			c.enter(&j, time.Now(), s)
			c.leave(time.Now(), s, step.Ending{}, false)
		}
		return c
	}
	j.finish(t.Context(), &Process{}, play(deliver, work, ack))
	if _, ends := j.gaps[play(deliver, work, ack).last]; !ends {
		t.Error("an acknowledgement after the work is not known as its end")
	}
	if _, ends := j.gaps[play(deliver, ack).last]; ends {
		t.Error("an acknowledgement before the work is taken for its end")
	}
}
