package userdata

import (
	"archive/tar"
	"archive/zip"
	"bytes"
	"compress/bzip2"
	"compress/gzip"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"strings"

	"github.com/klauspost/compress/zstd"

	"github.com/idemstorm/idemstorm/harness/base/textfile"
	"github.com/idemstorm/idemstorm/harness/store"
)

const (
	mostLayers = 5 // as in dump.sql.gz inside backup.tar.gz
	mostFiles  = 20_000
)

// readDump reads a file or a folder, and takes off what has packed it.
func readDump(ctx context.Context, file string) (o store.Origin, err error) {
	o.File = file
	var found members
	if err := found.addAll(os.DirFS(filepath.Dir(file)), filepath.Base(file)); err != nil {
		return o, err
	}
	for range mostLayers {
		if len(found.files) != 1 {
			o.Files = found.files
			return o, nil
		}
		var name string
		for only := range found.files {
			name = only
		}
		content, inside := found.files[name], members{}
		packed, err := inside.unpack(ctx, name, content)
		switch {
		case errors.Is(err, io.ErrUnexpectedEOF), errors.Is(err, io.EOF), errors.Is(err, zip.ErrFormat):
			return o, store.ErrCutShort
		case errors.Is(err, store.ErrTooLarge):
			return o, err
		case err != nil:
			return o, fmt.Errorf("%w; unpack it yourself, or make the dump again", err)
		case !packed:
			o.Dump, err = decode(content)
			o.Files = map[string][]byte{name: o.Dump}
			return o, err
		}
		found = inside
	}
	return o, errors.New("it is packed many times over; unpack it")
}

func decode(content []byte) ([]byte, error) {
	text, err := textfile.Decode(content)
	switch {
	case err == nil:
		return text, nil
	case len(content)%2 != 0:
		return nil, store.ErrCutShort
	}
	return nil, errors.New("saving it as UTF-16 has damaged it, as > does in PowerShell; let the dump tool write the file itself")
}

// members are the files of a folder or an archive.
type members struct {
	files map[string][]byte
	size  int
}

func (m *members) add(name string, content io.Reader) error {
	data, err := io.ReadAll(io.LimitReader(content, int64(store.LargestData-m.size+1)))
	if m.files == nil {
		m.files = map[string][]byte{}
	}
	m.files[name] = data
	m.size += len(data)
	switch {
	case m.size > store.LargestData:
		return store.ErrTooLarge
	case len(m.files) > mostFiles:
		return fmt.Errorf("it has more than %d files; name the dump itself", mostFiles)
	}
	return err
}

// isHidden is true for what file managers add to a folder or an archive.
func isHidden(name string) bool { return strings.HasPrefix(path.Base(name), ".") }

func (m *members) addAll(files fs.FS, root string) error {
	return fs.WalkDir(files, root, func(name string, entry fs.DirEntry, err error) error {
		if err != nil || !entry.Type().IsRegular() || name != root && isHidden(name) {
			return err
		}
		file, err := files.Open(name)
		if err != nil {
			return err
		}
		defer file.Close()
		return m.add(name, file)
	})
}

func (m *members) addTar(archive *tar.Reader) error {
	for {
		header, err := archive.Next()
		if errors.Is(err, io.EOF) {
			return nil
		}
		if err == nil && header.Typeflag == tar.TypeReg && !isHidden(header.Name) {
			err = m.add(path.Clean("/" + header.Name)[1:], archive)
		}
		if err != nil {
			return err
		}
	}
}

// unpack adds what a file holds. Its first bytes tell whether it is packed, and how.
func (m *members) unpack(ctx context.Context, name string, content []byte) (packed bool, err error) {
	const tarMarkAt = 257
	has := func(at int, mark string) bool { return bytes.HasPrefix(content[min(at, len(content)):], []byte(mark)) }
	in := bytes.NewReader(content)
	var out io.Reader
	switch {
	case has(0, "\x1f\x8b"):
		out, err = gzip.NewReader(in)
	case has(0, "BZh"):
		out = bzip2.NewReader(in)
	case has(0, "\x28\xb5\x2f\xfd"):
		out, err = zstd.NewReader(in, zstd.WithDecoderConcurrency(1)) // so it has no goroutine to end
	case has(0, "\xfd7zXZ"):
		out, err = unpackWith(ctx, "xz", in)
	case has(0, "\x04\x22\x4d\x18"):
		out, err = unpackWith(ctx, "lz4", in)
	case has(0, "PK\x03\x04"):
		archive, err := zip.NewReader(in, in.Size())
		if err != nil {
			return true, err
		}
		return true, m.addAll(archive, ".")
	case has(tarMarkAt, "ustar\x00"), has(tarMarkAt, "ustar  \x00"):
		return true, m.addTar(tar.NewReader(in))
	default:
		return false, nil
	}
	if err != nil {
		return true, err
	}
	return true, m.add(strings.TrimSuffix(name, path.Ext(name)), out)
}

func unpackWith(ctx context.Context, program string, in io.Reader) (io.Reader, error) {
	cmd := exec.CommandContext(ctx, program, "-dc")
	cmd.Stdin = in
	out, err := store.RunExport(cmd)
	return bytes.NewReader(out), err
}
