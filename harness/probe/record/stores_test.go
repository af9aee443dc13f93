package record

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/idemstorm/idemstorm/harness/judge/effect"
)

func TestARecordingHasTheNetChangesOfRowsAndEachCall(t *testing.T) {
	row := func(id string, was, is []byte) effect.Change {
		return effect.Change{Store: effect.Postgres, Table: "orders", Row: id, Old: was, New: is}
	}
	open, paid := []byte(`{"state":"open"}`), []byte(`{"state":"paid"}`)
	call := effect.Change{Store: effect.Calls, Table: "POST /charges", New: paid}
	got := netChanges([]effect.Change{
		row("1", nil, open), row("2", nil, open), row("1", open, paid), row("2", open, nil), call, call,
		{Store: effect.Messages, Table: "PUBLISH heartbeat", New: open},
	})
	if diff := cmp.Diff([]effect.Change{row("1", nil, paid), call, call}, got); diff != "" {
		t.Error(diff)
	}
}

func TestCompilingAPageIsNoWorkOfItsRequest(t *testing.T) {
	file := func(name string) effect.Change {
		return effect.Change{Store: effect.Files, Table: "file " + name, New: []byte("{}")}
	}
	if got := netChanges([]effect.Change{file(".next/dev/*"), file("uploads/a")}); len(got) != 1 || got[0].Table != "file uploads/a" {
		t.Errorf("%+v", got)
	}
}
