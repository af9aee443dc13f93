package rerun

import "testing"

func TestAFailureWithoutTheLauncherNeedsTheWholeCommand(t *testing.T) {
	failed := []string{"at-most-once"}
	for name, c := range map[string]struct {
		turn Turn
		want Repetition
	}{
		"a pass":                       {Turn{Shortcut: true}, Stands},
		"a failure":                    {Turn{Shortcut: true, Failed: failed}, OnNewProcesses},
		"an error":                     {Turn{Shortcut: true, Troubled: true}, OnNewProcesses},
		"a failure that is confirmed":  {Turn{Shortcut: true, Failed: failed, WithLauncher: failed}, Stands},
		"another failure is confirmed": {Turn{Shortcut: true, Failed: failed, WithLauncher: []string{"recovers"}}, OnNewProcesses},
		"a failure with the launcher":  {Turn{Failed: failed}, Stands},
	} {
		if got := c.turn.Void(0, nil); got != c.want {
			t.Errorf("%s: got %v, want %v", name, got, c.want)
		}
	}
}

func TestOnlyAFailureSendsAReloadedStageStraightToTheLauncher(t *testing.T) {
	for name, c := range map[string]struct {
		turn Turn
		want bool
	}{
		"an error on old data":  {Turn{Shortcut: true, Reloaded: true, Troubled: true}, false},
		"a failure on old data": {Turn{Shortcut: true, Reloaded: true, Failed: []string{"at-most-once"}}, true},
		"an error on new data":  {Turn{Shortcut: true, Troubled: true}, true},
	} {
		if how, got := c.turn.Void(0, nil), c.turn.RulesOutShortcut(); how != OnNewProcesses || got != c.want {
			t.Errorf("%s: the repetition is %v, and needs the launcher: %v", name, how, got)
		}
	}
}
