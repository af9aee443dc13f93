package sleeps

import "testing"

func TestOnlyATextThatSetsOrReadsAVariableUsesIt(t *testing.T) {
	for text, want := range map[string]bool{
		"PYTHONPATH=src":                                     true,
		"PYTHONPATH ?= src":                                  true,
		"export PYTHONPATH\nserve":                           true,
		`os.environ.setdefault("PYTHONPATH", "")`:            true,
		"test -z $PYTHONPATH && set_path":                    true,
		"available on your PYTHONPATH environment variable?": false,
	} {
		if usesVariable(text, "PYTHONPATH") != want {
			t.Errorf("%q: want %v", text, want)
		}
	}
}
