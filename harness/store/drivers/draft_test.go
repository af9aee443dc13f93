//go:build live

package drivers

import (
	"context"
	"database/sql"
	"net/url"
	"strings"
	"sync"
	"testing"

	"github.com/idemstorm/idemstorm/harness/store"
	mysqlstore "github.com/idemstorm/idemstorm/harness/store/mysql"
	"github.com/idemstorm/idemstorm/harness/store/step"
	"github.com/idemstorm/idemstorm/harness/wire"
)

type stepLog struct {
	sync.Mutex
	steps []store.EndedStep
}

func (*stepLog) Decide(context.Context, *step.Step) wire.Action { return wire.Action{} }

func (l *stepLog) Ended(s *step.Step, o step.Outcome) {
	l.Lock()
	defer l.Unlock()
	l.steps = append(l.steps, store.EndedStep{Step: s, Outcome: o})
}

func TestAStatementInMySQLWorksWithTheRowsDraftedForIt(t *testing.T) {
	ctx := t.Context()
	s, err := mysqlstore.Driver.Start(ctx, store.Spec{Name: "mysql", Dir: t.TempDir()})
	check(t, err)
	defer s.Close(ctx)
	check(t, s.(store.Executor).Execute(ctx, `CREATE TABLE users (id char(36) PRIMARY KEY, email varchar(50) NOT NULL UNIQUE, until datetime NOT NULL);
		CREATE TABLE wallets (id int AUTO_INCREMENT PRIMARY KEY, userId char(36) NOT NULL, state enum('frozen', 'active') NOT NULL,
			bank json NOT NULL, plan varchar(9) NOT NULL CHECK (plan IN ('free', 'paid')),
			open boolean NOT NULL, balance decimal(10, 2) DEFAULT 0, FOREIGN KEY (userId) REFERENCES users (id));
		CREATE TABLE notes (wallet int, FOREIGN KEY (wallet) REFERENCES wallets (id));
		CREATE TABLE items (name varchar(9), stock smallint); INSERT INTO items VALUES ('book', 0)`))
	path, err := s.Connect(ctx, 1)
	check(t, err)
	address, err := url.Parse(path.URL())
	check(t, err)
	db, err := sql.Open("mysql", address.User.String()+"@tcp("+address.Host+")"+address.Path)
	check(t, err)
	defer db.Close()
	for query, params := range map[string][]any{
		"SELECT 1 FROM `wallets` WHERE `wallets`.`id` = ? AND userId = ? AND state = 'active' AND balance > 9": {4.0, "it's"},
		`SELECT 1 FROM wallets WHERE id = 5 AND userId = "ann" AND open = true -- why?`:                        nil,
		"INSERT INTO notes (wallet) VALUES (?)":                                                                {7},
		"SELECT 1 FROM items WHERE name = ? AND stock > 0":                                                     {"book"},
	} {
		works := func() error {
			if strings.HasPrefix(query, "INSERT") {
				_, err := db.ExecContext(ctx, query, params...)
				return err
			}
			return db.QueryRowContext(ctx, query, params...).Scan(new(int))
		}
		var log stepLog
		check(t, path.SetController(&log))
		if works() == nil {
			t.Fatalf("%s needs no row", query)
		}
		check(t, path.SetController(nil))
		d := s.(store.Drafter).MissingRow(ctx, store.Refused{Steps: log.steps, NamesKey: func(string) bool { return false }})
		if err := s.(store.Executor).Execute(ctx, strings.Join(d.Statements, "\n")); err != nil {
			t.Errorf("%s: %v: %q", query, err, d.Statements)
		} else if err := works(); err != nil {
			t.Errorf("%s: %v after %q", query, err, d.Statements)
		}
	}
}
