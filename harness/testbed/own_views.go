package testbed

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"path/filepath"
	"slices"
	"sync"
	"sync/atomic"

	"github.com/idemstorm/idemstorm/harness/sandbox/seal"
	"github.com/idemstorm/idemstorm/harness/sandbox/view"
	"github.com/idemstorm/idemstorm/harness/store/capture"
	"github.com/idemstorm/idemstorm/harness/target"
	"github.com/idemstorm/idemstorm/harness/target/habit"
)

// Some servers run only once in a folder. Each further one then gets a view of its own: a copy of the first one's files,
// without its pid files. A copy has no locks either. All other servers share one view, because a file may be what keeps
// them correct, and because only that view is rewound.

// viewHabits is what the testbeds of a service have shown about its files.
type viewHabits struct {
	apart    atomic.Bool // further servers get their own views
	hasData  atomic.Bool // files may hold its data, so they never do again
	pidFiles sync.Map    // by their paths
}

func (b *Testbed) viewHabits() *viewHabits { return habit.Own[viewHabits](b.Target) }

// ownViews are those of the further servers of a testbed.
type ownViews struct {
	mu       sync.Mutex
	byServer map[int]ownView
	left     []*view.View // by their servers
	database string       // that was found in one
}

type ownView struct {
	*view.View
	databases *capture.Search
}

func (o *ownViews) inUse() map[int]ownView {
	o.mu.Lock()
	defer o.mu.Unlock()
	return maps.Clone(o.byServer)
}

func (o *ownViews) close() (err error) {
	for _, own := range o.inUse() {
		err = errors.Join(err, own.Close())
	}
	for _, v := range o.left {
		err = errors.Join(err, v.Close())
	}
	return err
}

// WantsOwnViews reports whether ChooseViews is due although no server has failed: the servers have their own views, or
// the only one has a pid file. An empty file beside that may be a lock for requests, which must be shared.
func WantsOwnViews(b *Testbed) bool {
	if len(b.own.inUse()) > 0 || b.viewHabits().apart.Load() {
		return true
	}
	if len(b.Replicas) != 1 {
		return false
	}
	NotePidFiles(b)
	files, _ := b.writtenFiles() // ChooseViews asks for all
	hasPidFile := false
	for path, f := range files {
		if f.isFile && f.size == 0 {
			return false
		}
		hasPidFile = hasPidFile || b.isPidFile(path)
	}
	return hasPidFile
}

// MayGainByOwnViews reports whether the servers share a view in which they have written, and ChooseViews may part them.
func MayGainByOwnViews(b *Testbed) bool {
	files, complete := b.writtenFiles()
	habits := b.viewHabits()
	return complete && len(files) > 0 && !habits.apart.Load() && !habits.hasData.Load() && b.Replicas[0].Running()
}

// ChooseViews gives further servers their own views from their next start, unless files may hold data of the service.
// request must send a plain request to the first server, which has had one before, and must not rewind.
func ChooseViews(ctx context.Context, b *Testbed, request func() (worked bool)) (apart bool) {
	habits := b.viewHabits()
	NotePidFiles(b)
	apart = !habits.hasData.Load() && b.writesOnlyLogs(ctx, request) && !b.storesInFiles()
	if !apart {
		habits.hasData.Store(true)
	}
	habits.apart.Store(apart)
	return apart
}

// HasOwnViews reports whether ChooseViews has chosen them for a service.
func HasOwnViews(t target.Target) bool {
	habits := habit.Own[viewHabits](t)
	return habits.apart.Load() && !habits.hasData.Load()
}

// GiveOwnViews repeats that choice of an earlier command.
func GiveOwnViews(t target.Target) { habit.Own[viewHabits](t).apart.Store(true) }

func (b *Testbed) keepsApart() bool { return b.view != nil && HasOwnViews(b.Target) }

// MoveServers starts each further server again that has ended, or that lacks the view which was chosen.
func MoveServers(ctx context.Context, b *Testbed) error {
	return b.startLater(ctx, func(ctx context.Context) error {
		for _, server := range b.Replicas[1:] {
			_, isApart := b.own.inUse()[server.Number]
			if isApart == b.keepsApart() && server.Running() {
				continue
			}
			if err := errors.Join(server.Kill(), b.giveView(server.Number)); err != nil {
				return err
			}
			if err := b.startReplica(ctx, server); err != nil {
				return FurtherProcessError{err}
			}
		}
		return nil
	})
}

// giveView precedes the start of the n-th server, from 1.
func (b *Testbed) giveView(n int) (err error) {
	own, isApart := b.own.inUse()[n]
	if n == 1 || isApart == b.keepsApart() {
		return nil
	}
	who := seal.Process{Role: seal.Server, Number: n}
	b.own.mu.Lock()
	defer b.own.mu.Unlock()
	if isApart {
		b.own.left = append(b.own.left, own.View)
		delete(b.own.byServer, n)
		b.network.SetView(who, nil)
		return nil
	}
	own.View, err = b.view.Fork(b.withoutPidFiles(view.Copiers{}))
	if err != nil {
		return fmt.Errorf("prepare a view of your files for server %d: %w", n, err)
	}
	own.databases = databaseSearch(own.View)
	if b.own.byServer == nil {
		b.own.byServer = map[int]ownView{}
	}
	b.own.byServer[n] = own
	b.network.SetView(who, own.View)
	return nil
}

// withoutPidFiles makes some copiers leave those out.
func (b *Testbed) withoutPidFiles(copiers view.Copiers) view.Copiers {
	NotePidFiles(b)
	for path := range b.viewHabits().pidFiles.Range {
		if area, name, found := b.view.AreaOf(path.(string)); found {
			copiers[filepath.Join(area.Written, name)] = nil
		}
	}
	return copiers
}

// ownFolders have what further servers have written in their own views. Controls read them, and no rewind does.
func (b *Testbed) ownFolders() (folders []capture.Folder) {
	inUse := b.own.inUse()
	for _, n := range slices.Sorted(maps.Keys(inUse)) {
		for _, a := range inUse[n].Areas() {
			if !a.Scratch {
				folders = append(folders, b.folderOf(inUse[n].View, a))
			}
		}
	}
	return folders
}

// databaseInOwnView says why the test cannot go on with a database that the first requests did not open; "" for none.
func (b *Testbed) databaseInOwnView() string {
	b.own.mu.Lock()
	defer b.own.mu.Unlock()
	for _, own := range b.own.byServer {
		if found, _ := own.databases.Look(); len(found) > 0 { // no service writes that many files
			b.viewHabits().hasData.Store(true)
			b.own.database = b.fileName(found[0].Name)
		}
	}
	if b.own.database == "" {
		return ""
	}
	return fmt.Sprintf("The service runs only once in a folder, so its second process has got a copy of your files. "+
		"It has opened the database %s there, which the first process cannot see. Write start: {one_process: true}", b.own.database)
}
