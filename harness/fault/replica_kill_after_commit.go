package fault

import "slices"

// replicaKillAfterCommit strikes by progress. A kill at a fixed time finds a slow request before its first commit.
var replicaKillAfterCommit = Kind{
	Name:     "replica-kill-after-commit",
	Story:    "a server process is killed (SIGKILL) right after a write was committed, once for each kind of write, and started again",
	Sees:     "connections are reset and refused",
	Holds:    "a retry neither repeats nor skips a part of the work",
	On:       anyReplica,
	Wire:     true,
	Injector: killAfterCommits,
}

func killAfterCommits(s Spec, w System) (Injector, error) {
	replicas, err := findReplicas(s, w)
	injector := &workerInjector{struck: map[string]bool{}}
	for _, p := range w.Paths {
		ofCompanion := slices.ContainsFunc(w.Companions, func(c Worker) bool { return c.Path == p })
		if ofCompanion || p.Proxy == nil && p.MySQL == nil {
			continue
		}
		for _, r := range replicas {
			if r.Number == p.Replica {
				injector.workers = append(injector.workers, Worker{r, p})
			}
		}
	}
	return injector, err
}
