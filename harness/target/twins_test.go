package target

import "testing"

func TestOnlyAFoundWorkerWithoutANumberGetsATwin(t *testing.T) {
	for fields, hasTwin := range map[string]bool{
		"found: true": true, "found: true, replicas: 2": false, "found: true, replicas: 1": false, "found: false": false,
	} {
		described, err := Parse("idemstorm.yaml", []byte("version: 6\nstart: {command: [serve]}\nrequest: {path: /pay}\n"+
			"companions: [{name: clock, command: [tick], "+fields+"}]\n"))
		if err != nil {
			t.Fatal(err)
		}
		tested := WithTwins(described)
		clock := tested.Companions[0]
		last := tested.Companion(clock, clock.Processes(), Addresses{}, t.TempDir())
		if IsTwin(last) != hasTwin || !SameService(WithoutTwins(tested), described) {
			t.Errorf("%s: %d processes, twins of %v", fields, clock.Processes(), Twinned(tested))
		}
	}
}
