package process

import (
	"context"
	"errors"
	"path/filepath"
	"sync/atomic"
	"syscall"
	"testing"
	"time"
)

func TestAWatcherEndsOnlyWithItsServer(t *testing.T) {
	for _, serves := range []bool{false, true} {
		watcher, err := Start(Spec{Path: "sh", Args: []string{"-c", "sleep 600; exec sleep 600"}, Log: filepath.Join(t.TempDir(), "log")})
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { _ = watcher.Kill() })
		ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
		t.Cleanup(cancel)
		if err := Poll(ctx, nil, func() bool { return len(descendants(watcher.PID())) == 1 }); err != nil {
			t.Fatal(err)
		}
		var asked atomic.Bool
		EndWithServer(watcher, func() bool {
			asked.Store(true)
			return serves
		})
		if err := errors.Join(syscall.Kill(descendants(watcher.PID())[0], syscall.SIGKILL), Poll(ctx, nil, asked.Load)); err != nil {
			t.Fatal(err)
		}
		if serves { // only a helper has ended
			if !watcher.outlives(lookForCrashEvery) {
				t.Error("a server that serves was ended")
			}
			continue
		}
		watcher.outlives(time.Minute)
		if status, _ := watcher.ExitStatus(); status != (ExitStatus{ByItself: true, Code: -1}) {
			t.Errorf("the status is %+v", status)
		}
	}
}

func TestAParentHasLostItsChildOnlyWhenThatHasEnded(t *testing.T) {
	parent, err := Start(Spec{Path: "sh", Args: []string{"-c", "sleep 600; exec sleep 600"}, Log: filepath.Join(t.TempDir(), "log")})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = parent.Kill() })
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	err = Poll(ctx, nil, func() bool { // a child that is killed before its first page fault leaves no trace
		children := statsOf(func(pid, group int) bool { return group == parent.PID() && pid != group })
		return len(children) == 1 && children[0].MinFlt > 0
	})
	if tree := TreeOf(parent.PID()); err != nil || tree.LostChild || len(tree.PIDs) != 2 {
		t.Fatalf("with its child: %+v, %v", tree, err)
	}
	err = syscall.Kill(descendants(parent.PID())[0], syscall.SIGKILL)
	err = errors.Join(err, Poll(ctx, nil, func() bool { return TreeOf(parent.PID()).LostChild }))
	if tree := TreeOf(parent.PID()); err != nil || tree.WatchesFiles {
		t.Errorf("without its child: %+v, %v", tree, err)
	}
}
