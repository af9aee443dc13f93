package measure

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/idemstorm/idemstorm/harness/base/redact"
	"github.com/idemstorm/idemstorm/harness/base/tempdir"
	"github.com/idemstorm/idemstorm/harness/bench"
	"github.com/idemstorm/idemstorm/harness/bench/internal/trace"
	"github.com/idemstorm/idemstorm/harness/engine/loadgen"
	"github.com/idemstorm/idemstorm/harness/engine/observe"
	"github.com/idemstorm/idemstorm/harness/engine/operation"
	"github.com/idemstorm/idemstorm/harness/engine/service"
	"github.com/idemstorm/idemstorm/harness/facts/contract"
	"github.com/idemstorm/idemstorm/harness/target"
	"github.com/idemstorm/idemstorm/harness/testbed"
	"github.com/idemstorm/idemstorm/harness/testbed/unnamed"
	"github.com/idemstorm/idemstorm/harness/testbed/userdata"
)

// instance is the service of a target file in one testbed.
type instance struct {
	name     string // of its folder
	proxied  bool
	dir      string
	target   target.Target
	state    *userdata.State // may be nil
	bed      *testbed.Testbed
	client   *service.Client
	ops      operation.Runner
	observer *observe.Observer
	recorder *trace.Recorder // nil without proxies
	limits   loadgen.Limits
	keyless  bool // it executes requests without a key

	latency  time.Duration // median of first requests, one at a time
	replay   time.Duration // the same of replays; 0 before any was traced
	capacity float64       // first requests a second in a closed loop; 0 if it was not measured

	setup     time.Duration // of the setup requests for one key
	setupKeys int           // in the batch that this was measured with
	users     []int64       // that have had their setup requests

	seed    uint64
	lastOp  int64
	sending sync.Mutex // guards tally while batches are sent
	tally   tally
}

// withServices starts all services, calls measure, and stops them. They log into a private folder, because a secret may become known after the
// line that holds it.
func (b *benchmark) withServices(ctx context.Context, measure func(context.Context) error) error {
	private, err := tempdir.New("idemstorm-bench-")
	if err != nil {
		return err
	}
	b.noteLoad()
	result, err := b.addSubjects(private.Path)
	if err == nil {
		b.Progress("start")
		err = each(b.instances(), func(in *instance) error { return in.start(ctx, b.Options) })
	}
	if err == nil {
		err = b.readEnvironment(ctx)
	}
	if err == nil {
		for i, t := range b.Targets {
			if line := unnamed.Network(t).String(); line != "" {
				result.Targets[i].Notes = append(result.Targets[i].Notes, line)
			}
		}
		b.result.Service = result
		err = measure(ctx)
	}
	for _, in := range b.instances() {
		err = service.WithLastWords(ctx, in.bed, err)
	}
	err = errors.Join(err, each(b.instances(), func(in *instance) error { return in.close(ctx, b.Dir) }), private.Remove())
	return redact.Reword(err, strings.NewReplacer(private.Path, b.Dir).Replace)
}

// addSubjects names the instances, and returns the result that their stages fill in.
func (b *benchmark) addSubjects(dir string) (*bench.Service, error) {
	result := &bench.Service{Targets: make([]bench.Measured, len(b.Targets))}
	if len(b.Targets) > 1 {
		result.MaxRegression = b.MaxRegression
	}
	for i, file := range b.Targets {
		t, err := file.With(target.Settings{}, "")
		if err != nil {
			return nil, fmt.Errorf("%w: %w", service.ErrTargetFile, err)
		}
		add := func(suffix string) *instance {
			name := []string{"target", "baseline"}[i] + suffix
			in := &instance{name: name, dir: filepath.Join(dir, name), target: t, seed: b.random.Uint64()}
			if i < len(b.States) {
				in.state = b.States[i]
			}
			if len(t.LoadHosts()) > 0 {
				in.limits = b.Limits
			}
			return in
		}
		main, _ := t.Endpoint(contract.ServiceRoute)
		result.Targets[i] = bench.Measured{Name: t.Name, Route: target.NameOfRoute(t, main), File: t.File(), Digest: t.Digest()}
		s := &subject{Measured: &result.Targets[i], direct: add("")}
		switch {
		case t.Running() && t.Database.Listen != "":
			s.traced, s.direct.proxied = s.direct, true
			s.note("The service reaches its database through database.listen, so all figures include the recording proxy")
		case !b.wants(stageStatements):
		case t.Running():
			s.note("No statements were recorded: the service runs already, and the target file lacks database.listen")
		default:
			s.traced = add("-proxied")
			s.traced.proxied = true
		}
		b.subjects = append(b.subjects, s)
	}
	return result, nil
}

