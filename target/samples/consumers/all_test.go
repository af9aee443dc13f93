//go:build bars

package consumers_test

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"
	"text/tabwriter"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/idemstorm/idemstorm/cmd/idemstorm/testbinary"
	"github.com/idemstorm/idemstorm/target/internal/cases"
	"github.com/idemstorm/idemstorm/target/internal/resume"
)

var (
	runs   = flag.Int("runs", 1, "how often each example is tested, correct and with each mistake")
	atOnce = flag.Int("at-once", 1, "how many tests run at a time")
	only   = flag.String("only", "", "a regular expression for the pairs to test, such as node/kafka")
	keep   = flag.String("keep", filepath.Join(os.TempDir(), "idemstorm-consumers"), "folder for the runs with a wrong verdict")
)

// mistakes have a part of their cause.
var mistakes = []struct{ name, cause string }{
	{"no-deduplication", "The message was delivered again"},
	{"check-then-act", "Both deliveries found nothing in handled"},
	{"ack-before-commit", "only after its work is committed"},
	{"publish-before-commit", "The fault undid that work, but not the message"},
}

// pair is a consumer with a mistake, which must be found with its cause. Without a mistake, it must pass.
type pair struct{ file, mistake, cause string }

func (p pair) String() string { return p.file + "/" + cmp.Or(p.mistake, "correct") }

// givenUpAfter ends a test that hangs.
const givenUpAfter = 10 * time.Minute

// test runs idemstorm test, and returns what it has printed. The error says how its verdict is wrong.
func (p pair) test(ctx context.Context, idemstorm, out, temporary string) (shown []byte, _ error) {
	ctx, cancel := context.WithTimeout(ctx, givenUpAfter)
	defer cancel()
	env := []string{"NO_COLOR=1", "TMPDIR=" + temporary, "MISTAKE=" + p.mistake, "PYTHONDONTWRITEBYTECODE=1"}
	cmd := cases.Command(ctx, ".", env, idemstorm, "test", "--verbose", p.file, "--out", out)
	shown, err := cmd.CombinedOutput()
	exit := 1
	if p.mistake == "" {
		exit = 0
	}
	switch text := strings.Join(strings.Fields(string(shown)), " "); {
	case cmd.ProcessState == nil:
		return shown, err
	case cmd.ProcessState.ExitCode() != exit:
		return shown, fmt.Errorf("exit code %d, want %d", cmd.ProcessState.ExitCode(), exit)
	case !strings.Contains(text, p.cause):
		return shown, fmt.Errorf("the cause lacks %q", p.cause)
	case strings.Contains(text, " request"):
		return shown, errors.New("it speaks of a request")
	}
	return shown, nil
}

// The aims on an idle machine, beyond the start of the broker. They are shown, and fail no test.
const brokenWithin, correctWithin = 15 * time.Second, 45 * time.Second

// waiting are the consumers that wait for timers of their own. They are tested once, and have no aim.
var waiting = []pair{
	{file: "python/kafka_timer.yml"},
	{"python/kafka_timer.yml", "automatic-store", "acknowledged before its work was saved"},
	{file: "node/kafka_outbox.yml"},
}

// tally is the runs of one pair.
type tally struct {
	pair
	right int
	took  []time.Duration // beyond the start of the broker
}

func TestEachConsumerGetsItsVerdictEachTime(t *testing.T) {
	idemstorm, tallies, began := cases.Program(t), chosenPairs(t), time.Now()
	testbinary.LinkNodeModules(t, "node")
	buildGoConsumer(t)
	var mu sync.Mutex
	var group errgroup.Group
	group.SetLimit(max(*atOnce, 1))
	for run := 1; run <= *runs; run++ {
		for _, each := range tallies {
			if run > 1 && slices.Contains(waiting, each.pair) {
				continue
			}
			group.Go(func() error {
				name := fmt.Sprint(strings.ReplaceAll(each.String(), "/", "-"), "-", run)
				resume.Case(t, name, func(t *testing.T) {
					out := filepath.Join(*keep, name)
					took, err := each.measure(t.Context(), idemstorm, out)
					mu.Lock()
					defer mu.Unlock()
					each.took = append(each.took, took)
					if err != nil {
						t.Fatalf("%v; see %s", err, out)
					}
					each.right++
					fmt.Printf("%5.0f s: %s, run %d: right in %.0f s\n", time.Since(began).Seconds(), each.pair, run, took.Seconds())
				})
				return nil
			})
		}
	}
	_ = group.Wait() // the runs report their errors themselves
	printTallies(slices.DeleteFunc(tallies, func(each *tally) bool { return len(each.took) == 0 }))
}

