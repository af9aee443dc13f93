package testbed

import (
	"maps"
	"regexp"
	"slices"
	"sync"
	"sync/atomic"

	"github.com/jackc/pgx/v5"

	"github.com/idemstorm/idemstorm/harness/store/notify"
)

// statements is what the texts show that the processes send to PostgreSQL.
type statements struct {
	notifies notify.Uses

	drops        atomic.Bool // a statement has dropped or emptied a table before the processes were ready
	dropsAtStart bool        // a server has sent such a statement

	mu        sync.Mutex
	databases map[string]bool // that got a statement since the processes are ready; nil before
}

var dropsTable = regexp.MustCompile(`(?i)(?:^|;)\s*(?:drop\s+(?:table|schema)|truncate)\s`)

// ReadSQL implements pgwire.TextReader.
func (s *statements) ReadSQL(database, sql string) {
	s.mu.Lock()
	if s.databases != nil {
		s.databases[database] = true
	} else if dropsTable.MatchString(sql) {
		s.drops.Store(true)
	}
	s.mu.Unlock()
	s.notifies.ReadSQL(sql)
}

// ready leaves out what came before: some frameworks ask the database postgres whether their own exists.
func (s *statements) ready() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.databases = map[string]bool{}
}

// leaveOut does the same for a later start, until its result is called.
func (s *statements) leaveOut() (end func()) {
	s.mu.Lock()
	defer s.mu.Unlock()
	used := s.databases
	s.databases = nil
	return func() {
		s.mu.Lock()
		defer s.mu.Unlock()
		s.databases = used
	}
}

// DropsAtStart reports whether the servers have dropped or emptied a table of PostgreSQL while they started.
func DropsAtStart(b *Testbed) bool { return b.statements.dropsAtStart }

// Notifies are the places where the statements of the processes send notifications.
func (b *Testbed) Notifies() *notify.Uses { return &b.statements.notifies }

// DatabasesOutside lists the PostgreSQL databases that the processes have used, and that are not among the Stores.
func (b *Testbed) DatabasesOutside() []string {
	b.statements.mu.Lock()
	names := slices.Sorted(maps.Keys(b.statements.databases))
	b.statements.mu.Unlock()
	own := b.database().Name
	if own == "" && len(names) > 0 {
		if config, err := pgx.ParseConfig(b.database().DSN); err == nil {
			own = config.Database
		}
	}
	if names = slices.DeleteFunc(names, func(name string) bool { return name == own }); len(names) > 0 && b.Stores().Server {
		return nil
	}
	return names
}
