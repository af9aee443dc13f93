// Package drivers lists the kinds of stores.
package drivers

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/idemstorm/idemstorm/harness/facts/schedule"
	"github.com/idemstorm/idemstorm/harness/judge/duty"
	"github.com/idemstorm/idemstorm/harness/judge/effect"
	"github.com/idemstorm/idemstorm/harness/provider/mailbox"
	"github.com/idemstorm/idemstorm/harness/store"
	callstore "github.com/idemstorm/idemstorm/harness/store/calls"
	"github.com/idemstorm/idemstorm/harness/store/kafka"
	mailstore "github.com/idemstorm/idemstorm/harness/store/mail"
	mongostore "github.com/idemstorm/idemstorm/harness/store/mongo"
	mysqlstore "github.com/idemstorm/idemstorm/harness/store/mysql"
	"github.com/idemstorm/idemstorm/harness/store/nats"
	otherstore "github.com/idemstorm/idemstorm/harness/store/other"
	pgstore "github.com/idemstorm/idemstorm/harness/store/postgres"
	"github.com/idemstorm/idemstorm/harness/store/rabbitmq"
	redisstore "github.com/idemstorm/idemstorm/harness/store/redis"
	"github.com/idemstorm/idemstorm/harness/store/sqlite"
	"github.com/idemstorm/idemstorm/harness/store/sqs"
	"github.com/idemstorm/idemstorm/harness/target"
	"github.com/idemstorm/idemstorm/harness/target/habit"
)

// All has one line for each folder beside this one.
var All = []store.Driver{
	pgstore.Driver,
	redisstore.Driver,
	mysqlstore.Driver,
	mongostore.Driver,
	sqlite.Driver,
	// Brokers.
	rabbitmq.Driver,
	kafka.Driver,
	nats.Driver,
	sqs.Driver,
	// Other services.
	callstore.Driver,
	mailstore.Driver,
}

// Find returns the driver that a target file names under stores.
func Find(name string) (store.Driver, error) {
	var names []string
	for _, d := range All {
		switch {
		case d.Name == name && d.Field != "":
			return store.Driver{}, fmt.Errorf("%s has a field of its own; write %s", d.Title, d.Field)
		case d.Name == name:
			return d, nil
		case d.Field == "":
			names = append(names, d.Name)
		}
	}
	return store.Driver{}, fmt.Errorf("%q is no kind of store; write one of %s, or {command: […]} for any other",
		name, strings.Join(names, ", "))
}

// Joining returns a driver whose Start joins the store at a URL. If no driver knows the scheme, it is the
// one for any other store.
func Joining(url string) store.Driver {
	scheme, _, _ := strings.Cut(url, "://")
	d := otherstore.Driver
	if i := slices.IndexFunc(All, func(d store.Driver) bool { return d.Join != nil && slices.Contains(d.Schemes, scheme) }); i >= 0 {
		d = All[i]
	}
	d.Start = func(ctx context.Context, s store.Spec) (store.Store, error) { return d.Join(ctx, s, url) }
	return d
}

// Calling returns the driver of a service that is called, and what the target file says about it.
func Calling(t target.Target, name string) (store.Driver, store.Service) {
	service := store.Service{Call: t.Calls[name], Places: slices.Concat(t.Once, t.NotCompared)}
	if name != t.Mail.Service() {
		return callstore.Driver, service
	}
	service.Mail, service.MailClients = t.Mail, habit.Own[mailbox.Clients](t)
	return mailstore.Driver, service
}

// Of returns the drivers of the stores that each testbed of a target starts.
func Of(t target.Target) []store.Driver {
	return slices.DeleteFunc(slices.Clone(All), func(d store.Driver) bool { return !t.Starts(d.Name) })
}

// ShareConnection reports whether the requests of a process may have one connection to a store of the target.
func ShareConnection(t target.Target) bool {
	return slices.ContainsFunc(Of(t), func(d store.Driver) bool { return d.OneConnection })
}

// CanRaise reports whether the store of a step can end it with an error.
func CanRaise(code string, at schedule.Step) bool {
	return !slices.ContainsFunc(All, func(d store.Driver) bool {
		return d.CanRaise != nil && d.Steps == at.Store && !d.CanRaise(code, at)
	})
}

// Warm returns a step in the form that it has once its client has sent it before.
func Warm(s schedule.Step) schedule.Step {
	for _, d := range All {
		if d.WarmForm != nil && d.Steps == s.Store {
			s.Form = d.WarmForm(s.Form)
		}
	}
	return s
}

// Sources says which steps make the changes of each store.
func Sources() duty.Sources {
	sources := duty.Sources{}
	for _, d := range All {
		if d.Changes != "" {
			sources[d.Changes] = duty.Source{Steps: d.Steps, NamesTables: d.NamesTables}
		}
	}
	return sources
}

// KeyStatements matches the SQL that uses a key store; "" if no SQL server has that.
func KeyStatements(ks effect.KeyStore) string {
	if !slices.ContainsFunc(All, func(d store.Driver) bool { return d.SQL && d.Changes != "" && d.Changes == ks.Store }) {
		return ""
	}
	return ks.Statements()
}
