package stacks

import (
	"context"
	"embed"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strconv"
	"sync"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/idemstorm/idemstorm/harness/base/process"
	"github.com/idemstorm/idemstorm/harness/base/tempdir"
	"github.com/idemstorm/idemstorm/harness/base/textfile"
	"github.com/idemstorm/idemstorm/harness/sandbox/sleeps"
)

// The preloads talk through files, because the test would take a socket for a connection of the service. For process 71:
//
//   - The preload creates processes/71 at its start, and waits for SIGURG. Programs without a handler ignore that signal.
//   - The test writes a number to processes/71.question, and sends the signal once.
//   - The preload writes each new number with its calls to processes/71.answer, until the question is removed.
//
//go:embed preload/node.cjs preload/python/sitecustomize.py preload/ruby.rb
var files embed.FS

const (
	processesFolder = "processes"
	wakesWithin     = 3 * time.Second  // after its last work; a launcher that waits for its child never wakes
	answersWithin   = 10 * time.Second // Node first reads its source maps
)

// Preloads are those of one testbed.
type Preloads struct {
	folder    *tempdir.Folder
	questions atomic.Int64
	silent    sync.Map // has the id of each process that did not answer
}

// Write puts the preloads into a temporary folder. The caller must Close them.
func Write() (*Preloads, error) {
	folder, err := tempdir.Plain("idemstorm-stacks-")
	if err != nil {
		return nil, err
	}
	content, _ := fs.Sub(files, "preload") // the name is valid
	err = errors.Join(
		os.CopyFS(folder.Path, content),
		os.Mkdir(filepath.Join(folder.Path, processesFolder), 0o700),
		// Node and Ruby do not start without their preloads, and a start command may change the user.
		os.Chmod(folder.Path, 0o711),
		os.Chmod(filepath.Join(folder.Path, "node.cjs"), 0o644),
		os.Chmod(filepath.Join(folder.Path, "ruby.rb"), 0o644),
	)
	if err != nil {
		return nil, errors.Join(fmt.Errorf("write the preloads that find source lines: %w", err), folder.Remove())
	}
	return &Preloads{folder: folder}, nil
}

// Dir is the folder, which the processes must be able to write.
func (p *Preloads) Dir() string { return p.folder.Path }

// Variables returns the variables that load the preloads into a process. p may be nil.
func (p *Preloads) Variables(spec process.Spec) []string {
	if p == nil {
		return nil
	}
	return sleeps.VariablesFor(p.Dir(), spec)
}

// Close removes the folder. p may be nil.
func (p *Preloads) Close() error {
	if p == nil {
		return nil
	}
	return p.folder.Remove()
}

func (p *Preloads) preloadedIn(group int) (found []runtime) {
	folder := filepath.Join(p.Dir(), processesFolder)
	entries, _ := os.ReadDir(folder) // then no line is shown
	for _, e := range entries {
		pid, err := strconv.Atoi(e.Name())
		_, isSilent := p.silent.Load(pid)
		if err == nil && !isSilent && process.IsBelow(group, pid) {
			found = append(found, &preloaded{of: p, pid: pid, path: filepath.Join(folder, e.Name())})
		}
	}
	return found
}

// preloaded is a process of Node, Python or Ruby.
type preloaded struct {
	of    *Preloads
	pid   int
	path  string // of its files, without their endings
	awake bool
}

func (p *preloaded) calls(ctx context.Context) ([]call, error) {
	question := strconv.FormatInt(p.of.questions.Add(1), 10)
	err := errors.Join(os.WriteFile(p.path+".next", []byte(question), 0o600), os.Rename(p.path+".next", p.path+".question"))
	within := answersWithin
	if err == nil && !p.awake {
		p.awake, within = true, wakesWithin
		err = syscall.Kill(p.pid, syscall.SIGURG)
	}
	asked, worked := time.Now(), time.Now()
	for err == nil && time.Since(worked) < within && time.Since(asked) < answersWithin {
		if process.IsAtWork(p.pid) {
			worked = time.Now()
		}
		time.Sleep(time.Millisecond)
		var answer struct {
			Question string `json:"question"`
			Calls    []call `json:"calls"`
		}
		text, _ := textfile.Read(p.path+".answer", largestFile) // it may be missing, or half written
		incomplete := json.Unmarshal(text, &answer)
		if incomplete == nil && answer.Question == question {
			return answer.Calls, nil
		}
		err = errors.Join(ctx.Err(), syscall.Kill(p.pid, 0))
	}
	p.of.silent.Store(p.pid, true)
	return nil, errors.Join(fmt.Errorf("process %d did not report its stacks", p.pid), err)
}

func (p *preloaded) close() { _ = os.Remove(p.path + ".question") } // it is missing if nobody has asked
