package preflight

import (
	"errors"
	"testing"

	"github.com/idemstorm/idemstorm/harness/target"
	"github.com/idemstorm/idemstorm/harness/testbed"
)

func TestOnlyTheCompanionWithoutItsProgramIsLeftOut(t *testing.T) {
	const text = `version: 6
start: {command: [serve]}
companions:
  - {name: web, command: [sh, -c, pnpm dev], found: true}
  - {name: webhooks, command: [deliver], found: true}
request: {path: /pay}
`
	if withoutAbsent(errors.New("the port is taken")) != nil {
		t.Fatal("a repair without a reason")
	}
	edited, _ := withoutAbsent(errors.Join(testbed.AbsentError{Companion: "web"}))[0].edit("idemstorm.yaml", text)
	if now, err := target.Parse("idemstorm.yaml", []byte(edited)); err != nil || len(now.Companions) != 1 || now.Companions[0].Name != "webhooks" {
		t.Errorf("%v:\n%s", err, edited)
	}
}
