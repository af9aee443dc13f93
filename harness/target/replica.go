package target

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"net/url"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"

	"golang.org/x/sys/unix"

	"github.com/idemstorm/idemstorm/harness/base/process"
	"github.com/idemstorm/idemstorm/harness/sandbox/compiled"
	"github.com/idemstorm/idemstorm/harness/sandbox/launch"
	"github.com/idemstorm/idemstorm/harness/sandbox/netwatch"
	"github.com/idemstorm/idemstorm/harness/sandbox/seal"
	"github.com/idemstorm/idemstorm/harness/sandbox/sleeps"
	"github.com/idemstorm/idemstorm/harness/sandbox/stacks"
	"github.com/idemstorm/idemstorm/harness/target/habit"
)

// Addresses are passed to the processes of the target.
type Addresses struct {
	Program  string            // path of idemstorm itself
	Database string            // URL
	Store    string            // URL of the database that stores the keys
	Redis    string            // host:port; "" for none
	MySQL    string            // URL; "" for none
	Provider string            // base URL of the payment provider; "" for none
	Calls    map[string]string // base URLs of other services, by variable
	Stores   map[string]string // what the variables of Target.Stores hold
	DataDir  string            // a directory for the files of one run; "" for none
	FilesDir string            // takes a folder for each process, with Start.Files; "" for none
	Secret   string            // random text, for credentials of the harness

	Watch    *netwatch.Watch // for the harness itself: sees the connections of the processes; may be nil
	Launcher launch.Launcher // for the harness itself; nil starts commands on the network of this machine

	preloads *sleeps.Preloads // may be nil
	stacks   *stacks.Preloads // may be nil
	compiled *compiled.Cache  // may be nil
}

// addressFields are the placeholders of commands and environment variables.
var addressFields = []string{
	"port", "replica", "database_url", "jdbc_url", "database_host", "database_port", "database_name", "database_user", "database_password", "redis_addr", "redis_host", "redis_port", "redis_url", "mysql_url", "mysql_host", "mysql_port", "mysql_name", "mysql_user", "mysql_password", "data_dir", "files", "provider_url", "secret", "idemstorm",
}

// fields are the values of addressFields for a process that may listen on port. replica is the number of the server process, from 1; 0 for other commands.
func (a Addresses) fields(port string, replica int) (map[string]string, error) {
	u, err := url.Parse(a.Database)
	if err != nil {
		return nil, errors.New("the database's address is no URL")
	}
	password, _ := u.User.Password()
	redisHost, redisPort, _ := strings.Cut(a.Redis, ":")
	inMySQL, err := url.Parse(a.MySQL)
	if err != nil {
		return nil, errors.New("the address of MySQL is no URL")
	}
	mysqlPassword, _ := inMySQL.User.Password()
	jdbc := url.URL{Scheme: "postgresql", Host: u.Host, Path: u.Path, RawQuery: url.Values{"user": {u.User.Username()}, "password": {password}, "sslmode": {"disable"}}.Encode()}
	return map[string]string{
		"jdbc_url": "jdbc:" + jdbc.String(),
		"port":     port, "replica": strconv.Itoa(replica), "database_url": a.Database, "database_host": u.Hostname(), "database_port": u.Port(),
		"database_name": strings.TrimPrefix(u.Path, "/"), "database_user": u.User.Username(), "database_password": password,
		"redis_addr": a.Redis, "redis_host": redisHost, "redis_port": redisPort, "redis_url": a.redisURL(),
		"mysql_url": a.MySQL, "mysql_host": inMySQL.Hostname(), "mysql_port": inMySQL.Port(), "mysql_name": strings.TrimPrefix(inMySQL.Path, "/"),
		"mysql_user": inMySQL.User.Username(), "mysql_password": mysqlPassword,
		"data_dir": a.DataDir, "provider_url": a.Provider, "secret": a.Secret, "idemstorm": a.Program,
	}, nil
}

// redisURL is "" if there is no Redis.
func (a Addresses) redisURL() string {
	if a.Redis == "" {
		return ""
	}
	return "redis://" + a.Redis + "/0"
}

// UsesRedis says whether the service needs a Redis server in every run, and not only where a scenario wants one.
func (t Target) UsesRedis() bool {
	return t.Redis != (Redis{}) || t.dials(kindRedis) || t.usesPlaceholder("{{redis_")
}

