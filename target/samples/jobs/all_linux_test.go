//go:build jobs

package jobs_test

import (
	"testing"

	"github.com/idemstorm/idemstorm/cmd/idemstorm/testbinary"
	"github.com/idemstorm/idemstorm/target/internal/resume"
)

var twoCommits = verdict{"apart", 1, []string{"accounts.balance changed by", "in the transaction of its work"}}

// expectVerdicts tests the two mistakes and the correct service with the defaults.
func expectVerdicts(t *testing.T, dir, web, workers string) {
	t.Helper()
	resume.Case(t, "verdicts", func(t *testing.T) {
		for _, want := range []verdict{repeatedCall, twoCommits, correct} {
			expect(t, want, dir, web, workers)
		}
	})
}

func TestBullMQ(t *testing.T) {
	expectVerdicts(t, nodeProject(t), "node bullmq.js web", "worker: node bullmq.js worker")
}

func TestBull(t *testing.T) {
	expectVerdicts(t, nodeProject(t), "node bull.js web", "worker: node bull.js worker")
}

func TestPgBoss(t *testing.T) {
	expectVerdicts(t, nodeProject(t), "node pg-boss.js web", "worker: node pg-boss.js worker")
}

func goProject(t *testing.T) (dir string) {
	t.Helper()
	dir = project(t, "go")
	if err := testbinary.BuildService("go", dir+"/orders"); err != nil {
		t.Fatal(err)
	}
	return dir
}

func TestAsynq(t *testing.T) {
	expectVerdicts(t, goProject(t), "./orders asynq web", "worker: ./orders asynq worker")
}

func TestRiver(t *testing.T) {
	expectVerdicts(t, goProject(t), "./orders river web", "worker: ./orders river worker")
}

// Each duplicate queues a job, and the worker has two threads. So a race shows the two commits, as a crash does. Those
// stages run side by side, and either may end first.
func TestSidekiq(t *testing.T) {
	const web, workers = "ruby orders.rb", "worker: sidekiq -c 2 -r ./orders.rb\nclock: ruby orders.rb clock"
	dir := project(t, "sidekiq")
	inEither := verdict{"apart", 1, []string{"accounts.balance", "at-most-once in "}}
	inRace := verdict{"apart", 1, []string{"changed accounts.balance by", "at-most-once in race"}}
	resume.Case(t, "verdicts", func(t *testing.T) {
		for _, want := range []verdict{repeatedCall, inEither, correct} {
			expect(t, want, dir, web, workers)
		}
		expect(t, inRace, dir, web, workers, "--only", "race")
		expect(t, twoCommits, dir, web, workers, "--only", "crash-points")
	})
}

// The distribution's packages are for its own Python.
const celeryWeb, celeryWorker = "/usr/bin/python3 orders.py", "worker: /usr/bin/python3 -m celery -A orders worker -c 1"

func TestCelery(t *testing.T) {
	expectVerdicts(t, project(t, "celery"), celeryWeb, celeryWorker+"\nclock: "+celeryWeb+" clock")
}

// A task of Celery is then a message, which needs no description.
func TestCeleryWithRabbitMQ(t *testing.T) {
	t.Setenv("BROKER", "amqp://guest:guest@localhost:5672//")
	expectVerdicts(t, project(t, "celery"), celeryWeb, celeryWorker)
}
