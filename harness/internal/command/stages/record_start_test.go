package stages

import (
	"os"
	"path/filepath"
	"testing"
	"testing/fstest"
)

func TestTheLogsOfABetterRecordingReplaceNoOtherFile(t *testing.T) {
	out := t.TempDir()
	err := os.CopyFS(out, fstest.MapFS{
		"record/own.go": {Data: []byte("own")}, "record/command.log": {Data: []byte("first")}, "record-1/command.log": {Data: []byte("better")},
	})
	if err == nil {
		err = moveLogs(filepath.Join(out, "record-1"), filepath.Join(out, "record"))
	}
	if err != nil {
		t.Fatal(err)
	}
	for name, want := range map[string]string{"own.go": "own", "command.log": "better"} {
		if got, err := os.ReadFile(filepath.Join(out, "record", name)); string(got) != want {
			t.Errorf("%s holds %q: %v", name, got, err)
		}
	}
}
