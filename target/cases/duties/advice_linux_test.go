//go:build live

package duties_test

import (
	"strings"
	"testing"
)

const atDesk = "--curl=curl -X POST localhost:3000/desks/3/"

func TestARequestThatWorksOnceMeetsItsRivalOnCopiedData(t *testing.T) {
	p := newProject(t, "BROKEN=")
	p.run(0, "Passed", "test", atDesk+"book -H Idempotency-Key:1", "--data=schema.sql", "--downloads=false", "--", "node", "server.js")
}

func TestARefusalThatIsReplayedAsASuccessFails(t *testing.T) {
	newProject(t, "BROKEN=").test(atDesk+"claim -H Idempotency-Key:1", 1, "two at once")
}

func TestAWrongStateIsNamedAndItsTableStaysCompared(t *testing.T) {
	out := newProject(t, "BROKEN=").test(atDesk+"take", 1, `desks.state is "closed" instead of "taken"`)
	if strings.Contains(out, "recommended") {
		t.Errorf("a line is recommended:\n%s", out)
	}
}

func TestARecordedRouteWithoutAKeyMayRepeat(t *testing.T) {
	out := newProject(t, "BROKEN=").test("--record=node flows.js thread", 5, "may_repeat")
	if strings.Contains(out, "once:") {
		t.Errorf("a second question asks for once:\n%s", out)
	}
}

func TestAServiceWithoutAStoreIsNotBlamedForAKill(t *testing.T) {
	p := newProject(t, "BROKEN=")
	p.add("idemstorm.yaml", `version: 4
start: {command: [node, memory.js], one_process: true, downloads: false}
setup: [{request: {path: /readers}}]
request: {path: /tickets}
key: {in: header, name: Idempotency-Key}
`)
	p.run(5, "keeps all its state in memory", "test", "--only=crash")
}

func TestAFailureOnADumpWithoutSettingsNamesThatGuess(t *testing.T) {
	p := newProject(t, "BROKEN=")
	p.add("schema.sql", "\nSET check_function_bodies = false;\n-- PostgreSQL database dump complete\n")
	p.run(1, "is partly a guess: this dump lacks the settings", "test", atDesk+"take", "--data=schema.sql", "--only=explore",
		"--downloads=false", "--", "node", "server.js")
}