func (s *subject) instances() []*instance {
	if s.traced == nil || s.traced == s.direct {
		return []*instance{s.direct}
	}
	return []*instance{s.direct, s.traced}
}

func (b *benchmark) instances() (all []*instance) {
	for _, s := range b.subjects {
		all = append(all, s.instances()...)
	}
	return all
}

// each calls do for all items at once, and returns the error of the first that has one.
func each[T any](items []T, do func(T) error) error {
	errs := make([]error, len(items))
	var wg sync.WaitGroup
	for i, item := range items {
		wg.Go(func() { errs[i] = do(item) })
	}
	wg.Wait()
	if i := slices.IndexFunc(errs, func(err error) bool { return err != nil }); i >= 0 {
		return errs[i]
	}
	return nil
}

// start starts the service, checks the target file, and learns what one execution changes.
func (in *instance) start(ctx context.Context, o Options) (err error) {
	if err := os.Mkdir(in.dir, 0o755); err != nil {
		return err
	}
	t, started := in.target, time.Now()
	in.bed, err = testbed.OpenRecorded(ctx, testbed.Options{
		Target: t, Program: o.Program, Dir: in.dir, Postgres: o.Postgres, Direct: !in.proxied, Follow: in.proxied,
		Population: target.UserSpec{Users: 20, Cash: "1000000000.00", Seed: o.Seed},
	}, in.state)
	if err != nil {
		return err
	}
	in.ops = operation.New(in.bed)
	in.client = in.ops.Client(operation.WarmUp)
	if t.Running() || t.HasRunningStore() {
		in.seed ^= in.client.Seed // the store may know the keys of this seed
	}
	endpoint, _ := t.Endpoint(contract.ServiceRoute)
	in.fillFirst(ctx, endpoint, started)
	if err := in.client.CheckTarget(ctx); err != nil {
		return err
	}
	if err := in.client.LearnAnswers(ctx, endpoint); err != nil {
		return err
	}
	if in.keyless, err = in.allowsKeyless(ctx, endpoint); err != nil {
		return err
	}
	in.learnEffects(ctx, started)
	if in.proxied {
		in.recorder, err = trace.Record(in.bed)
	}
	return errors.Join(err, ctx.Err())
}

func (in *instance) allowsKeyless(ctx context.Context, e *target.Endpoint) (bool, error) {
	if t := in.target; !t.ClientsChooseKeys() || t.Key.In == target.KeyInPath || e.NoKey || t.Evidence.By == target.ByOperation {
		return false, nil
	}
	user := in.bed.Accounts.Users[0]
	key, err := in.client.NewKey(ctx, user)
	if err != nil {
		return false, err
	}
	a, err := in.client.AskAs(ctx, in.bed.URLs()[0], e, target.Usual, user, key, "")
	return err == nil && contract.Success(a.Status), nil
}

// close stops the service, and copies its logs without their secrets.
func (in *instance) close(ctx context.Context, out string) (err error) {
	in.observer.Close()
	if in.bed != nil {
		err = in.bed.Close(ctx)
	}
	logs, _ := filepath.Glob(filepath.Join(in.dir, "*.log")) // the pattern is valid
	for _, log := range logs {
		err = errors.Join(err, in.target.Redactor().LearnFile(log), os.MkdirAll(filepath.Join(out, in.name), 0o755))
	}
	for _, log := range logs {
		_, unwritten := in.target.Redactor().CopyFile(log, filepath.Join(out, in.name, filepath.Base(log)))
		err = errors.Join(err, unwritten)
	}
	return err
}

func (b *benchmark) readEnvironment(ctx context.Context) (err error) {
	if b.Environment == nil {
		return nil
	}
	bed := b.subjects[0].direct.bed
	b.result.Environment, err = b.Environment(ctx, bed.PostgresDSN(), bed.Database.Cluster != nil)
	return err
}

// noteLoad warns of a machine that has other work. Only Linux has the file.
func (b *benchmark) noteLoad() {
	var load float64
	data, _ := os.ReadFile("/proc/loadavg")
	if _, err := fmt.Sscan(string(data), &load); err == nil && load > float64(runtime.NumCPU()) {
		b.result.Notes = append(b.result.Notes, fmt.Sprintf(
			"The machine had other work: a load of %.1f on %d processors. Changes are still paired, but times and rates are worse than on an idle one",
			load, runtime.NumCPU()))
	}
}
