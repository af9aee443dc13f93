// Package compiled lets the processes of a test share what ts-node has compiled. ts-node checks the types of a whole
// project at each start, which can take ten seconds. With this preload, only the first start does.
package compiled

import (
	"context"
	_ "embed" // the preload
	"errors"
	"fmt"
	"os"
	"path/filepath"

	"github.com/idemstorm/idemstorm/harness/base/process"
	"github.com/idemstorm/idemstorm/harness/base/tempdir"
	"github.com/idemstorm/idemstorm/harness/sandbox/sleeps"
)

//go:embed preload/node.cjs
var preload []byte

// Cache has the compiled files of one test. A nil Cache keeps nothing.
type Cache struct{ folder *tempdir.Folder }

type cacheKey struct{}

// Open returns a context whose testbeds share a new cache. The caller must Close it after them.
func Open(ctx context.Context) (context.Context, *Cache, error) {
	folder, err := tempdir.New("idemstorm-compiled-")
	if err != nil {
		return ctx, nil, err
	}
	file := filepath.Join(folder.Path, "node.cjs")
	err = errors.Join(
		os.WriteFile(file, preload, 0o600),
		os.Mkdir(filepath.Join(folder.Path, "answers"), 0o700),
		// Node does not start without its preload, and a start command may change the user.
		os.Chmod(folder.Path, 0o711),
		os.Chmod(file, 0o644),
	)
	if err != nil {
		return ctx, nil, errors.Join(fmt.Errorf("write the preload for ts-node: %w", err), folder.Remove())
	}
	c := &Cache{folder: folder}
	return context.WithValue(ctx, cacheKey{}, c), c, nil
}

// In returns the cache of a context; nil for none.
func In(ctx context.Context) *Cache {
	c, _ := ctx.Value(cacheKey{}).(*Cache)
	return c
}

// Dir is the folder, which the processes must be able to write.
func (c *Cache) Dir() string { return c.folder.Path }

// Variables returns the variables that load the preload into a process.
func (c *Cache) Variables(spec process.Spec) []string {
	if c == nil {
		return nil
	}
	return sleeps.VariablesFor(c.Dir(), spec)
}

// Close removes the folder.
func (c *Cache) Close() error { return c.folder.Remove() }
