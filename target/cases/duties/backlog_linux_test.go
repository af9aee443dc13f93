//go:build live

package duties_test

import "testing"

const backlogTarget = `version: 5
start: {command: [node, server.js], one_process: true, downloads: false}
schema: {file: schema.sql}
setup: [{request: {path: /backlog/visits}}]
request: {path: /backlog/returns}
key: {in: header, name: Idempotency-Key}
`

func TestASetupMakesNoLateWriteLookLost(t *testing.T) {
	p := newProject(t, "BROKEN=")
	p.add("idemstorm.yaml", backlogTarget)
	p.run(0, "Passed", "test")
}

func TestASetupHidesNoLateSecondWrite(t *testing.T) {
	p := newProject(t, "BROKEN=1")
	p.add("idemstorm.yaml", backlogTarget)
	p.run(1, "shelves.books", "test")
}
