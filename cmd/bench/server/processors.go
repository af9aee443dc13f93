package main

import (
	"bufio"
	"context"
	"fmt"
	"net/http"
	"os"
	"runtime"
	"strconv"
	"strings"
	"syscall"
	"time"
)

// cpuTimes is the processor time of each program in seconds, and the time in which the processors were idle.
type cpuTimes struct{ postgres, server, driver, pgbench, idle float64 }

func (s cpuTimes) add(o cpuTimes) cpuTimes {
	return cpuTimes{s.postgres + o.postgres, s.server + o.server, s.driver + o.driver, s.pgbench + o.pgbench, s.idle + o.idle}
}

// each divides by the number of requests and gives microseconds.
func (s cpuTimes) each(requests int) cpuTimes {
	f := 1e6 / float64(max(requests, 1))
	return cpuTimes{s.postgres * f, s.server * f, s.driver * f, s.pgbench * f, s.idle * f}
}

func (s cpuTimes) sum() float64 { return s.postgres + s.server + s.driver + s.pgbench }

// meter reads what is spent on a database between start and stop.
type meter struct {
	db     *database
	before cpuTimes
	spent  cpuTimes
	err    error
}

func (m *meter) start(ctx context.Context) { m.before, m.err = m.db.cpuTimes(ctx) }

func (m *meter) stop(ctx context.Context) {
	after, err := m.db.cpuTimes(ctx)
	if m.err == nil {
		m.err = err
	}
	b := m.before
	m.spent = after.add(cpuTimes{-b.postgres, -b.server, -b.driver, -b.pgbench, -b.idle})
}

// cpuTimes is the processor time so far: of all processes of PostgreSQL, of the server, and of this program.
func (d *database) cpuTimes(ctx context.Context) (s cpuTimes, err error) {
	if s.postgres, err = groupTime(d.Database.Cluster.PID()); err != nil {
		return s, err
	}
	if s.server, err = serverTime(ctx, d.URLs()[0]); err != nil {
		return s, err
	}
	var own syscall.Rusage
	if err := syscall.Getrusage(syscall.RUSAGE_SELF, &own); err != nil {
		return s, fmt.Errorf("read our own processor time: %w", err)
	}
	s.driver = seconds(own.Utime) + seconds(own.Stime)
	stat, err := os.ReadFile("/proc/stat")
	if err != nil {
		return s, fmt.Errorf("read /proc/stat: %w", err)
	}
	line, _, _ := strings.Cut(string(stat), "\n")
	s.idle = float64(sum(strings.Fields(line)[4:6])) / ticks // waiting for a disk included
	return s, nil
}

func seconds(t syscall.Timeval) float64 { return time.Duration(t.Nano()).Seconds() }

// ticks a second are what /proc counts in, on every Linux that Go runs on.
const ticks = 100

// groupTime is the time of a process, its children and those of them that have ended.
func groupTime(pid int) (float64, error) {
	entries, err := os.ReadDir("/proc")
	if err != nil {
		return 0, fmt.Errorf("read /proc: %w", err)
	}
	var total int64
	for _, e := range entries {
		id, err := strconv.Atoi(e.Name())
		if err != nil {
			continue
		}
		stat, err := os.ReadFile("/proc/" + e.Name() + "/stat")
		if err != nil {
			continue // it has ended meanwhile
		}
		// After the name, which may hold spaces: state, parent, …; times of itself and of its ended children are the 12th to the 15th.
		f := strings.Fields(string(stat[strings.LastIndexByte(string(stat), ')')+1:]))
		parent, _ := strconv.Atoi(f[1])
		switch {
		case id == pid:
			total += sum(f[11:15])
		case parent == pid:
			total += sum(f[11:13])
		}
	}
	return float64(total) / ticks, nil
}

func sum(fields []string) (n int64) {
	for _, f := range fields {
		v, _ := strconv.ParseInt(f, 10, 64) // the kernel writes numbers
		n += v
	}
	return n
}

const processTime = "process_cpu_seconds_total "

// serverTime is the processor time of the server, from its /metrics.
func serverTime(ctx context.Context, url string) (float64, error) {
	r, err := http.NewRequestWithContext(ctx, http.MethodGet, url+"/metrics", nil)
	if err != nil {
		return 0, err
	}
	resp, err := http.DefaultClient.Do(r)
	if err != nil {
		return 0, fmt.Errorf("read the server's processor time: %w", err)
	}
	defer resp.Body.Close()
	for lines := bufio.NewScanner(resp.Body); lines.Scan(); {
		if v, ok := strings.CutPrefix(lines.Text(), processTime); ok {
			return strconv.ParseFloat(v, 64)
		}
	}
	return 0, fmt.Errorf("the server's /metrics have no %s", processTime)
}

// machineLine is a line about what everything runs on.
func machineLine() string {
	load, _ := os.ReadFile("/proc/loadavg") // a header is no reason to fail
	f := strings.Fields(string(load) + " ? ? ?")
	return fmt.Sprintf("load before: %s; %d processors", strings.Join(f[:3], " "), runtime.NumCPU())
}
