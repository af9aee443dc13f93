package stages

import (
	"strings"
	"testing"

	"github.com/idemstorm/idemstorm/harness/target"
)

func TestStagesThatNeedAClientsKeyAreNoPartOfATestWithoutOne(t *testing.T) {
	const file = "version: 6\nstart: {command: [serve]}\nrequest: {path: '/pay/{{unique}}'}\n"
	for more, want := range map[string]string{
		"":                "check explore crash-points compete all-orders fail-open kills stalled-worker variations answers race mismatch in-flight",
		"key: {in: none}": "check explore crash-points compete all-orders fail-open kills stalled-worker race in-flight",
	} {
		parsed, err := target.Parse("idemstorm.yaml", []byte(file+more))
		if err != nil {
			t.Fatal(err)
		}
		test, err := New(Options{Target: parsed})
		var names []string
		for _, s := range test.setup.plan.stages {
			names = append(names, s.Name)
		}
		if got := strings.Join(names, " "); err != nil || !strings.HasPrefix(got, want) {
			t.Errorf("%q: %s, %v", more, got, err)
		}
	}
}
