package explore

import "testing"

func TestSomeJobCountsAsWorkIfAJobHasFollowedEachRequest(t *testing.T) {
	relay, cleaner := new(Job), new(Job)
	for name, c := range map[string]struct {
		first, second  []*Job
		relay, cleaner bool
	}{
		"one by chance":  {[]*Job{relay}, []*Job{cleaner, relay}, true, false},
		"different ones": {[]*Job{cleaner}, []*Job{relay}, true, false},
		"only once":      {[]*Job{cleaner}, nil, false, false},
	} {
		relay.Works, cleaner.Works = false, false
		j := jobs{findings: findings{all: []*Job{cleaner, relay}}}
		if j.keepWork(workSeen{jobs: c.first}, workSeen{jobs: c.second}); relay.Works != c.relay || cleaner.Works != c.cleaner {
			t.Errorf("%s: the relay works: %v; the cleaner: %v", name, relay.Works, cleaner.Works)
		}
	}
}
