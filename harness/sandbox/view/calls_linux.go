package view

import (
	"fmt"
	"maps"
	"os"
	"runtime"

	"golang.org/x/sys/unix"

	"github.com/idemstorm/idemstorm/harness/sandbox/netwatch"
)

// action is what a system call does to a file.
type action int

const (
	opens   action = iota // its flags follow the path
	changes               // one that exists
	creates
	removes
	moves
	links
)

// fileCall describes a system call that changes files.
type fileCall struct {
	action   action
	path     int  // the argument that has the first path
	at       bool // the descriptor of a folder stands before each path
	hasFlags bool // of a move or a link
}

var fileCalls = func() map[int32]fileCall {
	calls := map[int32]fileCall{
		unix.SYS_OPENAT:    {action: opens, path: 1, at: true},
		unix.SYS_TRUNCATE:  {action: changes},
		unix.SYS_FCHMODAT:  {action: changes, path: 1, at: true},
		unix.SYS_MKDIRAT:   {action: creates, path: 1, at: true},
		unix.SYS_MKNODAT:   {action: creates, path: 1, at: true},
		unix.SYS_SYMLINKAT: {action: creates, path: 2, at: true},
		unix.SYS_UNLINKAT:  {action: removes, path: 1, at: true},
		unix.SYS_RENAMEAT2: {action: moves, path: 1, at: true, hasFlags: true},
		unix.SYS_LINKAT:    {action: links, path: 1, at: true, hasFlags: true},
	}
	maps.Copy(calls, olderCalls[runtime.GOARCH])
	return calls
}()

// olderCalls do not exist on every architecture, and neither do their names in package unix.
var olderCalls = map[string]map[int32]fileCall{
	"arm64": {38: {action: moves, path: 1, at: true}}, // renameat
	"amd64": {
		2:   {action: opens},                    // open
		82:  {action: moves},                    // rename
		83:  {action: creates},                  // mkdir
		84:  {action: removes},                  // rmdir
		85:  {action: creates},                  // creat
		86:  {action: links},                    // link
		87:  {action: removes},                  // unlink
		88:  {action: creates, path: 1},         // symlink
		90:  {action: changes},                  // chmod
		264: {action: moves, path: 1, at: true}, // renameat
	},
}

// Calls lists the system calls that Answer must get. Reads are not among them.
func (v *View) Calls() (held []netwatch.Held) {
	if v == nil {
		return nil
	}
	for number, f := range fileCalls {
		h := netwatch.Held{Number: number}
		if f.action == opens {
			h.Arg, h.Bits = f.path+1, unix.O_WRONLY|unix.O_RDWR|unix.O_CREAT
		}
		held = append(held, h)
	}
	return held
}

// Holds reports whether a thread is in one of these calls. It sleeps until the answer, although it is at work.
func Holds(thread int) bool {
	state, _ := os.ReadFile(fmt.Sprint("/proc/", thread, "/syscall")) // it may have ended
	var number int32
	_, err := fmt.Sscan(string(state), &number)
	_, found := fileCalls[number]
	return err == nil && found
}

// Answer answers a call if it is one of Calls. A move may take long, and runs in spawn. writes gets each path
// that the call is about to create, change or remove.
func (v *View) Answer(c *netwatch.Call, spawn func(func()) (started bool), writes func(path string)) (isOwn bool) {
	f, isOwn := fileCalls[c.Number()]
	switch {
	case !isOwn:
	case f.action != moves && f.action != links:
		v.checkCall(c, f, writes)
		c.Continue()
	case !spawn(func() { v.answerMove(c, f, writes) }):
		c.Continue()
	}
	return isOwn
}

func (v *View) checkCall(c *netwatch.Call, f fileCall, writes func(string)) {
	e := findEntry(c, f.path, f.at, f.action == opens || f.action == changes)
	if e == nil {
		return
	}
	defer e.close()
	if f.action == opens {
		const exclusive = unix.O_CREAT | unix.O_EXCL
		switch flags := c.Int(f.path + 1); {
		case flags&exclusive == exclusive, flags&unix.O_CREAT != 0 && !e.exists():
			f.action = creates
		case flags&unix.O_ACCMODE != unix.O_RDONLY && !e.is(unix.S_IFDIR):
			f.action = changes
		}
	}
	switch {
	case f.action == changes && (e.is(unix.S_IFREG) || e.is(unix.S_IFDIR)):
		writes(e.path)
		v.refusesContent(e)
	case f.action == creates && !e.exists(), f.action == removes && e.exists():
		writes(e.path)
		v.refusesName(e)
	case f.action == removes: // it may exist the next time
		writes(e.path)
	}
}

func (v *View) answerMove(c *netwatch.Call, f fileCall, writes func(string)) {
	m, second := move{view: v, isLink: f.action == links}, f.path+1
	if f.at {
		second++
	}
	if f.hasFlags {
		m.flags = uint(c.Int(second + 1))
	}
	m.from, m.to = findEntry(c, f.path, f.at, m.isLink && m.flags&unix.AT_SYMLINK_FOLLOW != 0), findEntry(c, second, f.at, false)
	defer m.from.close()
	defer m.to.close()
	if m.from != nil && m.to != nil {
		writes(m.from.path)
		writes(m.to.path)
	}
	if m.from != nil && m.to != nil && m.needsHelp() {
		c.Return(m.make())
	} else {
		c.Continue()
	}
}
