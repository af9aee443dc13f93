package preflight

import (
	"testing"

	"github.com/idemstorm/idemstorm/harness/internal/target"
	"github.com/idemstorm/idemstorm/harness/internal/target/habit"
)

func TestOnlyTheCompanionWithoutItsProgramIsLeftOut(t *testing.T) {
	const text = `version: 4
start: {command: [serve]}
companions:
  - {name: web, command: [sh, -c, pnpm dev], found: true}
  - {name: webhooks, command: [deliver], found: true}
request: {path: /pay}
`
	of, err := target.Parse("idemstorm.yaml", []byte(text))
	if err != nil || WithoutAbsent(of) != nil {
		t.Fatalf("%v, or a repair without a reason", err)
	}
	habit.Of(of).Absent.Store("web")
	edited, _ := WithoutAbsent(of)[0].edit("idemstorm.yaml", text)
	if now, err := target.Parse("idemstorm.yaml", []byte(edited)); err != nil || len(now.Companions) != 1 || now.Companions[0].Name != "webhooks" {
		t.Errorf("%v:\n%s", err, edited)
	}
}
