package fault

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/idemstorm/idemstorm/harness/wire"
)

func TestJitterSpreadsWhatItDelays(t *testing.T) {
	const jitter = time.Second
	s := statementInjector{jitter: jitter}
	var quarters [4]int
	for n := range int64(100) {
		quarters[s.extraDelay(n)*4/jitter]++
	}
	for i, n := range quarters {
		if n < 20 || n > 30 {
			t.Errorf("%d of 100 delays lie in quarter %d", n, i+1)
		}
	}
}

func TestAnErrorStaysUntilItHasMetAStatement(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := &statementInjector{share: 1, action: wire.Action{Verb: wire.Fail}}
		f, began := &Fault{injector: s}, time.Now()
		time.AfterFunc(time.Second+time.Millisecond, func() { s.nextAction([]string{"57014"}) })
		if err := f.last(t.Context(), began); err != nil || time.Since(began).Truncate(time.Second) != time.Second {
			t.Errorf("it has ended after %v: %v", time.Since(began), err)
		}
	})
}
