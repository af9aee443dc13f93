package preflight

import "testing"

func TestAnInventedAnswerIsDoubtedIfTheServiceMayLookIntoIt(t *testing.T) {
	saved := map[string]bool{"orders": true}
	logging := func(line string) reaction {
		return reaction{status: 201, tables: saved, errors: map[string]string{line: line}}
	}
	fine, fails := reaction{status: 201, tables: saved}, reaction{status: 500, errors: logging("SyntaxError").errors}
	watched := func(members ...string) reaction {
		return reaction{status: 201, tables: saved, watched: true, members: members}
	}
	for name, c := range map[string]struct {
		usual, unreadable  reaction
		works, reads, asks bool
	}{
		"it looks at the status alone":  {fine, fine, false, false, false},
		"it always logs an error":       {logging("a"), logging("a"), true, false, false},
		"it reads, without a preload":   {fine, fails, true, true, true},
		"it only parses":                {watched(), fails, true, true, false},
		"it looks for a member":         {watched("approved"), fails, true, true, true},
		"it has a default for both":     {watched("approved"), fine, true, true, true},
		"it reads, and saves nothing":   {watched(), fails, false, true, true},
		"it catches a broken answer":    {watched(), logging("SyntaxError"), true, true, false},
		"it catches a missing member":   {logging("TypeError"), logging("SyntaxError"), true, true, true},
		"it skips a write after a call": {watched(), reaction{status: 201}, true, true, false},
	} {
		if reads, doubt := judgeReactions(c.usual, c.unreadable, c.works); reads != c.reads || (doubt.then != "") != c.asks {
			t.Errorf("%s: reads is %v, with the doubt %q", name, reads, doubt)
		}
	}
}
