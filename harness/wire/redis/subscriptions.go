package rediswire

import (
	"bytes"
	"strings"
)

// version is the protocol that a client has asked for. In RESP3, messages are pushes, so other commands go on beside a
// subscription.
type version struct{ hasPushes bool }

func (v *version) follow(args []string) {
	switch {
	case len(args) > 1 && strings.EqualFold(args[0], "HELLO"):
		v.hasPushes = args[1] == "3"
	case len(args) == 1 && strings.EqualFold(args[0], "RESET"):
		v.hasPushes = false
	}
}

func (v version) startsStream(args []string) bool {
	return startsStream(args) && !(v.hasPushes && isSubscription(strings.ToUpper(args[0])))
}

// startsStream tells the commands after which replies may not answer commands one by one.
func startsStream(args []string) bool {
	if len(args) == 0 {
		return false
	}
	switch strings.ToUpper(args[0]) {
	case "SUBSCRIBE", "PSUBSCRIBE", "SSUBSCRIBE", "MONITOR", "SYNC", "PSYNC":
		return true
	case "CLIENT":
		return len(args) > 1 && strings.EqualFold(args[1], "REPLY")
	}
	return false
}

// isSubscription takes the name of a command in upper case. It includes those that end a subscription.
func isSubscription(name string) bool { return strings.HasSuffix(name, "SUBSCRIBE") }

// isConfirmation reports whether a push answers the oldest open command. A subscription gets no other reply.
func (s *session) isConfirmation(push []byte) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	if len(s.sent) == 0 {
		return false
	}
	name, lines := s.sent[0].command.Name(), bytes.SplitN(push, []byte("\r\n"), 4)
	return isSubscription(name) && len(lines) == 4 && bytes.EqualFold(lines[2], []byte(name))
}
