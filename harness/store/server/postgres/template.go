package postgres

import (
	"archive/tar"
	"bytes"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"syscall"
)

// template is the data folder as initdb leaves it, in an archive in the cache. Unpacking it takes a fraction of initdb's time.
//
// The first entry, originFile, says which programs made it, and the last one, endFile, that the archive is complete. Only the user who made
// the template can read it, since it holds the superuser's password. Each cluster gets its own password after the first start.
type template struct {
	path   string
	origin string // initdb, the server, the arguments
}

const (
	originFile = "idemstorm-origin"
	endFile    = "idemstorm-end"
)

// errNoTemplate means that there is none, or one of another PostgreSQL.
var errNoTemplate = errors.New("no template for this PostgreSQL")

// newTemplate is the template for the binaries in binDir, which may not exist yet. After an update of PostgreSQL a new one replaces it.
func newTemplate(cache, binDir string, arguments []string) (template, error) {
	origin := strings.Join(arguments, " ")
	for _, program := range []string{"initdb", "postgres"} {
		path := filepath.Join(binDir, program)
		info, err := os.Stat(path)
		if err != nil {
			return template{}, fmt.Errorf("identify PostgreSQL: %w", err)
		}
		origin += fmt.Sprintf("\n%s %d %d", path, info.Size(), info.ModTime().UnixNano())
	}
	sum := sha256.Sum256([]byte(binDir + strings.Join(arguments, " "))) // two releases of Idemstorm may share the cache
	return template{path: filepath.Join(cache, "initdb-"+hex.EncodeToString(sum[:8])+".tar"), origin: origin}, nil
}

// unpack fills a new data folder and returns the superuser's password. After an error the folder may be incomplete.
func (t template) unpack(ctx context.Context, account *account, data string) (password string, err error) {
	file, err := os.Open(t.path)
	if err != nil {
		return "", errNoTemplate
	}
	defer file.Close()
	archive := tar.NewReader(file)
	first, err := archive.Next()
	if err != nil || first.Name != originFile {
		return "", errNoTemplate
	}
	text, err := io.ReadAll(archive)
	if err != nil {
		return "", fmt.Errorf("read %s: %w", t.path, err)
	}
	password, origin, _ := strings.Cut(string(text), "\n")
	if origin != t.origin {
		return "", errNoTemplate
	}
	if err := account.createFolder(data); err != nil {
		return "", err
	}
	content := &templateData{Reader: archive, buffer: make([]byte, 1<<18)}
	for {
		entry, err := archive.Next()
		if err := errors.Join(err, ctx.Err()); err != nil {
			return "", fmt.Errorf("unpack %s: %w", t.path, err)
		}
		if entry.Name == endFile {
			return password, nil
		}
		path := filepath.Join(data, entry.Name)
		if entry.Typeflag == tar.TypeDir {
			err = account.createFolder(path)
		} else {
			err = account.writeFile(path, content)
		}
		if err != nil {
			return "", err
		}
	}
}

// templateData holds the contents of the files in a template, one after another. Most of the write-ahead log is zeros, which become a hole in the file.
type templateData struct {
	io.Reader
	buffer []byte
}

var zeros [1 << 18]byte

// WriteTo implements io.WriterTo, so that io.Copy makes no buffer for each file.
func (c *templateData) WriteTo(w io.Writer) (written int64, err error) {
	file, ok := w.(*os.File)
	if !ok {
		return 0, errors.New("the contents of a template belong into a file")
	}
	for {
		n, end := c.Read(c.buffer)
		if written += int64(n); bytes.Equal(c.buffer[:n], zeros[:n]) {
			_, err = file.Seek(int64(n), io.SeekCurrent)
		} else {
			_, err = file.Write(c.buffer[:n])
		}
		switch {
		case err != nil:
			return written, err
		case end == io.EOF:
			return written, file.Truncate(written)
		case end != nil:
			return written, end
		}
	}
}

// pack makes the template from a data folder that no server has used. Other programs see the whole file or none, also after a crash of the
// machine. If several programs pack at once, one of them writes the file.
func (t template) pack(data, password string) error {
	part := t.path + ".part"
	file, err := os.OpenFile(part, os.O_CREATE|os.O_RDWR, 0o600)
	if err != nil {
		return fmt.Errorf("keep a template: %w", err)
	}
	defer file.Close()
	if syscall.Flock(int(file.Fd()), syscall.LOCK_EX|syscall.LOCK_NB) != nil {
		return nil
	}
	locked, err := file.Stat()
	if err != nil {
		return fmt.Errorf("keep a template: %w", err)
	}
	if named, err := os.Stat(part); err != nil || !os.SameFile(locked, named) {
		return nil // another program has finished it since it was opened
	}
	if err := errors.Join(file.Truncate(0), t.write(file, data, password), file.Sync()); err != nil {
		return errors.Join(fmt.Errorf("keep a template: %w", err), os.Remove(part))
	}
	return os.Rename(part, t.path)
}

func (t template) write(to io.Writer, data, password string) error {
	archive := tar.NewWriter(to)
	text := password + "\n" + t.origin
	if err := archive.WriteHeader(&tar.Header{Name: originFile, Mode: 0o600, Size: int64(len(text))}); err != nil {
		return err
	}
	if _, err := io.WriteString(archive, text); err != nil {
		return err
	}
	if err := archive.AddFS(os.DirFS(data)); err != nil {
		return err
	}
	return errors.Join(archive.WriteHeader(&tar.Header{Name: endFile, Mode: 0o600}), archive.Close())
}
