package sqlite

import (
	"os"
	"sync"

	"golang.org/x/sys/unix"
)

// The bytes of a database on which SQLite takes its locks; see sqlite.org/fileformat2.html, "The Lock-Byte Page".
const (
	pendingByte  = 1 << 30         // each connection reads it first
	reservedByte = pendingByte + 1 // each writer of a database without a write-ahead log takes it
)

// locks are those of this program, by path. Its testbeds share them.
var locks = struct {
	sync.Mutex
	held map[string]*lock
}{held: map[string]*lock{}}

type lock struct {
	file  *os.File
	users int
}

// lockDatabase makes SQLite refuse to write a database, and changes nothing in it. With a write-ahead log, SQLite then
// refuses each new connection.
func lockDatabase(path string) (release func(), err error) {
	locks.Lock()
	defer locks.Unlock()
	l := locks.held[path]
	if l == nil {
		l = new(lock)
		if l.file, err = openLocked(path); err != nil {
			return nil, err
		}
		locks.held[path] = l
	}
	l.users++
	return func() {
		locks.Lock()
		defer locks.Unlock()
		if l.users--; l.users == 0 {
			delete(locks.held, path)
			_ = l.file.Close() // nothing was written
		}
	}, nil
}

func openLocked(path string) (*os.File, error) {
	const writeVersionAt, withLog = 18, 2
	mode, region := os.O_RDONLY, unix.Flock_t{Type: unix.F_RDLCK, Start: reservedByte, Len: 1}
	if begin, _ := readFile(path, writeVersionAt+1); len(begin) > writeVersionAt && begin[writeVersionAt] == withLog {
		mode, region = os.O_RDWR, unix.Flock_t{Type: unix.F_WRLCK, Start: pendingByte, Len: 1}
	}
	file, err := os.OpenFile(path, mode, 0)
	if err != nil {
		return nil, err
	}
	if err := unix.FcntlFlock(file.Fd(), setOwnLock, &region); err != nil {
		_ = file.Close() // nothing was written
		return nil, err
	}
	return file, nil
}
