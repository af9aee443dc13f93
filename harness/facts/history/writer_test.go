package history

import (
	"path/filepath"
	"testing"
)

// Each phase of a run makes new recorders, and the writer knows them until its end.
func TestARecorderKeepsNoBufferOnceItsLinesAreWritten(t *testing.T) {
	path := filepath.Join(t.TempDir(), "history.jsonl.gz")
	f, err := createFrame(path, kindHistory)
	if err != nil {
		t.Fatal(err)
	}
	w := &Writer{}
	used, unused := w.Recorder(), w.Recorder()
	for op := range int64(2) {
		used.Attempt(&Attempt{Op: op + 1, N: 1, Outcome: Returned})
		w.flushAll(f)
		if kept := cap(used.buf) + cap(unused.buf); kept > 0 {
			t.Errorf("%d bytes are kept", kept)
		}
	}
	if err := f.close(); err != nil || f.lines != 2 {
		t.Errorf("%d lines were written: %v", f.lines, err)
	}
}
