package store

import (
	"cmp"
	"context"
	"sync"
	"time"
)

// Limited is a Path that can tell when its process needs something that the store of a test lacks.
type Limited interface {
	// Unsupported returns a sentence with the remedy; "" for none. sure is false if the process may do without.
	Unsupported() (why string, sure bool)
}

// Unsupported is that of the first Limited path that has one. A sure one comes first.
func (s *Set) Unsupported() (why string, sure bool) {
	for _, r := range s.Routes() {
		if path, is := r.Path.(Limited); is {
			if text, sure := path.Unsupported(); sure {
				return text, true
			} else if why == "" {
				why = text
			}
		}
		why = cmp.Or(why, r.Certificate.Refusal(r.To.Driver.Title))
	}
	return why, false
}

// UntilUnsupported returns a context that ends once Unsupported is sure. Such a client would try again for ever.
func (s *Set) UntilUnsupported(ctx context.Context) (_ context.Context, stop func()) {
	const lookEvery = 200 * time.Millisecond
	ctx, cancel := context.WithCancel(ctx)
	var looking sync.WaitGroup
	looking.Go(func() {
		defer cancel()
		for sure := false; !sure; _, sure = s.Unsupported() {
			select {
			case <-time.After(lookEvery):
			case <-ctx.Done():
				return
			}
		}
	})
	return ctx, func() { cancel(); looking.Wait() }
}
