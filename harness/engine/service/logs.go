package service

import (
	"io"
	"math"
	"os"
	"regexp"
	"slices"
	"sort"
	"strings"
	"sync"
	"time"

	"github.com/idemstorm/idemstorm/harness/base/process"
	"github.com/idemstorm/idemstorm/harness/target"
	"github.com/idemstorm/idemstorm/harness/testbed"
)

// LogMark is a place in the log of a process.
type LogMark struct {
	Path   string
	Offset int64
}

// LogMarks are a moment in the logs of a service.
type LogMarks []LogMark

// MarkLogs notes where the logs of the servers end now.
func MarkLogs(bed *testbed.Testbed) LogMarks { return MarkLogsOf(bed.Replicas) }

// MarkLogsOf notes where the logs of some processes end now.
func MarkLogsOf(processes []*target.Replica) (marks LogMarks) {
	for _, replica := range processes {
		if info, err := os.Stat(replica.Log()); err == nil {
			marks = append(marks, LogMark{replica.Log(), info.Size()})
		}
	}
	return marks
}

// Since returns a few lines that were written after the marks: the error of one of the statements that have failed, or
// else from the last error on, or else the last lines.
func (marks LogMarks) Since(failed ...string) []string { return explaining(marks.Text(), failed...) }

// accessLine matches a line that only lists a request and its status, in the forms of Apache and of morgan.
var accessLine = regexp.MustCompile(`(?m)^(.*"[A-Z]+ /\S* HTTP/[\d.]+" \d{3}\b.*|[A-Z]+ /\S* \d{3} [\d.]+ ms.*)$`)

// explaining picks the lines of a log that may explain a finding.
func explaining(text string, failed ...string) []string {
	const all = math.MaxInt32
	plain := strings.Join(process.Tail(text, all), "\n") // without colours
	lines := withoutOtherStatements(process.Tail(accessLine.ReplaceAllString(plain, ""), all), failed)
	if around := aroundFailed(lines, failed); around != nil {
		return around
	}
	lines = process.Tail(strings.Join(lines, "\n"), shownLines)
	at := slices.IndexFunc(lines, func(line string) bool { return !traceLine.MatchString(line) })
	if at > 0 && process.LastError(lines[:at+1]) == at { // the end of a trace, which Python writes before its error
		return lines[at:]
	}
	return lines
}

// errorLine matches a line that reports an error, in plain words or as JSON.
var errorLine = regexp.MustCompile(`(?i)error|exception|panic|fatal|failed|"err"`)

// traceLine matches the lines of a stack trace, and the members of a printed object, which follow an error.
var traceLine = regexp.MustCompile(`^\s`)

// Errors returns the lines after the marks that report an error.
func (marks LogMarks) Errors() []string {
	const mostLines = 1000
	return slices.DeleteFunc(process.Tail(marks.Text(), mostLines), func(line string) bool {
		return !errorLine.MatchString(line) || traceLine.MatchString(line)
	})
}

// LastError is the last of Errors; "" for none.
func (marks LogMarks) LastError() string {
	if lines := marks.Errors(); len(lines) > 0 {
		return lines[len(lines)-1]
	}
	return ""
}

// Text returns what was written after the marks.
func (marks LogMarks) Text() string {
	var texts []string
	for _, m := range marks {
		texts = append(texts, m.read(math.MaxInt64))
	}
	return strings.Join(texts, "\n")
}

// shownLines is the number of log lines that explain a finding.
const shownLines = 3

// read returns the whole lines before an offset; "" if the log cannot be read, since it only explains a finding.
func (m LogMark) read(until int64) string {
	const most = 64 << 10
	file, err := os.Open(m.Path)
	if err != nil {
		return ""
	}
	defer file.Close()
	end, err := file.Seek(0, io.SeekEnd)
	if err != nil {
		return ""
	}
	until = min(until, end)
	from := max(m.Offset, until-most)
	data, _ := io.ReadAll(io.NewSectionReader(file, from, max(until-from, 0)))
	text := string(data) // a secret that is cut in two would not be recognised
	if until < end {
		text = text[:strings.LastIndex(text, "\n")+1]
	}
	if before := []byte{'\n'}; from > 0 {
		if _, _ = file.ReadAt(before, from-1); before[0] != '\n' {
			_, text, _ = strings.Cut(text, "\n")
		}
	}
	return text
}

// LogIndex tells when the lines of some logs were written. Services have no common format for their times.
type LogIndex struct {
	paths []string
	sizes [][]logSize // of each log, whenever it had grown
}

type logSize struct {
	at    time.Duration
	bytes int64
}

// indexEvery is how often the logs are measured, and also how long after an answer a line still belongs to it.
const indexEvery = 10 * time.Millisecond

// IndexLogs follows the logs of the servers until stop is called. Times count from zero.
func IndexLogs(bed *testbed.Testbed, zero time.Time) (stop func() *LogIndex) {
	ix := &LogIndex{sizes: make([][]logSize, len(bed.Replicas))}
	for _, replica := range bed.Replicas {
		ix.paths = append(ix.paths, replica.Log())
	}
	ix.measure(0)
	stopped := make(chan struct{})
	var following sync.WaitGroup
	following.Go(func() {
		tick := time.NewTicker(indexEvery)
		defer tick.Stop()
		for {
			select {
			case <-tick.C:
				ix.measure(time.Since(zero))
			case <-stopped:
				return
			}
		}
	})
	return func() *LogIndex {
		close(stopped)
		following.Wait()
		return ix
	}
}

func (ix *LogIndex) measure(at time.Duration) {
	for i, path := range ix.paths {
		var size int64
		if info, err := os.Stat(path); err == nil {
			size = info.Size()
		}
		if known := ix.sizes[i]; len(known) == 0 || size > known[len(known)-1].bytes {
			ix.sizes[i] = append(known, logSize{at, size})
		}
	}
}

// Grew reports whether a server has written anything.
func (ix *LogIndex) Grew() bool {
	return slices.ContainsFunc(ix.sizes, func(sizes []logSize) bool { return len(sizes) > 1 })
}

// During is Since for the lines that a server, from 1, wrote between two times.
func (ix *LogIndex) During(replica int, from, until time.Duration) []string {
	return explaining(ix.TextDuring(replica, from, until))
}

// TextDuring is all that a server wrote between two times.
func (ix *LogIndex) TextDuring(replica int, from, until time.Duration) string {
	if replica < 1 || replica > len(ix.paths) {
		return ""
	}
	sizes := ix.sizes[replica-1]
	after := func(t time.Duration) int { return sort.Search(len(sizes), func(i int) bool { return sizes[i].at > t }) }
	mark, end := LogMark{ix.paths[replica-1], sizes[max(after(from)-1, 0)].bytes}, int64(math.MaxInt64)
	if i := after(until + 2*indexEvery); i < len(sizes) {
		end = sizes[max(i-1, 0)].bytes
	}
	return mark.read(end)
}
