package postgres

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"syscall"
)

// ErrNoSmallDisk is returned, wrapped, on a machine where this program may not mount a disk.
var ErrNoSmallDisk = errors.New("a small disk for PostgreSQL cannot be mounted here (it takes Linux, and root, CAP_SYS_ADMIN or user namespaces for everyone)")

const (
	tablespace       = "small"
	createTablespace = `CREATE TABLESPACE ` + tablespace + ` LOCATION '%s'`
	onTablespace     = createDatabase + ` TABLESPACE ` + tablespace
)

// smallDisk is a file system in memory for the cluster's databases, which can be full. It is mounted below the cluster's folder, in a mount
// namespace that only the cluster's own processes see. The write-ahead log and the system's catalogs are elsewhere, so that a full disk is
// an error for clients that write, and no crash.
type smallDisk struct {
	namespace namespace
	path      string // where it is mounted
	size      int64  // bytes
}

func newSmallDisk(folder *folder, size int64, account *account) (*smallDisk, error) {
	namespace, err := newNamespace()
	if err != nil {
		return nil, fmt.Errorf("%w: %w", ErrNoSmallDisk, err)
	}
	d := &smallDisk{namespace: namespace, path: filepath.Join(folder.path, "disk"), size: size}
	err = namespace.do(func() error {
		if err := os.Mkdir(d.path, 0o700); err != nil {
			return err
		}
		if err := namespace.mount(d.path, size, account); err != nil {
			return err
		}
		return account.createFolder(namespace.accessPath(d.space()))
	})
	if err != nil {
		namespace.close()
		return nil, fmt.Errorf("%w: %w", ErrNoSmallDisk, err)
	}
	return d, nil
}

// space is the folder of the tablespace.
func (d *smallDisk) space() string { return filepath.Join(d.path, "space") }

// FillDisk fills the small disk completely. Until FreeDisk, a statement that needs a new page fails with SQLSTATE 53100.
func (c *Cluster) FillDisk() error {
	if c.disk == nil {
		return ErrNoSmallDisk
	}
	if err := c.disk.namespace.do(c.disk.fill); err != nil {
		return fmt.Errorf("fill the small disk: %w", err)
	}
	return nil
}

// FreeDisk undoes FillDisk. It does nothing if the disk was not filled.
func (c *Cluster) FreeDisk() error {
	if c.disk == nil {
		return ErrNoSmallDisk
	}
	err := c.disk.namespace.do(func() error { return os.Remove(c.disk.fillFile()) })
	if err != nil && !errors.Is(err, os.ErrNotExist) {
		return fmt.Errorf("free the small disk: %w", err)
	}
	return nil
}

// fillFile is the file that takes all free space.
func (d *smallDisk) fillFile() string { return d.namespace.accessPath(filepath.Join(d.path, "filler")) }

// pageSize is the unit in which a file system in memory gives out space, in bytes.
const pageSize = 4096

// fill writes large pieces while they fit, and then single pages.
func (d *smallDisk) fill() error {
	file, err := os.OpenFile(d.fillFile(), os.O_CREATE|os.O_WRONLY|os.O_APPEND, 0o600)
	if err != nil {
		return err
	}
	defer file.Close()
	for _, size := range []int64{1 << 20, pageSize} {
		piece := make([]byte, size)
		for written := int64(0); err == nil; written += size {
			if written > d.size {
				return fmt.Errorf("%s takes more than its %d bytes", d.path, d.size)
			}
			_, err = file.Write(piece)
		}
		if !errors.Is(err, syscall.ENOSPC) {
			return err
		}
		err = nil
	}
	return nil
}

// HasSmallDisk reports whether the cluster was started with Options.SmallDisk.
func (c *Cluster) HasSmallDisk() bool { return c.disk != nil }