// chosenPairs begins with those that take long, so that none of them runs last by itself.
func chosenPairs(t *testing.T) (tallies []*tally) {
	pattern, err := regexp.Compile(*only)
	if err != nil {
		t.Fatalf("ONLY: %v", err)
	}
	pairs := slices.Clone(waiting)
	for _, file := range examples(t) {
		pairs = append(pairs, pair{file: file})
	}
	for _, m := range mistakes {
		for _, file := range examples(t) {
			pairs = append(pairs, pair{file, m.name, m.cause})
		}
	}
	for _, p := range pairs {
		if pattern.MatchString(p.String()) {
			tallies = append(tallies, &tally{pair: p})
		}
	}
	if len(tallies) == 0 || *runs < 1 {
		t.Fatalf("nothing to test: RUNS must be 1 or more, and ONLY must match a name such as %s", pairs[len(pairs)-1])
	}
	return tallies
}

// buildGoConsumer replaces the program in one step, since another test may be running it.
func buildGoConsumer(t *testing.T) {
	built, err := filepath.Abs(fmt.Sprint("go/consumer.", os.Getpid()))
	if err == nil {
		err = testbinary.BuildService("go", built)
	}
	if err == nil {
		err = os.Rename(built, "go/consumer")
	}
	if err != nil {
		t.Fatal(err)
	}
}

// measure runs one test. Its folder stays, with the output, if the verdict is wrong.
func (p pair) measure(ctx context.Context, idemstorm, out string) (took time.Duration, err error) {
	if err := errors.Join(os.RemoveAll(out), os.MkdirAll(out, 0o755)); err != nil {
		return 0, err
	}
	temporary, err := os.MkdirTemp("", "consumer")
	if err != nil {
		return 0, err
	}
	defer os.RemoveAll(temporary)
	if err := os.Chmod(temporary, 0o755); err != nil { // for root, PostgreSQL runs as another user
		return 0, err
	}
	watching, stop := context.WithCancel(ctx)
	from := make(chan time.Time, 1)
	go func() { from <- p.brokerStarted(watching, temporary) }()
	shown, err := p.test(ctx, idemstorm, out, temporary)
	stop()
	if took = time.Since(<-from); err == nil {
		return took, os.RemoveAll(out)
	}
	return took, errors.Join(err, os.WriteFile(filepath.Join(out, "output.txt"), shown, 0o644))
}

// brokerStarted waits until the log of RabbitMQ in a temporary folder says so. The other brokers start within
// milliseconds, so all the time counts.
func (p pair) brokerStarted(ctx context.Context, temporary string) time.Time {
	began := time.Now()
	for strings.Contains(p.file, "rabbitmq") && ctx.Err() == nil {
		logs, _ := filepath.Glob(filepath.Join(temporary, "idemstorm-rabbitmq-*", "log")) // the pattern is valid
		for _, log := range logs {
			if text, _ := os.ReadFile(log); bytes.Contains(text, []byte("Server startup complete")) {
				return time.Now()
			}
		}
		time.Sleep(100 * time.Millisecond)
	}
	return began
}

func printTallies(tallies []*tally) {
	slices.SortFunc(tallies, func(a, b *tally) int { return strings.Compare(a.String(), b.String()) })
	table := tabwriter.NewWriter(os.Stdout, 0, 0, 2, ' ', 0)
	fmt.Fprintln(table, "\nconsumer\tright verdict and cause\tseconds beyond the broker's start")
	right, all, slowest := 0, 0, map[bool]*tally{} // by whether it is broken
	for _, each := range tallies {
		var seconds []string
		for _, took := range each.took {
			seconds = append(seconds, fmt.Sprintf("%.0f", took.Seconds()))
		}
		fmt.Fprintf(table, "%s\t%d of %d\t%s\n", each.pair, each.right, len(each.took), strings.Join(seconds, " "))
		right, all = right+each.right, all+len(each.took)
		broken := each.mistake != ""
		if so := slowest[broken]; !slices.Contains(waiting, each.pair) && (so == nil || slices.Max(each.took) > slices.Max(so.took)) {
			slowest[broken] = each
		}
	}
	_ = table.Flush() // to the standard output
	fmt.Printf("\n%d of %d runs were right, %d at a time.\n", right, all, *atOnce)
	printSlowest("broken", slowest[true], brokenWithin)
	printSlowest("correct", slowest[false], correctWithin)
}

func printSlowest(kind string, slowest *tally, aim time.Duration) {
	if slowest != nil {
		fmt.Printf("Slowest %s one: %s, %.0f s. The aim is %.0f s for one test at a time.\n",
			kind, slowest.pair, slices.Max(slowest.took).Seconds(), aim.Seconds())
	}
}
