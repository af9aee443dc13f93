package stages

import (
	"strings"
	"testing"
	"time"

	"github.com/idemstorm/idemstorm/harness/internal/target"
)

func TestASlowServiceGetsMoreTime(t *testing.T) {
	for check, want := range map[time.Duration]time.Duration{time.Second: 2, 9 * time.Second: 6, time.Hour: 15} {
		if got := measuredBudget(check); got != want*time.Minute {
			t.Errorf("a check of %v: %v", check, got)
		}
	}
}

func TestStagesThatNeedAClientsKeyAreNoPartOfATestWithoutOne(t *testing.T) {
	const file = "version: 2\nstart: {command: [serve]}\nrequest: {path: '/pay/{{unique}}'}\n"
	for more, want := range map[string]string{
		"":                "check explore answers variations race crash-points mismatch in-flight",
		"key: {in: none}": "check explore race crash-points in-flight",
	} {
		parsed, err := target.Parse("idemstorm.yaml", []byte(file+more))
		if err != nil {
			t.Fatal(err)
		}
		test, err := New(Options{Target: parsed})
		var names []string
		for _, s := range test.stages {
			names = append(names, s.Name)
		}
		if got := strings.Join(names, " "); err != nil || !strings.HasPrefix(got, want) {
			t.Errorf("%q: %s, %v", more, got, err)
		}
	}
}
