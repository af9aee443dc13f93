package fault

import (
	"context"
	"fmt"
	"slices"

	"github.com/idemstorm/idemstorm/harness/store/server/postgres"
)

// postgresDiskFull fills the disk that holds the run's tables. It is not a total outage: a row that fits into an existing page is still
// stored. So some requests succeed, others fail half-way, and marking them failed may fail too.
var postgresDiskFull = Kind{
	Name:  "postgres-disk-full",
	Story: "the disk of the tables is full: a statement that needs a new page fails (SQLSTATE 53100) until the fault ends",
	Sees:  "503, or success if the row still fits",
	Holds: "an order is complete or absent; there is no order without its key",
	On:    onlyPostgres,
	Check: checkDatabaseFault,
	Injector: func(s Spec, w System) (Injector, error) {
		if w.Postgres != nil && !w.Postgres.HasSmallDisk() {
			return nil, fmt.Errorf("%s: %w", s.Kind, postgres.ErrNoSmallDisk)
		}
		return onRunningPostgres("53100",
			func(_ context.Context, s *runningPostgres) error { return s.cluster.FillDisk() },
			func(ctx context.Context, s *runningPostgres) error {
				if err := s.cluster.FreeDisk(); err != nil {
					return err
				}
				return s.reconnect(ctx)
			},
		)(s, w)
	},
}

// NeedsSmallDisk says whether a fault fills the disk, so that the run's tables must be on a small one.
func NeedsSmallDisk(specs []Spec) bool {
	return slices.ContainsFunc(specs, func(s Spec) bool { return s.Kind == postgresDiskFull.Name })
}
