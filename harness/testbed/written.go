package testbed

import (
	"bytes"
	"context"
	"io"
	"maps"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/google/uuid"

	"github.com/idemstorm/idemstorm/harness/base/process"
	"github.com/idemstorm/idemstorm/harness/sandbox/seal"
)

// This file tells what the files are that a service writes in its shared view: pid files, logs, or data.

// writtenFile is the state of a path. A write to an open file shows only in its size and its time.
type writtenFile struct {
	seal.Written
	layer    string // where the view keeps it
	isFile   bool   // false for a folder, and for what is gone
	size     int64
	modified int64
}

// writtenFiles are by their paths. complete is false without a view, and if there were too many.
func (b *Testbed) writtenFiles() (files map[string]writtenFile, complete bool) {
	if b.view == nil {
		return nil, false
	}
	written, complete := b.network.Written()
	isShared := b.view.PassesThrough()
	files = map[string]writtenFile{}
	for path, w := range written {
		area, name, found := b.view.AreaOf(path)
		if !found || isShared(path) {
			continue
		}
		f := writtenFile{Written: w, layer: filepath.Join(area.Written, name)}
		if info, err := os.Lstat(f.layer); err == nil && info.Mode().IsRegular() {
			f.isFile, f.size, f.modified = true, info.Size(), info.ModTime().UnixNano()
		}
		files[path] = f
	}
	return files, complete
}

// read returns some bytes from an offset. A file that cannot be read has none.
func (f writtenFile) read(offset, most int64) []byte {
	file, err := os.Open(f.layer)
	if err != nil {
		return nil
	}
	defer file.Close()
	content, _ := io.ReadAll(io.NewSectionReader(file, offset, most))
	return content
}

var number = regexp.MustCompile(`\d+`)

// isPidFile reports whether the first number in a short file is the id of the process that has written it. If the path
// has that id too, no other process will meet the file.
func (f writtenFile) isPidFile(path string) bool {
	const short = 256
	pid := strconv.Itoa(f.By)
	if !f.isFile || f.size > short || slices.Contains(number.FindAllString(filepath.Base(path), -1), pid) {
		return false
	}
	return string(number.Find(f.read(0, short))) == pid
}

// NotePidFiles remembers the pid files that the service has now. A rewind may remove them.
func NotePidFiles(b *Testbed) {
	files, _ := b.writtenFiles() // a part may have them
	for path, f := range files {
		if f.isPidFile(path) {
			b.viewHabits().pidFiles.Store(path, true)
		}
	}
}

func (b *Testbed) isPidFile(path string) bool {
	_, is := b.viewHabits().pidFiles.Load(path)
	return is
}

// storesInFiles reports whether a store or the evidence lies in the view.
func (b *Testbed) storesInFiles() bool {
	file := b.Target.Evidence.File
	return UsesDatabaseFile(b) || len(b.namedDatabases()) > 0 || file.Path != "" && !file.Stdout()
}

// writesOnlyLogs sends a request to the first server, and reports whether it has worked and has changed no other file.
// What a server compiles, it has compiled during earlier requests.
func (b *Testbed) writesOnlyLogs(ctx context.Context, request func() (worked bool)) bool {
	before, _ := b.writtenFiles() // the later list is incomplete too
	b.setup.atFirst.Store(true)
	worked := request()
	b.setup.atFirst.Store(false)
	changed, complete := b.writtenFiles()
	maps.DeleteFunc(changed, func(path string, f writtenFile) bool { return f == before[path] || b.isPidFile(path) })
	if !worked || !complete {
		return false
	}
	return len(changed) == 0 || len(b.Target.Evidence.Command) == 0 && b.areLogs(ctx, changed) // a command may read a log
}

// areLogs asks the first server for a page that does not exist. A log of requests then gets the name of that page.
func (b *Testbed) areLogs(ctx context.Context, files map[string]writtenFile) bool {
	const loggedWithin, mostBytes = time.Second, 1 << 20
	all := slices.Collect(maps.Values(files))
	if slices.ContainsFunc(all, func(f writtenFile) bool { return !f.isFile }) {
		return false
	}
	page := "idemstorm-" + uuid.NewString()
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, strings.TrimSuffix(b.URLs()[0], "/")+"/"+page, nil)
	if err != nil {
		return false
	}
	client := newSetupClient()
	defer client.CloseIdleConnections()
	client.Timeout = setupWithin
	answer, err := client.Do(request)
	if err != nil {
		return false
	}
	_ = answer.Body.Close() // it was not read
	ctx, cancel := context.WithTimeout(ctx, loggedWithin)
	defer cancel()
	lacksPage := func(f writtenFile) bool { return !bytes.Contains(f.read(f.size, mostBytes), []byte(page)) }
	return process.Poll(ctx, nil, func() bool { return !slices.ContainsFunc(all, lacksPage) }) == nil
}
