package sleeps

import "testing"

func TestOnlyADefaultYieldsToOurValue(t *testing.T) {
	for text, want := range map[string]bool{
		"# paths\nPYTHONPATH=src\nPORT=1":                    true,
		"PYTHONPATH ?= src":                                  true,
		`PYTHONPATH="${PYTHONPATH:-src}" serve`:              true,
		`os.environ.setdefault("PYTHONPATH", "")`:            true,
		`test -z "$PYTHONPATH" && set_path`:                  true,
		"#!/bin/sh\nexport PYTHONPATH=src:$PYTHONPATH\nrun":  false,
		"serve:\n\trun\ntest:\n\tPYTHONPATH=. pytest":        false,
		`path="src:${PYTHONPATH:-}" serve`:                   false,
		"available on your PYTHONPATH environment variable?": false,
	} {
		if (texts{text}).yieldsTo("PYTHONPATH") != want {
			t.Errorf("%q: want %v", text, want)
		}
	}
}

func TestOurVariableDisplacesNoFileOfOptions(t *testing.T) {
	for command, want := range map[string]bool{
		"node --config-file=node.json server.js":            true,
		"node --watch --experimental-default-config-file .": true,
		"node server.js --config-file=shop.json":            false,
		"babel --config-file=b.json src && node server.js":  false,
	} {
		if restrictsNode.MatchString(command) != want {
			t.Errorf("%s: want %v", command, want)
		}
	}
}
