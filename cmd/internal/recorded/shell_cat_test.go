package recorded

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"mvdan.cc/sh/v3/syntax"
)

func TestCatGivesOnlyAJSONDocumentAndNoBareValue(t *testing.T) {
	for text, isRead := range map[string]bool{`{"cents": 5}`: true, " [1]\n": true, "83920174650192": false, "p4ss&w0rd": false, `"token"`: false} {
		file := filepath.Join(t.TempDir(), "file")
		if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		script, err := syntax.NewParser().Parse(strings.NewReader("cat '"+file+"'"), "")
		if err != nil {
			t.Fatal(err)
		}
		if got := new(shell).outputOf(&syntax.CmdSubst{Stmts: script.Stmts}); (got == text) != isRead {
			t.Errorf("%q gave %q", text, got)
		}
	}
}
