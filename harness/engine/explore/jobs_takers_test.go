package explore

import "testing"

func TestKindsOfProcessesThatShareAQueueHaveOneJob(t *testing.T) {
	server, worker, clock := &Process{kind: "server", asksForJobs: true}, &Process{kind: "worker", asksForJobs: true}, &Process{kind: "clock"}
	job := &Job{Kind: "worker", Queue: "a library", form: "read the order"}
	j := jobs{processes: []*Process{server, worker, clock}, finding: true, findings: findings{all: []*Job{job}}}
	seen := workSeen{jobs: j.all}
	if !j.mayLackTaker(seen) || j.byEntry(server, job.form) != nil {
		t.Error("the server counts before it has taken a job")
	}
	for _, p := range j.processes {
		j.addParked(p, sighting{form: job.form}, &ownership{})
	}
	if waiting := j.waiting(job, nil); len(waiting) != 2 || j.takers(job) != 2 || job.Kind != "server" || j.mayLackTaker(seen) {
		t.Errorf("%+v waits in %d processes", job, len(waiting))
	}
}

func TestAJobThatSetsItsClaimAgainStaysOneCycle(t *testing.T) {
	for shape, begins := range map[string]bool{"SET/4": true, "SET/3": false} {
		p := &Process{kind: "worker", conns: map[connection]*ownership{}}
		job := &Job{Kind: "worker", Queue: "a library", form: "SET mail:?"}
		j := jobs{processes: []*Process{p}, paused: true, findings: findings{all: []*Job{job}, ordered: true}}
		j.init()
		c := j.start(j.addParked(p, sighting{form: job.form, shape: "SET/4"}, &ownership{}), 0)
		owner, waits := j.assign(p, sighting{form: job.form, shape: shape}, false)
		if (waits != nil) != begins || (owner.cycle == c) == begins {
			t.Errorf("%s: begins a cycle: %t", shape, waits != nil)
		}
	}
}
