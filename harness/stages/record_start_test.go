package stages

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/idemstorm/idemstorm/harness/probe/record"
	"github.com/idemstorm/idemstorm/harness/target"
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

func TestRefusedRequestsAreNamedBeforeMocksAreSuspected(t *testing.T) {
	heard := record.Recording{
		Heard: 2, Ended: errors.New("exit status 1"), Quiet: []*record.Kept{{}},
		Missed: []record.Missed{{Name: "POST /users", Why: "it got 500", Failed: true}},
	}
	if err := nothingKept(target.Target{}, heard, "log"); !strings.Contains(err.Error(), "POST /users: it got 500") {
		t.Error(err)
	}
}
