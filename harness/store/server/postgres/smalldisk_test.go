//go:build live

package postgres

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5"
)

const (
	testDisk = 32 << 20
	fillRow  = `INSERT INTO rows SELECT repeat('x', 6000)` // a row fills a page
	manyRows = `CREATE TABLE rows (t text); ALTER TABLE rows ALTER t SET STORAGE PLAIN`
)

// Only the cluster's own processes see the disk, so that it need not be unmounted. Its data survives a crash.
func TestAFullDiskIsAnErrorUntilItIsFreed(t *testing.T) {
	cluster, err := Start(t.Context(), Options{Fast: true, SmallDisk: testDisk})
	if errors.Is(err, ErrNoSmallDisk) && os.Geteuid() != 0 {
		return // this machine lets ordinary users mount nothing, which other tests check
	}
	check(t, err)
	t.Cleanup(func() { check(t, cluster.Stop()) })
	check(t, cluster.CreateDatabase(t.Context(), "full"))
	conn := connect(t, cluster.DSN("full"))
	execute(t, conn, manyRows)
	for range 2 {
		execute(t, conn, fillRow)
		check(t, cluster.FillDisk())
		for range 2 {
			if _, err := conn.Exec(t.Context(), fillRow); sqlState(err) != "53100" {
				t.Fatalf("on a full disk: %v", err)
			}
		}
		queryText(t, conn, `SELECT count(*)::text FROM rows`)
		check(t, cluster.FreeDisk())
	}
	check(t, cluster.FreeDisk()) // again does nothing
	check(t, cluster.FillDisk())
	check(t, cluster.Kill())
	check(t, cluster.FreeDisk()) // recovery needs room
	check(t, cluster.Restart(t.Context()))
	conn = connect(t, cluster.DSN("full"))
	execute(t, conn, fillRow)
	if got := queryText(t, conn, `SELECT count(*)::text FROM rows`); got != "3" {
		t.Errorf("the table has %s rows, want 3", got)
	}
	if !mountedFor(t, "/proc/"+strconv.Itoa(cluster.PID()), cluster.Folder()) || mountedFor(t, "/proc/self", cluster.Folder()) {
		t.Error("the server does not see its disk, or the program that started it sees it too")
	}
	check(t, cluster.Stop())
	if !missing(cluster.Folder()) {
		t.Error("the folder is still there")
	}
}

func TestAKilledProgramLeavesNoDisk(t *testing.T) {
	h := startHelper(t, "small disk", false)
	family, err := children(h.server)
	check(t, err)
	check(t, h.cmd.Process.Kill())
	for _, pid := range append(family, h.server) {
		eventually(t, 10*orphanLimit, "the processes have ended", func() bool { return ended(pid) })
	}
	eventually(t, 10*orphanLimit, "the folder is gone", func() bool { return missing(h.folder) })
	if left := processesWithMount(t, h.folder); len(left) > 0 {
		t.Errorf("%v still have the disk", left)
	}
}

// An ordinary user's disk is mounted in a user namespace. If the machine allows none, the start fails with one line and leaves nothing.
func TestAnOrdinaryUsersDiskCanBeFullToo(t *testing.T) {
	h := startHelperProcess(t, "fills a disk", true)
	line, err := h.lines.ReadString('\n')
	check(t, err)
	if strings.Contains(line, ErrNoSmallDisk.Error()) {
		t.Log(line)
		assertOnly(t, h.base, "helper")
		return
	}
	if line != "53100, then 2 rows, after a crash 3\n" {
		t.Errorf("it says %q", line)
	}
	check(t, h.input.Close())
	check(t, h.cmd.Wait())
	assertOnly(t, h.base, "helper")
}

// The shell that keeps an ordinary user's mount ends with the program, and the mount with the shell.
func TestAKilledProgramOfAnOrdinaryUserLeavesNoDisk(t *testing.T) {
	h := startHelperProcess(t, "fills a disk", true)
	line, err := h.lines.ReadString('\n')
	check(t, err)
	if !strings.Contains(line, ErrNoSmallDisk.Error()) && len(processesWithMount(t, h.base)) < 2 {
		t.Error("neither the server nor the shell sees the disk")
	}
	check(t, h.cmd.Process.Kill())
	eventually(t, 10*orphanLimit, "no process sees the disk", func() bool { return len(processesWithMount(t, h.base)) == 0 })
	eventually(t, 10*orphanLimit, "the folder is gone", func() bool {
		left, err := filepath.Glob(filepath.Join(h.base, folderPrefix+"*"))
		return err == nil && len(left) == 0
	})
}

// fillAndCrash fills the disk, frees it, and kills the server. It describes the results of the inserts in between.
func fillAndCrash(cluster *Cluster) (result string, err error) {
	ctx := context.Background()
	if err := cluster.CreateDatabase(ctx, "full"); err != nil {
		return "", err
	}
	var states []string
	insert := func() {
		conn, err := pgx.Connect(ctx, cluster.DSN("full"))
		if err == nil {
			_, err = conn.Exec(ctx, fillRow)
			_ = conn.Close(ctx)
		}
		states = append(states, sqlState(err))
	}
	rows := func() (n int) {
		conn, err := pgx.Connect(ctx, cluster.DSN("full"))
		if err == nil {
			_ = conn.QueryRow(ctx, `SELECT count(*) FROM rows`).Scan(&n)
			_ = conn.Close(ctx)
		}
		return n
	}
	conn, err := pgx.Connect(ctx, cluster.DSN("full"))
	if err != nil {
		return "", err
	}
	_, err = conn.Exec(ctx, manyRows)
	_ = conn.Close(ctx)
	insert()
	err = errors.Join(err, cluster.FillDisk())
	insert()
	err = errors.Join(err, cluster.FreeDisk())
	insert()
	before := rows()
	err = errors.Join(err, cluster.Kill(), cluster.Restart(ctx))
	insert()
	return fmt.Sprintf("%s, then %d rows, after a crash %d", states[1], before, rows()), err
}

// processesWithMount lists the processes that see a mount below a folder.
func processesWithMount(t *testing.T, folder string) (found []string) {
	t.Helper()
	mounts, err := filepath.Glob("/proc/[0-9]*/mountinfo")
	check(t, err)
	for _, path := range mounts {
		if text, err := os.ReadFile(path); err == nil && strings.Contains(string(text), folder) {
			found = append(found, path)
		}
	}
	return found
}

func mountedFor(t *testing.T, proc, folder string) bool {
	t.Helper()
	text, err := os.ReadFile(filepath.Join(proc, "mountinfo"))
	check(t, err)
	return strings.Contains(string(text), folder)
}
