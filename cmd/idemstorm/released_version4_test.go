package main

import (
	"path/filepath"
	"slices"
	"testing"

	"github.com/idemstorm/idemstorm/harness/target"
)

// Since f01cea7a, curl.yaml and init.yaml have version 4 or later, and a release has these tests with their default stages:
//
//	short            the test that saved curl.yaml
//	copied           test --curl --data dump.sql --env CLAIM=check --save data.yaml
//	recorded         test --record "sh calls.sh" --schema schema.sql --env CLAIM=insert --save record.yaml
//	recorded-failed  the same with CLAIM=check
const firstWithVersion4 = "f01cea7a"

func TestReleasedFilesThatRecordOrCopyDataStillOpen(t *testing.T) {
	eachReleaseSince(t, firstWithVersion4, func(t *testing.T, dir string) {
		got, err := target.Load(filepath.Join(dir, "record.yaml"))
		if err != nil || got.Record != "sh calls.sh" {
			t.Errorf("record.yaml: %v: %+v", err, got)
		}
		got, err = target.Load(filepath.Join(dir, "data.yaml"))
		if err != nil || !slices.Equal(got.Data, []string{"dump.sql"}) {
			t.Errorf("data.yaml: %v: %+v", err, got)
		}
	})
}
