//go:build live

package cases

import (
	"errors"
	"flag"
	"fmt"
	"maps"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"runtime"
	"slices"
	"sync"
	"testing"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/idemstorm/idemstorm/target/internal/resume"
)

var (
	set  = flag.String("set", suite, "the set of cases to run")
	only = flag.String("only", "", "a regular expression for the cases to run, such as 'cases/mutants/wallet'")
	keep = flag.String("keep", "", "absolute path of a folder that keeps the <tmp> of each case, under the case's name")

	// In make test-all, two other packages run beside the cases. Their tests wait now and then, as the cases do.
	atOnce = flag.Int("at-once", runtime.NumCPU()+1, "how many cases run at a time")
)

// timesVariable names the file in which cmd/scripts/run-live collects the seconds of the packages.
const timesVariable = "TEST_TIMES"

// spent is the sum over the cases of a folder.
type spent struct{ clock, processor time.Duration }

func TestCases(t *testing.T) {
	var mu sync.Mutex
	folders := map[string]spent{}
	var group errgroup.Group
	group.SetLimit(max(*atOnce, 1))
	for _, c := range chosen(t) {
		group.Go(func() error {
			resume.Case(t, c.fullName(), func(t *testing.T) {
				began, processor := time.Now(), time.Duration(0)
				defer func() {
					mu.Lock()
					defer mu.Unlock()
					sum := folders[c.folder]
					folders[c.folder] = spent{sum.clock + time.Since(began), sum.processor + processor}
				}()
				c.run(t, tmpOf(t, c), &processor)
			})
			return nil
		})
	}
	_ = group.Wait() // the cases report
	printTimes(t, folders)
}

// fullName is such as cases/mutants/wallet/row-lock.
func (c Case) fullName() string { return path.Join(belowTarget(c.folder), c.Name) }

func belowTarget(folder string) string { return folder[len(target+"/"):] }

// chosen begins with the slow cases, so that none of them is left over at the end.
func chosen(t *testing.T) []Case {
	pattern, err := regexp.Compile(*only)
	must(t, err)
	var slow, others []Case
	for _, c := range loadAll(t) {
		switch {
		case !slices.Contains(c.sets, *set) || !pattern.MatchString(c.fullName()):
		case c.linux && runtime.GOOS != "linux":
		case c.slow:
			slow = append(slow, c)
		default:
			others = append(others, c)
		}
	}
	if len(slow)+len(others) == 0 {
		t.Fatalf("no case of the set %s matches %q", *set, *only)
	}
	return append(slow, others...)
}

func tmpOf(t *testing.T, c Case) string {
	if *keep == "" {
		return newFolder(t)
	}
	dir := filepath.Join(*keep, c.Name)
	must(t, os.RemoveAll(dir))
	must(t, os.MkdirAll(dir, 0o755))
	return dir
}

// printTimes writes lines as run-live does: seconds, user and system time, and a name. The two times are one sum here.
func printTimes(t *testing.T, folders map[string]spent) {
	lines := ""
	for _, folder := range slices.Sorted(maps.Keys(folders)) {
		sum, name := folders[folder], path.Join("target", belowTarget(folder), fileName)
		t.Logf("%s: %.0f s, and %.0f s of a processor", name, sum.clock.Seconds(), sum.processor.Seconds())
		lines += fmt.Sprintf("%.0f %.0f 0 %s\n", sum.clock.Seconds(), sum.processor.Seconds(), name)
	}
	if os.Getenv(timesVariable) == "" {
		return
	}
	file, err := os.OpenFile(os.Getenv(timesVariable), os.O_WRONLY|os.O_APPEND|os.O_CREATE, 0o644)
	must(t, err)
	_, err = file.WriteString(lines)
	must(t, errors.Join(err, file.Close()))
}
