package progress

import (
	"cmp"
	"fmt"
	"io"
	"regexp"
	"strings"
	"sync"
	"time"

	"github.com/vbauerster/mpb/v8"
)

// Waits writes a line now and then while a wait for another program lasts. Short waits are not mentioned. It is safe
// for concurrent use.
type Waits struct {
	To    io.Writer
	Clean func(string) string // removes secrets and control characters

	mu      sync.Mutex
	written time.Time     // the last line
	bars    *mpb.Progress // lines go above them; nil while none are drawn
}

const (
	shortWait      = 10 * time.Second
	longestSilence = time.Minute // lines become rarer as a wait goes on
	longestQuote   = 160         // characters of a program's output
)

var style = regexp.MustCompile(`\x1b\[[0-9;?]*[A-Za-z]`)

// Begin follows a wait until end is called.
func (w *Waits) Begin(name string, lastLine func() string) (end func()) {
	began, stop := time.Now(), make(chan struct{})
	var following sync.WaitGroup
	following.Go(func() {
		tick := time.NewTicker(shortWait)
		defer tick.Stop()
		for {
			select {
			case <-stop:
				return
			case <-tick.C:
				took := time.Since(began)
				w.write(took, fmt.Sprintf("Waiting for %s (%s): %s\n", w.Clean(name), took.Round(time.Second), w.quote(lastLine())))
			}
		}
	})
	return func() {
		close(stop)
		following.Wait()
	}
}

// quote is a line of output as a terminal would show it in the end, without its styles.
func (w *Waits) quote(line string) string {
	line = strings.TrimSpace(style.ReplaceAllString(line, ""))
	shown := []rune(w.Clean(line[strings.LastIndexByte(line, '\r')+1:])) // before a secret is cut in two
	if len(shown) > longestQuote {
		return string(shown[:longestQuote]) + "…"
	}
	return cmp.Or(string(shown), "no output so far")
}

// write writes the line of a wait that has taken some time, unless there is a recent one of any wait. It ignores
// errors: a run does not fail because of its progress.
func (w *Waits) write(took time.Duration, line string) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if time.Since(w.written) < min(took/2, longestSilence) {
		return
	}
	w.written = time.Now()
	to := w.To
	if w.bars != nil {
		to = w.bars
	}
	_, _ = io.WriteString(to, line)
}

// showAbove sets the bars that are being drawn. w may be nil.
func (w *Waits) showAbove(bars *mpb.Progress) {
	if w != nil {
		w.mu.Lock()
		defer w.mu.Unlock()
		w.bars = bars
	}
}
