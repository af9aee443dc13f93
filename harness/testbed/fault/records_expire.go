package fault

// Both statements move the creation and the expiry of a record by far more than any record's lifetime.
const (
	expireSQL = `
UPDATE idempotency_keys
SET created_at = created_at - interval '1000 days', expires_at = expires_at - interval '1000 days'
WHERE expires_at > NOW() AND ($1 = '' OR ($1 = 'in_flight') = (status = 'in_flight'))`
	reviveSQL = `
UPDATE idempotency_keys
SET created_at = created_at + interval '1000 days', expires_at = expires_at + interval '1000 days'
WHERE expires_at < NOW() - interval '900 days'`
)

// recordsExpire makes records expire. Records in flight get their old times back when the fault ends, so that their keys are judged like any other:
// cleanup must not have deleted them. Their requests should take longer than the fault. Where one did not, its record was final and expired, and cleanup was
// right to delete it.
var recordsExpire = Kind{
	Name:  "records-expire",
	Story: "stored keys expire: those of requests in progress while the fault lasts, others for good",
	Sees:  "an expired key is executed again",
	Holds: "one execution for each lifetime of a key, also if many requests arrive at the same instant",
	On:    []Target{Records},
	Injector: func(s Spec, w System) (Injector, error) {
		if !w.canChange(s) {
			return nil, errNoRecords
		}
		if s.State != stateInFlight {
			return &jobInjector{every: s.Every, do: w.thenRun(s, w.change(expireSQL, true, s.State))}, nil
		}
		f := &expiredInFlight{w: w}
		return &jobInjector{every: s.Every, do: f.strike(s), undo: f.revive}, nil
	},
	Check: checkRecords,
}
