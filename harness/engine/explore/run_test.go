package explore

import (
	"testing"

	"github.com/idemstorm/idemstorm/harness/facts/schedule"
	"github.com/idemstorm/idemstorm/harness/wire"
)

// A proxy waits for such an answer without a context, so one that is forgotten keeps the testbed from closing.
func TestEachAnswerThatIsKeptBackForOneActorIsPassedOn(t *testing.T) {
	r := &scheduleRun{stage: &Stage{}, actors: []*actorState{{}, {}}, changed: make(chan struct{}, 1)}
	r.stage.sharing.Store(true)
	var kept []<-chan struct{}
	for range 2 {
		kept = append(kept, r.end(&heldStep{step: schedule.Step{Actor: 1}}, schedule.Ended{End: wire.Answered.String()}, nil))
	}
	r.resumeNext()
	for i, resume := range kept {
		select {
		case <-resume:
		default:
			t.Errorf("answer %d is still kept back", i+1)
		}
	}
}
