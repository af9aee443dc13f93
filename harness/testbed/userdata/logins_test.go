package userdata

import (
	"fmt"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/idemstorm/idemstorm/harness/store"
)

func TestTheLoginOfTheServiceComesBeforeAGuess(t *testing.T) {
	const parts, whole = "DB_HOST=127.0.0.1\nDB_PORT=5432\nDB_USER=ann\nDB_NAME=shop", "DATABASE_URL=postgres://ann:a@localhost/shop"
	for name, c := range map[string]struct {
		dotenv, local string
		copying       error
		logins, want  string
	}{
		"the guess is right":         {dotenv: parts, logins: "bob/shop", want: "/"},
		"a further database first":   {dotenv: parts, logins: "ann/reports ann/shop", want: "/"},
		"only the server's database": {dotenv: parts, logins: "ann/postgres", want: "/"},
		"another database":           {dotenv: parts, logins: "ann/postgres ann/own", want: "ann/own"},
		"another user":               {dotenv: parts, copying: store.ErrLogin, logins: "bob/postgres bob/shop", want: "bob/shop"},
		"the refused log-in again":   {dotenv: parts, copying: store.ErrLogin, logins: "ann/shop", want: "fails later"},
		"no log-in at all":           {dotenv: parts, copying: store.ErrLogin, want: "fails later"},
		"a whole URL is refused":     {dotenv: whole, copying: store.ErrLogin, want: "fails"},
		"the server is down":         {dotenv: parts, copying: errNoAnswer, want: "fails"},
		"a file that is not loaded":  {dotenv: whole, local: whole + "_old", copying: errNoAnswer, logins: "ann/shop", want: "ann/shop"},
	} {
		sources, _, err := NewCopies().Sources(t.Context(), targetIn(t, fstest.MapFS{
			".env": {Data: []byte(c.dotenv)}, ".env.local": {Data: []byte(c.local)},
			"idemstorm.yaml": {Data: []byte("version: 6\nstart: {command: [server]}\nrequest: {path: /}\ndata: dev")},
		}))
		check(t, err)
		if got := outcomeOf(sources[0], c.copying, c.logins); got != c.want {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}

func outcomeOf(guess Source, copying error, logins string) string {
	var l Logins
	l.Follow()
	l.Begin(guess, true)
	if copying != nil && !l.Excuses(guess, copying) {
		return "fails"
	}
	for login := range strings.FieldsSeq(logins) {
		user, database, _ := strings.Cut(login, "/")
		l.Note(Login{Kind: "postgres", Addr: "localhost:5432", User: user, Database: database})
	}
	l.Settle()
	instead, err := l.Instead()
	if err != nil {
		return "fails later"
	}
	return fmt.Sprint(instead.User, "/", instead.Database)
}

func TestALoginAtASocketIsFoundAgainInItsSource(t *testing.T) {
	for want, seen := range map[string]Login{
		"postgres://ann@/shop?host=/run/postgresql&port=5433": {Kind: "postgres", Addr: "/run/postgresql/.s.PGSQL.5433", User: "ann", Database: "shop"},
		"mysql://ann@/shop?host=/run/mysqld/mysqld.sock":      {Kind: "mysql", Addr: "/run/mysqld/mysqld.sock", User: "ann", Database: "shop"},
	} {
		entry := seen.URL()
		file := fmt.Sprintf("version: 6\nstart: {command: [server]}\nrequest: {path: /}\ndata: [dev, %q]", &entry)
		sources, _, err := NewCopies().Sources(t.Context(), targetIn(t, fstest.MapFS{"idemstorm.yaml": {Data: []byte(file)}}))
		check(t, err)
		if l := (&Logins{source: sources[0]}); entry.String() != want || !l.isGuess(seen) {
			t.Errorf("%s is read as %+v, want %s", &entry, sources[0].Login(), want)
		}
	}
}
