package wire

import (
	"fmt"
	"time"
)

// State is the coarse condition of a path.
type State uint8

const (
	// Pass lets everything through, shaped by the lanes. It is the zero value.
	Pass State = iota
	// Refuse resets every connection at once and every new one as it arrives.
	// The listener stays open, so that no other process can take the port. A client
	// sees "connection reset" where a closed port says "connection refused".
	Refuse
	// Hang holds every byte in both directions without closing anything. New
	// connections are accepted and stay silent. When the link heals, the held bytes
	// pass, as they do when a network comes back.
	Hang
	// ResetBusy resets a connection as soon as something that its client sent was
	// forwarded. The server most likely acts on it, and its answer is lost. Some
	// clients (pgx) then send a CancelRequest, which may still stop the statement.
	ResetBusy
)

// String names the state as reports do.
func (s State) String() string {
	names := [...]string{"pass", "refuse", "hang", "reset-busy"}
	if int(s) < len(names) {
		return names[s]
	}
	return fmt.Sprintf("state(%d)", uint8(s))
}

// Lane shapes one direction of every connection. The zero value shapes nothing.
type Lane struct {
	Hold      bool          // keep all bytes, silently, until this is false again
	Delay     time.Duration // added to every chunk of bytes; order is kept
	Jitter    time.Duration // uniform in [0, Jitter), added to Delay
	Bandwidth int64         // bytes per second and connection; 0 is unlimited
}

// Flap alternates a link between its fault (Bad) and a clean path (Good),
// beginning with the fault. It is off unless both are positive.
type Flap struct {
	Bad, Good time.Duration
}

// Link is the condition of the path between clients and server. The zero
// value is a clean path. A half-open path is one lane with Hold set.
type Link struct {
	State State
	Up    Lane // client to server
	Down  Lane // server to client
	Flap  Flap
}

// Validate returns an error for a link that no path can have.
func (l Link) Validate() error {
	if l.State > ResetBusy {
		return fmt.Errorf("link: unknown %v", l.State)
	}
	for _, lane := range []Lane{l.Up, l.Down} {
		if lane.Delay < 0 || lane.Jitter < 0 || lane.Bandwidth < 0 {
			return fmt.Errorf("link: negative delay, jitter or bandwidth in %+v", lane)
		}
	}
	if (l.Flap.Bad > 0) != (l.Flap.Good > 0) || l.Flap.Bad < 0 || l.Flap.Good < 0 {
		return fmt.Errorf("link: flap needs a positive bad and a positive good time, got %v and %v", l.Flap.Bad, l.Flap.Good)
	}
	return nil
}

// linkState is the link in force. changed is closed when another one takes its place,
// so that everything that waits because of this one looks again.
type linkState struct {
	state    State
	up, down Lane
	changed  chan struct{}
}
