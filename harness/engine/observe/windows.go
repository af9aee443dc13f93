package observe

import (
	"context"
	"time"

	"github.com/idemstorm/idemstorm/harness/judge/effect"
)

// Windows opens and reads the windows of an observer. Only the caller of Open gets it, so a probe that has the observer
// cannot drop the changes of an operation. The zero value has empty windows.
type Windows struct{ o *Observer }

// Begin drops the changes so far.
func (w Windows) Begin(ctx context.Context) {
	if w.o.Active() {
		w.o.begin(ctx)
	}
}

// Reopen is Begin for a window that has some changes already.
func (w Windows) Reopen(ctx context.Context, changes []effect.Change) {
	if w.o != nil {
		w.o.reopen(ctx, changes)
	}
}

// Changes returns what the open window has so far.
func (w Windows) Changes(ctx context.Context) effect.Window {
	if !w.o.Active() {
		return effect.Window{Kind: effect.Tested, End: time.Now()}
	}
	return w.o.window(ctx, effect.Tested)
}

// Take returns the open window, and opens the next window.
func (w Windows) Take(ctx context.Context) effect.Window {
	if w.o == nil {
		return w.Changes(ctx)
	}
	return w.o.take(ctx, effect.Tested)
}
