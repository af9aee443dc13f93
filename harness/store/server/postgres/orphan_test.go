//go:build live

package postgres

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"
)

// orphanLimit bounds the wait for what a killed program leaves to be gone: two seconds on a quiet machine, and longer where much else runs.
const orphanLimit = 30 * time.Second

func TestNothingOutlivesAKilledProgram(t *testing.T) {
	for _, role := range []string{"running", "paused"} {
		t.Run(role, func(t *testing.T) {
			h := startHelper(t, role, false)
			family, err := children(h.server)
			check(t, err)
			check(t, h.cmd.Process.Kill())
			eventually(t, orphanLimit, "every process has ended", func() bool {
				for _, pid := range append(family, h.server) {
					if !ended(pid) {
						return false
					}
				}
				return true
			})
			eventually(t, orphanLimit, "the folder is gone", func() bool { return missing(h.folder) })
		})
	}
}

func TestNeitherPrimaryNorStandbyOutlivesAKilledProgram(t *testing.T) {
	h := startHelper(t, "standby", false)
	folders, err := filepath.Glob(filepath.Join(filepath.Dir(h.folder), folderPrefix+"*"))
	check(t, err)
	if len(folders) != 2 {
		t.Fatalf("there are %d clusters", len(folders))
	}
	var family []int
	for _, folder := range folders {
		server := postmasterOf(t, folder)
		offspring, err := children(server)
		check(t, err)
		family = append(append(family, server), offspring...)
	}
	check(t, h.cmd.Process.Kill())
	eventually(t, orphanLimit, "every process has ended", func() bool { return !slices.ContainsFunc(family, alive) })
	for _, folder := range folders {
		eventually(t, orphanLimit, "the folder is gone", func() bool { return missing(folder) })
	}
}

func alive(pid int) bool { return !ended(pid) }

// postmasterOf reads the server's process id from its folder.
func postmasterOf(t *testing.T, folder string) (pid int) {
	t.Helper()
	content, err := os.ReadFile(filepath.Join(folder, "data", "postmaster.pid"))
	check(t, err)
	_, err = fmt.Sscan(string(content), &pid)
	check(t, err)
	return pid
}

// If the watchdog is killed as well, the kernel's signal ends the server, and the next
// start in the same folder removes the files.
func TestTheNextStartRemovesWhatIsLeft(t *testing.T) {
	h := startHelper(t, "panics", false)
	family, err := children(h.server)
	check(t, err)
	check(t, h.input.Close())
	_ = h.cmd.Wait()
	for _, pid := range append(family, h.server) {
		eventually(t, orphanLimit, "the processes have ended", func() bool { return ended(pid) })
	}
	if missing(h.folder) {
		t.Fatal("the folder is gone before the next start")
	}
	startCluster(t, Options{Dir: filepath.Dir(h.folder)})
	if !missing(h.folder) {
		t.Errorf("%s was not removed", h.folder)
	}
}

func TestALivingProgramsFolderStays(t *testing.T) {
	h := startHelper(t, "running", false)
	startCluster(t, Options{Dir: filepath.Dir(h.folder)})
	if missing(filepath.Join(h.folder, "data", "PG_VERSION")) {
		t.Error("the folder of a living program was removed")
	}
}

func TestAnOrdinaryUserStartsAndStopsACluster(t *testing.T) {
	h := startHelper(t, "running", true)
	if ended(h.server) {
		t.Fatal("the server does not run")
	}
	check(t, h.input.Close())
	check(t, h.cmd.Wait())
	if !ended(h.server) || !missing(h.folder) {
		t.Error("the server or its folder is still there")
	}
}
