package shortcut

import (
	"context"
	"errors"
	"testing"
	"testing/synctest"
)

func TestOnlyStartsThatRunAKnownLauncherTakeTurns(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var book Book
		web := &command{seats: newSeats(), programs: []*program{{}}}
		book.commands.Store("web", web)
		book.commands.Store("direct", &command{seats: web.seats})
		_, short := book.Open(t.Context())
		_, whole := book.Open(t.Context())
		whole.Forbid()
		sit := func(u *Use, name string) (leave func()) {
			leave, err := u.AwaitSeat(t.Context(), name)
			if err != nil {
				t.Error(err)
			}
			return leave
		}
		var leave func()
		for range cap(web.seats) {
			leave = sit(whole, "web")
		}
		sit(nil, "web")
		sit(short, "web")
		sit(whole, "direct")
		sit(whole, "unknown")

		ended, cancel := context.WithCancel(t.Context())
		cancel()
		if _, err := whole.AwaitSeat(ended, "web"); !errors.Is(err, context.Canceled) {
			t.Errorf("after the end of its stage: %v", err)
		}

		seated := make(chan func(), 1)
		go func() { seated <- sit(whole, "web") }()
		synctest.Wait()
		if len(seated) > 0 {
			t.Fatal("a start has begun, although all seats were taken")
		}
		leave()
		<-seated
	})
}
