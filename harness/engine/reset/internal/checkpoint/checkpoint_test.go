//go:build live

package checkpoint_test

import (
	"context"
	"os"
	"path/filepath"
	"slices"
	"testing"

	goredis "github.com/redis/go-redis/v9"

	"github.com/idemstorm/idemstorm/harness/engine/reset/internal/checkpoint"
	"github.com/idemstorm/idemstorm/harness/store"
	"github.com/idemstorm/idemstorm/harness/store/drivers"
	redisstore "github.com/idemstorm/idemstorm/harness/store/redis"
	"github.com/idemstorm/idemstorm/harness/target"
	"github.com/idemstorm/idemstorm/harness/testbed"
)

func check(t *testing.T, err error) {
	if t.Helper(); err != nil {
		t.Fatal(err)
	}
}

// prepare makes a testbed for a project. run runs a script as the service would, with {{data_dir}} in $1.
func prepare(t *testing.T, project, settings string) (bed *testbed.Testbed, run func(script string)) {
	file := filepath.Join(project, "idemstorm.yaml")
	check(t, os.WriteFile(file, []byte(settings+`
start: {command: ['true', '{{data_dir}}']}
request: {path: /pay}
`), 0o600))
	service, err := target.Load(file)
	check(t, err)
	bed, err = testbed.Prepare(t.Context(), testbed.Options{Target: service, Dir: t.TempDir(), Lazy: true})
	check(t, err)
	t.Cleanup(func() { check(t, bed.Close(context.Background())) })
	return bed, func(script string) {
		t.Helper()
		bed.Target.Commands = map[string][]string{"script": {"sh", "-exc", script, "sh", "{{data_dir}}"}}
		check(t, bed.Run(t.Context(), "script", nil))
	}
}

func take(t *testing.T, bed *testbed.Testbed) *checkpoint.Checkpoint {
	c, err := checkpoint.Take(t.Context(), bed)
	check(t, err)
	t.Cleanup(func() { check(t, c.Close(context.Background())) })
	return c
}

func TestALaterStoreBecomesEmptyUnlessItIsTheUsers(t *testing.T) {
	ctx := t.Context()
	bed, _ := prepare(t, t.TempDir(), "version: 6")
	c := take(t, bed)
	late, err := bed.Attach(ctx, "late", redisstore.Driver)
	check(t, err)
	addr := late.Store.(*redisstore.Store).Addr()
	for _, url := range []string{"mongodb://" + addr, "memcached://" + addr} { // nothing may connect
		_, err = bed.Attached().Attach(ctx, drivers.Joining(url), store.Spec{Name: url, Addr: addr, Foreign: true})
		check(t, err)
	}
	client := goredis.NewClient(&goredis.Options{Addr: addr})
	defer client.Close()
	check(t, client.Set(ctx, "key", 1, 0).Err())
	check(t, c.Rewind(ctx))
	if n := client.DBSize(ctx).Val(); n != 0 || !slices.Equal(c.Lacks(), []string{"MongoDB", "another store"}) {
		t.Errorf("%d keys are left, and the checkpoint lacks %q", n, c.Lacks())
	}
}

func TestWithoutAViewOnlyTheDataDirIsRewound(t *testing.T) {
	bed, run := prepare(t, t.TempDir(), "sealed: false")
	run(`echo 5 >$1/stock`)
	c := take(t, bed)
	run(`echo 4 >$1/stock; touch $1/new; echo mine >real`)
	check(t, c.Rewind(t.Context()))
	run(`grep -x 5 $1/stock; test ! -e $1/new; ln -sf $PWD/real $1/stock`)
	if c.Rewind(t.Context()) == nil {
		t.Error("a file that has become a link counts as restored")
	}
	run(`grep -x mine real`)
}
