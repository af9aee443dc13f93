package model

import "testing"

func TestAComparedFolderShowsNoPathOfTheMachine(t *testing.T) {
	for typed, want := range map[string]string{"runs/main/race": "runs/main/race", "/home/me/runs/main/race": "…/main/race"} {
		if got := (compareSide{Name: typed}).Folder(); got != want {
			t.Errorf("%s is shown as %s", typed, got)
		}
	}
}
