//go:build live

package duties_test

import (
	"strconv"
	"strings"
	"testing"
)

func lastCopies(route string) string {
	return "--curl=curl localhost:3000/copies/" + route + ` --json '{"title": "atlas", "reader": "ann", "copies": 2}'`
}

func TestARetryThatOnlyTheEmptyStockRefusesIsAskedAbout(t *testing.T) {
	p := newProject(t, "BROKEN=")
	p.test(lastCopies("take"), 5, "a retry did the work again when the test made room in titles.copies")
	p.add("idemstorm.yaml", "untested: [limit]\n")
	p.run(0, "Assumed: titles.copies never has room for a second execution", "check", "out")
}

func TestARaceThatTheEmptyStockHidesIsAskedAbout(t *testing.T) {
	newProject(t, "BROKEN=1").test(lastCopies("hold"), 5, "two duplicates at once both did the work")
}

func TestAProtectedRequestMayTakeTheWholeStock(t *testing.T) {
	newProject(t, "BROKEN=").test(lastCopies("hold"), 0, "duplicates with room left in titles.copies")
}

func TestAnotherValueMakesARivalForTheLastOfAStock(t *testing.T) {
	newProject(t, "BROKEN=").test(lastCopies("reserve"), 1, "titles.copies is -1")
}

func TestALimitInTheCodeHidesNoDuplicate(t *testing.T) {
	for _, c := range []struct {
		route, broken string
		exit          int
		says          string
	}{
		{"course", "1", 5, "a retry did the work again when the test made room in courses.taken"},
		{"course", "", 0, "Passed"},
		{"reading", "1", 5, "a retry did the work again when the test made room in guests"},
		{"reading", "early", 5, "two duplicates at once both did the work when the test made room in guests"},
		{"reading", "", 0, "not just a limit on guests"},
	} {
		t.Run(c.route+c.broken, func(t *testing.T) { newProject(t, "BROKEN="+c.broken).test(lastCopies(c.route), c.exit, c.says) })
	}
}

func TestAFullArrayOrAnEmptyPoolHidesNoDuplicate(t *testing.T) {
	const again, assumed = "a retry did the work again when the test made room in ", "not just a limit on "
	for name, c := range map[string]struct {
		route, broken, member string
		exit                  int
		says                  string
	}{
		"full array":      {"circle", "1", "", 5, again + "the length of circles.members"},
		"known member":    {"circle", "", "", 0, "Passed"},
		"last element":    {"code", "1", "", 5, again + "the length of circles.shelf"},
		"last free row":   {"carrel", "1", `, "floor": 1`, 5, again + "the pool of carrels"},
		"known holder":    {"carrel", "", `, "floor": 1`, 0, "Passed"},
		"named row":       {"carrel", "1", `, "id": 1`, 0, "Passed"},
		"pool of one row": {"carrel", "1", `, "floor": 2`, 0, assumed + "the pool of carrels"},
	} {
		t.Run(name, func(t *testing.T) {
			curl := "--curl=curl localhost:3000/copies/" + c.route + ` --json '{"reader": "ann"` + c.member + `}'`
			output := newProject(t, "BROKEN="+c.broken).test(curl, c.exit, c.says)
			if c.says == "Passed" && strings.Contains(strings.Join(strings.Fields(output), " "), assumed) {
				t.Error("the pass assumes what a trial can show")
			}
		})
	}
}

func TestATrialTellsAnAmountFromAReference(t *testing.T) {
	for exit, body := range map[int]string{0: `{"branch": 1}`, 5: `{"branch": 1, "n_id": 1}`} {
		t.Run(strconv.Itoa(exit), func(t *testing.T) {
			p := newProject(t, "BROKEN=")
			p.test("--curl=curl localhost:3000/copies/rare --json '"+body+"'", exit, "rarities.copies")
			p.run(exit, "made room in rarities.copies", "check", "out")
		})
	}
}

func TestAValueOfOursThatBreaksARuleIsNoRival(t *testing.T) {
	p := newProject(t, "BROKEN=")
	p.add("idemstorm.yaml", `version: 5
start: {command: [node, server.js], downloads: false}
schema: {file: schema.sql}
key: {in: none}
request: {path: /copies/hold, body: {title: atlas, reader: ann, copies: 2}}
always: {known-readers: "SELECT reader FROM holds WHERE reader <> 'ann'"}
`)
	p.run(0, "Passed", "test")
}

func TestTwoRequestsMeetAtAFarCountOfRows(t *testing.T) {
	p := newProject(t, "BROKEN=")
	p.add("idemstorm.yaml", `version: 5
start: {command: [node, server.js], downloads: false}
schema: {file: schema.sql}
key: {in: none}
request: {path: /copies/hall, body: {reader: "ann{{unique}}"}}
`)
	p.run(1, "2 new rows in holds instead of 1", "test")
}
