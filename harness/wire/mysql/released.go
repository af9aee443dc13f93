// Package mysqlwire only forwards, to harness/internal/wire/mysql, where its code lives.
// It keeps the released names. For the fields and methods of its types, see
// [github.com/idemstorm/idemstorm/harness/internal/wire/mysql].
package mysqlwire

import internal "github.com/idemstorm/idemstorm/harness/internal/wire/mysql"

// Controller decides what happens to each step. Many connections call its methods at once, and each connection calls them in order: Decide, Ended, Decide, …
type Controller = internal.Controller

// Step is a command that runs SQL.
type Step = internal.Step

// Outcome is the result of a step.
type Outcome = internal.Outcome

// Injectable lists the codes that Fail can answer.
func Injectable() []string {
	return internal.Injectable()
}

// Options says where a proxy listens and which server it leads to.
type Options = internal.Options

// Proxy is the path of clients to a MySQL or MariaDB server.
type Proxy = internal.Proxy

// Listen starts a proxy. The caller must Close it.
func Listen(o Options) (*Proxy, error) {
	return internal.Listen(o)
}
