package evidence

import (
	"bufio"
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"io"
	"os"

	"golang.org/x/sys/unix"

	"github.com/idemstorm/idemstorm/harness/base/atomicfile"
)

// Save writes the set as JSON to path: whole or not at all.
func Save(path string, set Set) error { return SavePacked(path, set, nil) }

// SavePacked is Save with more replays, which follow those of the set. It takes what ReadPacked returns.
func SavePacked(path string, set Set, more *Replays) error {
	set.Schema = Schema
	return atomicfile.Write(path, func(w io.Writer) error { return encode(w, set, more) })
}

// encode writes the replays one by one. There may be one for each request, and encoding/json would hold their whole text
// several times.
func encode(to io.Writer, set Set, more *Replays) error {
	var text bytes.Buffer
	e := json.NewEncoder(&text)
	e.SetEscapeHTML(false)
	replays := set.Replays
	set.Replays = replays[:0]
	if err := e.Encode(set); err != nil {
		return err
	}
	const opening = `"replays":[`
	w := bufio.NewWriter(to) // Flush returns the first error
	var rest []byte
	n := len(replays) + more.Len()
	if n > 0 {
		at := bytes.Index(text.Bytes(), []byte(opening)) + len(opening)
		rest = bytes.Clone(text.Bytes()[at:])
		text.Truncate(at)
	}
	_, _ = text.WriteTo(w)
	var row Audit
	for i := range n {
		if i > 0 {
			text.WriteByte(',')
		}
		if i < len(replays) {
			row = replays[i]
		} else {
			row = more.At(i - len(replays))
		}
		if err := e.Encode(&row); err != nil {
			return err
		}
		text.Truncate(text.Len() - len("\n"))
		_, _ = text.WriteTo(w)
	}
	_, _ = w.Write(rest)
	return w.Flush()
}

// Load reads what Save wrote.
func Load(path string) (set Set, err error) { return load(path, nil) }

// LoadPacked is Load with the replays packed, and left out of the set: its list of them is empty where the file has one, and nil where it has none. They
// are nil then too.
func LoadPacked(path string) (set Set, replays *Replays, err error) {
	replays = new(Replays)
	if set, err = load(path, replays); err != nil || set.Replays == nil {
		return set, nil, err
	}
	return set, replays, nil
}

// load reads the replays into pack, unless it is nil.
func load(path string, pack *Replays) (Set, error) {
	file, err := os.Open(path)
	if err != nil {
		return Set{}, fmt.Errorf("load evidence: %w", err)
	}
	defer file.Close()
	info, err := file.Stat()
	if err != nil || info.Size() == 0 {
		return Set{}, fmt.Errorf("load evidence from %s: the file is empty: %w", path, cmp.Or(err, io.ErrUnexpectedEOF))
	}
	data, err := unix.Mmap(int(file.Fd()), 0, int(info.Size()), unix.PROT_READ, unix.MAP_PRIVATE)
	if err != nil {
		return Set{}, fmt.Errorf("load evidence from %s: %w", path, err)
	}
	defer func() { _ = unix.Munmap(data) }()
	set, err := decode(path, data, pack, func(read []byte) { _ = unix.Madvise(read, unix.MADV_DONTNEED) }) // without it there is more memory in use
	if err == nil && set.Schema != Schema {
		err = fmt.Errorf("schema %d, this version reads %d", set.Schema, Schema)
	}
	if err != nil {
		return set, fmt.Errorf("load evidence from %s: %w", path, err)
	}
	return set, nil
}