// UsesSQL says whether the service may keep data in a SQL database: it does unless it has Redis, another store or files of its own, and the target file names no table.
// A consumer also does once it was seen to connect to one.
func (t Target) UsesSQL() bool {
	hasStore := len(t.Stores) > 0 || t.usesSQLite
	hasSchema := t.Schema.File+t.Schema.SQL+t.Schema.Compose != "" || len(t.Schema.Command) > 0 && !hasStore
	namesServer := t.UsesMySQL() || t.dials(kindPostgres) || t.usesPlaceholder("{{database_")
	hasQueries := t.Evidence.Executions+t.Evidence.Accounts+t.Evidence.Positions != "" || len(t.AlwaysQueries()) > 0
	seen := habit.Of(t).UsesSQL.Load() // by the gateway of a consumer
	return seen || hasSchema || namesServer || hasQueries || !hasStore && !t.UsesRedis() && !t.UsesDataDir()
}

// UsesMySQL says whether the service keeps data in MySQL.
func (t Target) UsesMySQL() bool {
	return t.MySQL != (MySQL{}) || t.dials(kindMySQL) || t.usesPlaceholder("{{mysql_")
}

// WorkDir is the working directory of the processes.
func (t Target) WorkDir() string { return t.path(t.Start.Dir) }

// UsesDataDir says whether the service, or a store of its own, needs Addresses.DataDir.
func (t Target) UsesDataDir() bool { return t.usesPlaceholder("{{data_dir}}") }

// usesPlaceholder says whether a command, a variable or a file has a placeholder that begins so.
func (t Target) usesPlaceholder(placeholder string) bool {
	words := slices.Concat(t.Start.Command, slices.Collect(maps.Values(t.Start.Env)), t.Schema.Command, t.Reset.Command, t.Evidence.Command)
	words = slices.AppendSeq(words, maps.Values(t.Start.Files))
	for _, s := range t.Stores {
		words = append(words, s.Command...)
	}
	for _, c := range t.Companions {
		words = slices.Concat(words, c.Command, slices.Collect(maps.Values(c.Env)))
	}
	return slices.ContainsFunc(words, func(word string) bool { return strings.Contains(word, placeholder) })
}

// processEnv returns the variables that a process gets in addition to those of the harness.
func (t Target) processEnv(who seal.Process, a Addresses, fields map[string]string) ([]string, error) {
	// Clients of PostgreSQL that get no URL read the variables of libpq.
	env := []string{
		"PGHOST=" + fields["database_host"], "PGPORT=" + fields["database_port"], "PGDATABASE=" + fields["database_name"],
		"PGUSER=" + fields["database_user"], "PGPASSWORD=" + fields["database_password"],
		"PGSSLMODE=disable", // the proxies can do TLS, but it would only take time
	}
	for name, value := range map[string]string{
		t.Start.DatabaseEnv: a.Database,
		t.Start.StoreEnv:    cmp.Or(a.Store, a.Database), t.Start.RedisEnv: a.Redis, t.Redis.AddressEnv: a.Redis, t.MySQL.Env: a.MySQL, t.Redis.Env: a.redisURL(),
		t.Start.PortEnv: fields["port"], t.Evidence.Provider.Env: a.Provider,
	} {
		if name != "" && name != NoVariable && value != "" {
			env = append(env, name+"="+value)
		}
	}
	for _, variables := range []map[string]string{a.Calls, a.Stores} {
		for name, value := range variables {
			if !IsStoreAddress(name) {
				env = append(env, name+"="+value)
			}
		}
	}
	redirected, err := t.redirectedVariables(who, a, fields, env)
	if err != nil {
		return nil, err
	}
	env = t.leaveToLoader(who, a, append(env, t.dialledVariables(a)...))
	for _, name := range slices.Sorted(maps.Keys(t.Start.Env)) {
		env = append(env, name+"="+fillAddresses(t.Start.Env[name], fields))
	}
	env = slices.Concat(t.composeVariables(), t.envFileVariables(), env, redirected) // the last value of a name counts
	return append(env, t.queueVariables(a, env)...), nil
}

// Replica is one server process with a fixed port. It may be killed and started again.
type Replica struct {
	Number    int              // from 1
	Readiness launch.Readiness // for the harness itself: takes the place of start.ready; may be nil

	target    Target
	addresses Addresses
	log       string
	field     string // that describes the process

	launched launch.Process
	child    *launch.Child // the same; nil if the launcher cannot end it
	down     atomic.Bool   // see KeepDown
}

// Replica makes the n-th server process, from 1. dir takes its log.
func (t Target) Replica(n int, a Addresses, dir string) *Replica {
	return t.newReplica(seal.Process{Role: seal.Server, Number: n}, "start", a, LogPath(dir, n))
}

