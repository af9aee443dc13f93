package drivers

import (
	"bytes"
	"io/fs"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// namesAKind finds the ways by which code can tell one kind of store from another.
var namesAKind = regexp.MustCompile(`harness/store/(postgres|mysql|redis|mongo|other|sqlite|calls|mail|rabbitmq|kafka|nats|sqs)"|` +
	`wire/(mysql|redis)"|\b(schedule|effect)\.(Postgres|MySQL|Redis|Mongo|SQLite)\b|` +
	`[bB]ed\.(MySQL|Redis|StorePaths)|"mongodb://|[Ss]tore(s\[[\w.]+\])? [!=]= (Postgres|MySQL|Redis|Mongo|SQLite)\b`)

// mayNameKinds are the beginnings of paths. Take lines out; do not add any.
var mayNameKinds = []string{
	"harness/store/", "harness/wire/",
	// The fields of target files.
	"harness/target/", "harness/testbed/fields.go",
	// The fields database and start.database_env, and the PostgreSQL server that testbeds share for them.
	"harness/testbed/database.go", "harness/testbed/lazy.go",
	// The paths of calls, and the statements that the check lists.
	"harness/testbed/fault/durable.go", "harness/probe/exploration/rig/gates.go", "harness/probe/exploration/rig/memory.go", "harness/probe/preflight/predict.go",
}

// generalCode matches the packages that the line of their whole layer does not cover.
var generalCode = regexp.MustCompile(`^harness/(store/(capture|dialled|notify|server|statement|step)|target/\w+)/`)

func mayNameAKind(path string) bool {
	covers := func(p string) bool { return strings.HasPrefix(path, p) }
	return slices.ContainsFunc(mayNameKinds, covers) && !generalCode.MatchString(path)
}

func TestOtherCodeAsksForCapabilitiesAndNotForAKindOfStore(t *testing.T) {
	repository := os.DirFS("../../..")
	for _, folder := range []string{"harness", "reports", "cmd/idemstorm", "cmd/internal"} {
		read := 0
		check(t, fs.WalkDir(repository, folder, func(path string, _ fs.DirEntry, err error) error {
			isCode := strings.HasSuffix(path, ".go") && !strings.HasSuffix(path, "_test.go") && !strings.Contains(path, "testdata/")
			if err != nil || !isCode || mayNameAKind(path) {
				return err
			}
			code, err := fs.ReadFile(repository, path)
			if read++; namesAKind.Match(code) {
				t.Errorf("%s has %s; let the driver or the step state what it needs to know", path, namesAKind.Find(code))
			}
			if strings.HasPrefix(path, "harness/engine/explore/") && bytes.Contains(code, []byte(`wire/postgres"`)) {
				t.Errorf("%s reads the protocol of PostgreSQL; ask step.Interpreter", path)
			}
			return err
		}))
		if read == 0 {
			t.Errorf("no file of %s was read", folder)
		}
	}
}
