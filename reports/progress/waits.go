package progress

import (
	"cmp"
	"fmt"
	"io"
	"regexp"
	"strings"
	"sync"
	"time"

	"github.com/charmbracelet/x/ansi"
	"github.com/vbauerster/mpb/v8"
)

// Waits writes a line now and then while a wait for another program lasts. Short waits are not mentioned. It is safe
// for concurrent use.
type Waits struct {
	To    io.Writer
	Clean func(string) string // removes secrets and control characters

	mu      sync.Mutex
	written time.Time           // the last line
	said    map[string]waitLine // the last one about each kind of wait
	bars    *mpb.Progress       // lines go above them; nil while none are drawn
}

type waitLine struct {
	took  time.Duration
	quote string
}

const (
	shortWait      = 10 * time.Second
	longestSilence = time.Minute // lines become rarer as a wait goes on
	longestQuote   = 160         // characters of a program's output
)

var figures = regexp.MustCompile(`\d+`)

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
				w.write(w.Clean(name), waitLine{time.Since(began).Round(time.Second), w.quote(lastLine())})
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
	line = strings.TrimSpace(ansi.Strip(line))
	shown := []rune(w.Clean(line[strings.LastIndexByte(line, '\r')+1:])) // before a secret is cut in two
	if len(shown) > longestQuote {
		return string(shown[:longestQuote]) + "…"
	}
	return cmp.Or(string(shown), "no output so far")
}

// isNewsAfter reports whether a wait has lasted longer than any of its kind, and has other output or seems to hang.
func (l waitLine) isNewsAfter(last waitLine) bool {
	longer := l.took - last.took
	return longer > shortWait/2 && l.quote != last.quote || longer >= max(last.took, longestSilence)
}

// write writes the line of a wait if it is news, and there is no recent one of any wait. It ignores errors: a run does
// not fail because of its progress.
func (w *Waits) write(name string, line waitLine) {
	w.mu.Lock()
	defer w.mu.Unlock()
	kind := figures.ReplaceAllString(name, "") // server 2 starts as server 1 does
	if !line.isNewsAfter(w.said[kind]) || time.Since(w.written) < min(line.took/2, longestSilence) {
		return
	}
	if w.said == nil {
		w.said = map[string]waitLine{}
	}
	w.said[kind], w.written = line, time.Now()
	to := w.To
	if w.bars != nil {
		to = w.bars
	}
	_, _ = fmt.Fprintf(to, "Waiting for %s (%s): %s\n", name, line.took, line.quote)
}

// showAbove sets the bars that are being drawn. w may be nil.
func (w *Waits) showAbove(bars *mpb.Progress) {
	if w != nil {
		w.mu.Lock()
		defer w.mu.Unlock()
		w.bars = bars
	}
}
