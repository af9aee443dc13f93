package fault

import (
	"cmp"
	"errors"
)

// redisExpire is what a worker meets that was slower than its lock, for whatever reason.
var redisExpire = Kind{
	Name:  "redis-expire",
	Story: "locks in Redis expire again and again while their requests are in progress; a key counts as a lock if it does not live longer than this (by, default lock_lifetime)",
	Sees:  "nothing: the bundled server stores no keys in Redis",
	Holds: "a process that was slower than its lock does not repeat what another one has done meanwhile",
	On:    []Target{Redis},
	Injector: func(s Spec, w System) (Injector, error) {
		if s.By = cmp.Or(s.By, w.Target.StaleAfter()); s.By <= 0 {
			return nil, errors.New("by: missing; write the longest lifetime of a lock, or add lock_lifetime to the target file")
		}
		return newEvictJob(s, w)
	},
}
