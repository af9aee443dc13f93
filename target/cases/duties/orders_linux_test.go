//go:build live

package duties_test

import (
	"strings"
	"testing"
)

const (
	library = `version: 5
start: {command: [node, server.js], downloads: false}
schema: {file: schema.sql}
`
	order      = library + "request: {path: /orders, body: {grams: 40}}\n"
	withdrawal = library + "request: {path: /withdrawals, body: {}}\n"

	twoPackers = "companions: [{name: packer, command: [node, packer.js], replicas: 2}]\n"
	onePacker  = "companions: [{name: packer, command: [node, packer.js], replicas: 1}]\n"
	queue      = "redis: {env: QUEUE_URL}\n"
)

func TestTheJobsOfTwoRequestsMeet(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		variables, workers string
		exit               int
		says               string
	}{
		"with a lock":        {"BROKEN=", twoPackers, 0, "the value 3 in shelves.books"},
		"at the last books":  {"BROKEN=check", twoPackers + queue, 1, "shelves.books is -3 instead of 0"},
		"in one process":     {"BROKEN=1\nAT_ONCE=4", onePacker + queue, 1, "shelves.books is 57 instead of 54"},
		"at a limit in code": {"BROKEN=1\nTAKES=seats", twoPackers, 1, "courses.taken is 700002 instead of 699997"},
		"at a free row":      {"BROKEN=1\nTAKES=locker", twoPackers, 1, "lockers.token is empty"},
		"at a count":         {"BROKEN=1\nTAKES=pass", twoPackers, 1, "2 new rows in passes instead of 1"},
		"at a locked count":  {"TAKES=pass", twoPackers, 0, "apart from their changes to passes"},
		"at a sum":           {"TAKES=freight", twoPackers, 1, "2 new rows in parcels instead of 1"},
		"at tied numbers":    {"BROKEN=1\nTAKES=boxes", twoPackers, 1, "piles.spare"},
		"at a second limit":  {"BROKEN=1\nTAKES=both", twoPackers, 1, "it was 699992 before the requests"},
		"after one failure":  {"BROKEN=1\nTAKES=seats\nFLAKY=1", twoPackers, 1, "courses.taken is 700002 instead of 699997"},
	} {
		t.Run(name, func(t *testing.T) {
			p := newProject(t, c.variables)
			p.add("idemstorm.yaml", order+c.workers)
			if c.exit == 0 { // a pass only counts the limits of its search
				p.run(0, "of the search", "test", "--out=out")
			} else {
				p.run(c.exit, c.says, "test", "--out=out")
			}
			p.run(c.exit, c.says, "check", "out")
		})
	}
}

func TestADuplicateThatALimitRefusesDoesNotPass(t *testing.T) {
	t.Parallel()
	for _, looks := range []string{"LOOKS=early", "LOOKS=late", "LOOKS=late\nREFUSAL=409"} {
		t.Run(looks, func(t *testing.T) {
			p := newProject(t, looks)
			p.add("idemstorm.yaml", withdrawal)
			p.run(5, "refused like a new request", "test", "--out=out")
			p.add("idemstorm.yaml", "untested: [limit]\n")
			p.run(0, "Passed", "check", "out")
		})
	}
}

func TestADuplicateThatIsReplayedAtALimitPasses(t *testing.T) {
	p := newProject(t, "LOOKS=")
	p.add("idemstorm.yaml", withdrawal)
	out := p.run(0, "The report lists 1 limit of the search.", "test", "--out=out")
	if strings.Contains(out, "brings a limit near") {
		t.Errorf("a pass shows how the search works:\n%s", out)
	}
	p.run(0, "the value 3 in shelves.books", "check", "out")
}

func TestTheRefusalOfALimitIsNotRecommendedForRetries(t *testing.T) {
	p := newProject(t, "LOOKS=late")
	p.add("idemstorm.yaml", withdrawal)
	p.add("schema.sql", "UPDATE shelves SET books = 3;\n")
	out := p.run(5, "for which nothing is left gets the same answer", "test")
	if strings.Contains(out, "Recommended") {
		t.Errorf("a line is recommended:\n%s", out)
	}
}

func TestAJobWhoseRowsARewindHasTakenIsNoFaultOfTheService(t *testing.T) {
	p := newProject(t, "SLOW=1")
	p.add("idemstorm.yaml", order+onePacker+queue)
	p.run(0, "failures in its job", "test")
}

func TestAWorkerThatExitsOverAFaultGivesUpItsJob(t *testing.T) {
	p := newProject(t, "EXITS=1")
	p.add("idemstorm.yaml", order+onePacker+queue)
	p.run(0, "failures in its job", "test")
}

func TestAQuotaThatRefusesNoRequestLeadsToRewinds(t *testing.T) {
	t.Parallel()
	for _, full := range []string{"FULL_AT=20", "FULL_AT=150"} {
		t.Run(full, func(t *testing.T) {
			p := newProject(t, full)
			p.add("idemstorm.yaml", library+"request: {path: /visits, body: {}}\n")
			p.run(0, "new ones no longer change courses.taken", "test")
		})
	}
}

func TestAQuotaIsNoticedAmongChoices(t *testing.T) {
	p := newProject(t, "FULL_AT=150")
	p.add("idemstorm.yaml", library+"request: {path: /visits, body: {room: '{{choice:east|west}}'}}\n")
	p.run(0, "new ones no longer change courses.taken", "test")
}
