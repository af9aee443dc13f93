package fault

import "errors"

// ageSQL skips records that the change would make expire.
const ageSQL = `
UPDATE idempotency_keys SET created_at = created_at - $1::interval, expires_at = expires_at - $1::interval
WHERE expires_at - $1::interval > NOW() + interval '1 minute'
  AND ($2 = '' OR ($2 = 'in_flight') = (status = 'in_flight'))`

// recordsAge makes records older without making them expire.
var recordsAge = Kind{
	Name:  "records-age",
	Story: "stored keys get older, but do not expire",
	Sees:  "409 (stale), then the next attempt is executed",
	Holds: "of many duplicates exactly one takes over the key and is executed",
	On:    []Target{Records},
	Injector: func(s Spec, w System) (Injector, error) {
		if !w.canChange(s) {
			return nil, errNoRecords
		}
		return &jobInjector{every: s.Every, do: w.thenRun(s, w.change(ageSQL, false, s.By, s.State))}, nil
	},
	Check: func(s Spec) error {
		if s.By <= 0 {
			return errors.New("by: records-age needs a positive time")
		}
		return checkRecords(s)
	},
}