func (t Target) newReplica(who seal.Process, field string, a Addresses, log string) *Replica {
	r := &Replica{Number: who.Number, target: t, addresses: a, log: log, field: field}
	spec := launch.Spec{
		Process: who, Label: r.Name(), Field: field, PortEnv: t.Start.PortEnv, Kind: t.kindOf(who),
		Command: func(port int) (process.Spec, error) { return r.processSpec(who, strconv.Itoa(port)) },
		Port:    t.Start.Port, Ready: t.Start.Ready, Stop: unix.SignalNum(t.Start.Stop), Database: a.Database,
		Readiness: func() launch.Readiness { return r.Readiness },
	}
	if t.learned != nil && who.Role == seal.Server {
		spec.Found, spec.SidePorts, spec.NamedPort = &habit.Of(t).Port, &habit.Of(t).SidePorts, t.namedPort()
	}
	r.launched = a.launcher().Prepare(spec)
	r.child, _ = r.launched.(*launch.Child)
	return r
}

// LogPath is the file in dir that takes the log of the n-th server process.
func LogPath(dir string, n int) string { return filepath.Join(dir, fmt.Sprintf("server-%d.log", n)) }

// Name names the process in reports.
func (r *Replica) Name() string { return fmt.Sprintf("%s %d", KindOf(r), r.Number) }

// KindOf is the name of a process without its number: "server", or the name of a companion.
func KindOf(r *Replica) string {
	if _, name, is := strings.Cut(r.field, "."); is {
		return name
	}
	return "server"
}

// Log is the file that takes the output of the process.
func (r *Replica) Log() string { return r.log }

// processSpec returns the command that starts the process on a port.
func (r *Replica) processSpec(who seal.Process, port string) (process.Spec, error) {
	fields, err := r.addresses.fields(port, r.Number)
	if err == nil {
		err = r.target.writeFiles(r.addresses, fields)
	}
	if err != nil {
		return process.Spec{}, err
	}
	var words []string
	for _, word := range slices.Concat(r.target.Start.Command, r.target.settingArgs()) {
		words = append(words, fillAddresses(word, fields))
	}
	log, err := filepath.Abs(r.log)
	if err != nil {
		return process.Spec{}, fmt.Errorf("find the directory of the server's log: %w", err)
	}
	env, err := r.target.processEnv(who, r.addresses, fields)
	if err != nil {
		return process.Spec{}, err
	}
	env = append(r.target.serverActionsKey(), env...)
	// Rails, Puma and others read PIDFILE. A second process would refuse to start beside the file of the first.
	env = append([]string{"PIDFILE=" + strings.TrimSuffix(log, ".log") + ".pid"}, env...)
	spec := process.Spec{Path: words[0], Args: words[1:], Dir: r.target.WorkDir(), Log: r.log, Env: env}
	if who.Role != seal.Store {
		spec.Env = append(spec.Env, r.addresses.compiled.Variables(spec)...)
		spec.Env = append(spec.Env, r.addresses.stacks.Variables(spec)...)
		spec.Env = append(spec.Env, r.addresses.preloads.Variables(spec)...)
	}
	return spec, nil
}

// Start launches the process and waits until it is ready. A restart keeps the port.
func (r *Replica) Start(ctx context.Context) error { return r.launched.Start(ctx) }

// URL is the base URL of the server process.
func (r *Replica) URL() string { return r.launched.URL() }

// IsChild is for the harness itself. It says whether Idemstorm starts the process. The methods below need that.
func (r *Replica) IsChild() bool { return r.child != nil }

// KeepDown sets whether nobody but the caller may start the process again if it ends.
func (r *Replica) KeepDown(keep bool) { r.down.Store(keep) }

// HeldDown says whether somebody keeps the process down.
func (r *Replica) HeldDown() bool { return r.down.Load() }

// Process is the running process; nil before the first start.
func (r *Replica) Process() *process.Process { return r.child.Current() }

// Kill ends the process at once, and waits for that. It does nothing if the process does not run.
func (r *Replica) Kill() error { return r.child.Kill() }

// Pause suspends the process, and returns when it stands still.
func (r *Replica) Pause() error { return r.child.Pause() }

// Resume continues a paused process.
func (r *Replica) Resume() error { return r.child.Resume() }

// Exited is closed when the process of the last start has ended. Each start has another channel.
func (r *Replica) Exited() <-chan struct{} { return r.child.Current().Exited() }

// ExitStatus says how the process of the last start ended; ended is false while it runs.
func (r *Replica) ExitStatus() (_ process.ExitStatus, ended bool) {
	return r.child.Current().ExitStatus()
}

// Restarted says whether the process was started more than once, so that the counters of the first one are lost.
func (r *Replica) Restarted() bool { return r.child.Restarted() }

// Stop ends the process by the target's signal. It does nothing if the process was never started or has ended.
func (r *Replica) Stop(ctx context.Context) error { return r.child.Stop(ctx) }

// Running says whether the process was started and has not ended.
func (r *Replica) Running() bool { return r.child.Running() }
