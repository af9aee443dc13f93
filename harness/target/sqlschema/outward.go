package sqlschema

import (
	"errors"
	"regexp"

	"github.com/idemstorm/idemstorm/harness/sandbox/confine"
)

// Where this system cannot confine the test's server and its client, the scripts are read for what would leave them.
// That misses included files, and SQL that a function puts together.
var (
	runsProgram = `\\!|system\s|(?:pager|\\P)\s|\\?copy\s.*\s(?:to|from)\s+program\s|.*\\(?:o|out|w|write|gx?)\s+\||\\[^\n]*` + "`"
	dialsOut    = lazyRegexp(`(?is)^(?:` + runsProgram + `|CREATE\s+(?:OR\s+REPLACE\s+)?(?:SERVER|SUBSCRIPTION)\s|` +
		`(?:CREATE\s+EXTENSION|INSTALL\s+(?:PLUGIN|SONAME))\s.*\b(?:dblink|(?:ha_)?(?:federatedx?|spider|connect))\b|` +
		`CHANGE\s+(?:MASTER|REPLICATION\s+SOURCE)\b|(?:connect|\\r)\s)`)
	writesOut = lazyRegexp(`(?is)^(?:` + runsProgram + `|(?:tee|\\T)\s|\\?copy\s.*\sto\s+'|` +
		`(?:[^']*\s)?\\(?:o|out|w|write|gx?)[ \t]+[^\s(]|SELECT\s.*\sINTO\s+(?:OUTFILE|DUMPFILE)\s)`)
)

// CheckContained fails for the first statement that could reach a server or a file of the user on this system.
func CheckContained(scripts []Script, isMySQL bool) error {
	d := postgreSQL
	if isMySQL {
		d = mySQL
	}
	return d.checkContained(scripts, confine.Connections(), confine.Files())
}

func (d dialect) checkContained(scripts []Script, connections, files bool) error {
	for _, kind := range []struct {
		confined bool
		pattern  func() *regexp.Regexp
		harm     string
	}{{connections, dialsOut, "reach a server"}, {files, writesOut, "change a file"}} {
		for _, s := range scripts {
			if kind.confined {
				break
			}
			if at := d.find(s.SQL, kind.pattern()); at >= 0 {
				return s.errorAt(s.lineAt(at), errors.New("this statement may "+kind.harm+" of yours, and this system cannot "+
					"prevent that; leave it out, or write sealed: false (--sealed=false) to run it"))
			}
		}
	}
	return nil
}
