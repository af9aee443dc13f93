package shortcut

import (
	"context"
	"runtime"
)

// serversOfTestbed may always start together.
const serversOfTestbed = 3

// AwaitSeat makes a start wait for those of other testbeds, if it must run a launcher that earlier starts could leave out.
// For example, nine compilers on two cores all take so long that no start ends in time. The caller must call leave.
func (u *Use) AwaitSeat(ctx context.Context, name string) (leave func(), err error) {
	if u == nil || u.allows() {
		return func() {}, nil
	}
	kept, _ := u.book.commands.Load(name)
	of, found := kept.(*command)
	if !found || len(of.known()) == 0 {
		return func() {}, nil
	}
	select {
	case of.seats <- struct{}{}:
		return func() { <-of.seats }, nil
	case <-ctx.Done():
		return nil, ctx.Err()
	}
}

func newSeats() chan struct{} { return make(chan struct{}, max(serversOfTestbed, runtime.NumCPU())) }
