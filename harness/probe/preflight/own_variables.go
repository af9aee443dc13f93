package preflight

import (
	"regexp"
	"slices"

	"github.com/idemstorm/idemstorm/harness/target"
	"github.com/idemstorm/idemstorm/harness/target/project"
	"github.com/idemstorm/idemstorm/harness/testbed"
	"github.com/idemstorm/idemstorm/harness/testbed/userdata"
)

// Each service gets the URL of a throwaway database, and many rely on that. But the variable may also lead a service
// away from the database that the user runs it with. This file takes it back then.

// mayTakeBackVariable reports whether nothing that the user has written asks for the variable.
func mayTakeBackVariable(c Candidate) bool {
	t, name := c.Target, c.Target.Start.DatabaseEnv
	hasServer := slices.ContainsFunc(t.Project().Addresses(), func(a project.Address) bool { return a.Name == name && !a.Other })
	hasSQL := t.Schema.File+t.Schema.SQL+t.Schema.Compose+t.Evidence.Executions != "" || len(t.AlwaysQueries()) > 0
	isStated := regexp.MustCompile(`(?m)^[^#\n]*\b(database_env|` + regexp.QuoteMeta(name) + `)\b`).MatchString(c.text)
	return !hasServer && !hasSQL && !isStated && !isRecordedRoute(t) && mayRunFound(t)
}

// isRecordedRoute is true for a target whose stores and tables are those of its recording.
func isRecordedRoute(t target.Target) bool { return t.Record != "" && !t.Records() }

// mayPreferFile reports whether the project has a database file, which the service may use without the variable.
func mayPreferFile(c Candidate) bool {
	return !c.Target.HasSchema() && mayTakeBackVariable(c) && testbed.HasDatabaseFile(c.Target)
}

func (c Candidate) withoutVariable() (_ Candidate, done bool) {
	why := "The service uses its own database only if the test leaves " + c.Target.Start.DatabaseEnv + " unset."
	return c.with(addLine(why, "start", "{database_env: "+target.NoVariable+"}"))
}

// findOwnLogin takes the variable back if it hides a default in the code, which names the database that dev must copy.
// A test suite logs in to a database of its own.
func (s *Setup) findOwnLogin() {
	t := s.Best.Target
	logins := userdata.LoginsOf(t)
	usesOurs := !s.Reached.UsesFile && (s.Reached.UsesServer || s.Reached.Progress == LacksTables)
	if !logins.Awaited() || !usesOurs || t.Records() && !t.Listen || !mayTakeBackVariable(s.Best) {
		return
	}
	without, done := s.Best.withoutVariable()
	if !done {
		return
	}
	reached := s.tryOnce(without)
	own, _ := userdata.LoginsOf(without.Target).Instead() // without a source, no copy has failed
	if own.Addr == "" {
		return
	}
	logins.Note(own)
	s.Best, s.Reached = without, reached
}

// keepTables takes the variable back if it makes the service drop its tables at each start. A service may take the
// variable as the sign of a fresh deployment. Without it, the service must still use a server, and get as far.
func (s *Setup) keepTables() {
	if !s.Reached.Wipes || !mayTakeBackVariable(s.Best) {
		return
	}
	why := "The service drops its tables at its start only if the test sets " + s.Best.Target.Start.DatabaseEnv + "."
	without, done := s.Best.with(addLine(why, "start", "{database_env: "+target.NoVariable+"}"))
	if !done {
		return
	}
	without, reached := s.prove(without)
	if reached.UsesServer && !reached.Wipes && !s.Reached.beats(reached) {
		s.Best, s.Reached = without, reached
	}
}

// preferFile tries a database file of the project before any migration.
func (s *Setup) preferFile() {
	if s.mayLackTables() && mayPreferFile(s.Best) {
		s.takeBackVariable()
	}
}

// takeBackVariable does so if the service is better off without the variable. One that can use our server leaves it
// only for a database file: its other fallback may be a stand-in in memory.
func (s *Setup) takeBackVariable() {
	before := s.Reached
	hasFailed := before.Progress < Refused || before.Progress == Refused && !before.UsesServer && !before.UsesFile && before.Routes == 0
	isSuspect := hasFailed && mayTakeBackVariable(s.Best) || before.UsesServer && mayPreferFile(s.Best)
	if !isSuspect {
		return
	}
	without, done := s.Best.withoutVariable()
	if !done {
		return
	}
	own := Setup{Try: s.Try, Migrate: s.Migrate, Best: without, Reached: s.tryOnce(without), tried: s.tried}
	canUseServer := before.UsesServer || before.Progress == LacksTables
	if own.Reached.Progress == LacksTables && (own.Reached.UsesFile || !canUseServer) {
		own.findMigration()
	}
	helps := false
	switch after := own.Reached; {
	case after.Progress < Refused:
	case canUseServer:
		helps = after.UsesFile && !after.UsesServer && !before.beats(after) && !before.UsesFile
	case before.Progress == NotStarted:
		helps = true
	default: // the first request may have failed by chance
		helps = after.beats(before) && after.beats(s.Try(s.Best))
	}
	if helps {
		s.Best, s.Reached = own.Best, own.Reached
	}
}
