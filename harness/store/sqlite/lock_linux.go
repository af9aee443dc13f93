package sqlite

import "golang.org/x/sys/unix"

// setOwnLock takes a lock that lasts until its own descriptor is closed. An ordinary one ends with any descriptor of
// the file.
const setOwnLock = unix.F_OFD_SETLK
