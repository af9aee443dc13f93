package preflight

import (
	"fmt"
	"net/url"
	"os"
	"strconv"

	"github.com/idemstorm/idemstorm/harness/facts/result"
	"github.com/idemstorm/idemstorm/harness/target"
	"github.com/idemstorm/idemstorm/harness/testbed"
	"github.com/idemstorm/idemstorm/harness/testbed/userdata"
)

// Lacks lists the repairs for what the service has shown since its target was read: a store, a provider, its own
// database or its way to send mail. They are no guesses, and need no proof. An error means that no line helps.
func Lacks(t target.Target) (repairs []Repair, _ error) {
	for _, found := range t.FoundStores() {
		repair := addLine(fmt.Sprintf("The service connects to %s at %s.", found.Title, found.Addr), "stores", found.Entry())
		repair.inPlace = found.Store.Database == ""
		repairs = append(repairs, repair)
	}
	own, err := userdata.LoginsOf(t).Instead()
	if err != nil {
		return nil, fmt.Errorf("%s: %w", t.File(), err)
	}
	if own.Addr != "" {
		repairs = append(repairs, copyDatabase(own.URL()))
	}
	if title, entry := t.FoundProvider(); title != "" {
		repairs = append(repairs, addLine("The service calls "+title+".", "calls", entry))
	}
	if testbed.NeedsMailWithoutLogin(t) {
		repairs = append(repairs, addLine("The service hangs up when the mail server offers a log-in.", "mail", "{login: false}"))
	}
	return repairs, nil
}

// copyDatabase is the repair for the database that data: dev has not found in the settings. The file gets no password,
// so that a later command can ask for it.
func copyDatabase(u url.URL) Repair {
	password, _ := u.User.Password()
	if password != "" {
		u.User = url.User(u.User.Username())
	}
	setPassword := func(_, text string) (string, bool) {
		if password == "" {
			return text, true
		}
		err := os.Setenv(userdata.PasswordVariable, password)
		return text, err == nil
	}
	fix := result.Fix{Field: "data", Value: strconv.Quote(u.String()), List: true}
	return Repair{Why: "The service logs in to a database that dev has not copied.", Line: fix.Line(), edit: inTurn(setPassword, adding(fix))}
}

// addLacks takes these repairs after a recording. A check leaves them to its test, which may keep the testbed.
func (s *Setup) addLacks() {
	if s.check != nil {
		return
	}
	lacks, err := Lacks(s.Best.Target)
	if len(lacks) == 0 {
		s.err = err
		return
	}
	completed, done := s.Best.with(lacks...)
	if !done {
		s.err = cannotEdit(s.Best.Target.File(), lacks[0].Line)
		return
	}
	s.Best = completed
	if !s.Reached.Usable {
		s.Reached = s.Try(completed)
	}
}
