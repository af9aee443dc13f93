package fault

import (
	"testing"
	"time"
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
