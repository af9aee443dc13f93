package mysqlstore

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"

	"github.com/idemstorm/idemstorm/harness/store/mysql/binlog"
)

// logReader reads the files of the binary log of a server on this machine. Unlike a replica, it needs no session in the
// server and no goroutine.
type logReader struct {
	folder string
	done   logPosition // the end of the last successful read
}

type logPosition struct {
	file   string
	offset int64
}

// logEnds returns the end of each file of the log. The server appends only whole transactions, before it answers their
// COMMIT.
func logEnds(ctx context.Context, q querier) (ends []logPosition, err error) {
	err = eachRow(ctx, q, "SHOW BINARY LOGS", func(v []string) error {
		size, err := strconv.ParseInt(v[1], 10, 64)
		ends = append(ends, logPosition{v[0], size})
		return err
	})
	if err == nil && len(ends) == 0 {
		err = errors.New("the binary log has no file")
	}
	return ends, err
}

// read visits the events that were written since the last successful read. The first read visits none.
func (l *logReader) read(ctx context.Context, q querier, visit func(file string, e binlog.Event) error) error {
	ends, err := logEnds(ctx, q)
	if err != nil {
		return err
	}
	last := ends[len(ends)-1]
	if l.done.file == "" || l.done == last {
		l.done = last
		return nil
	}
	first := slices.IndexFunc(ends, func(end logPosition) bool { return end.file == l.done.file })
	if first < 0 || ends[first].offset < l.done.offset {
		return errors.New("the binary log was purged or reset; the service must not do that during a test")
	}
	from := l.done.offset
	for _, end := range ends[first:] {
		err := l.readFile(from, end, func(e binlog.Event) error {
			if err := ctx.Err(); err != nil {
				return err
			}
			return visit(end.file, e)
		})
		if err != nil {
			return fmt.Errorf("read the binary log: %w", err)
		}
		from = binlog.FirstEvent
	}
	l.done = last
	return nil
}

func (l *logReader) readFile(from int64, end logPosition, visit func(binlog.Event) error) error {
	file, err := os.Open(filepath.Join(l.folder, end.file))
	if err != nil {
		return err
	}
	defer file.Close()
	return binlog.Read(file, from, end.offset, visit)
}
