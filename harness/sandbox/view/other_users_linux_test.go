//go:build live && root

package view

import (
	"os"
	"strings"
	"testing"
)

// Only root can make files of other users. The test then gives up root.
func TestFilesOfAnotherGroupNeedNoRoot(t *testing.T) {
	dir := os.Getenv(preparedVariable)
	if dir == "" {
		const shared = `; chgrp -R 100 . ../../beside; chown -R 0 old; chmod -R g+w old; chmod 444 gone`
		rerun(t, t.Name()+"|TestMoves", asNobody+shared, nil)
		return
	}
	v := open(t, Options{Dir: dir})
	if out := answered(t, v, dir, "echo > link/new"); out == "" || !strings.Contains(v.CausedError(), "beside belongs to another") {
		t.Errorf("a write outside the project gives %q and %q", out, v.CausedError())
	}
	expectAsReal(t, dir, `echo new | tee -a .env gone old/deep/file > old/deep/new; move gone old/gone; move old/deep old/deeper`)
}
