package preflight

import "testing"

func TestAnInventedAnswerIsDoubtedOnlyIfItIsReadAndStopsTheWork(t *testing.T) {
	saved := map[string]bool{"orders": true}
	logs := func(line string) map[string]string { return map[string]string{line: line} }
	fine, fails := reaction{201, saved, nil}, reaction{500, nil, logs("SyntaxError")}
	for name, c := range map[string]struct {
		usual, unreadable  reaction
		works, reads, asks bool
	}{
		"it looks at the status alone":  {fine, fine, false, false, false},
		"it always logs an error":       {reaction{201, saved, logs("a")}, reaction{201, saved, logs("a")}, true, false, false},
		"it reads, and works":           {fine, fails, true, true, false},
		"it reads, and saves nothing":   {fine, fails, false, true, true},
		"it catches a broken answer":    {fine, reaction{201, saved, logs("SyntaxError")}, true, true, false},
		"it catches a missing member":   {reaction{201, saved, logs("TypeError")}, reaction{201, saved, logs("SyntaxError")}, true, true, true},
		"it skips a write after a call": {fine, reaction{201, nil, nil}, true, true, false},
	} {
		if reads, doubt := judgeReactions(c.usual, c.unreadable, c.works); reads != c.reads || (doubt.then != "") != c.asks {
			t.Errorf("%s: reads is %v, with the doubt %q", name, reads, doubt)
		}
	}
}
