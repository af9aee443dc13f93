package verdict

import "strings"

// Network says whether the service ran in the sealed network, and on which files. It is zero for the bundled server, and in results of
// earlier releases.
type Network struct {
	Sealed    bool     `json:"sealed"`
	Why       string   `json:"why,omitempty"`       // it was not sealed, and how to change that
	Command   string   `json:"command,omitempty"`   // the part of Why that the user must copy into a shell
	Guarded   bool     `json:"guarded,omitempty"`   // it was not sealed, but unnamed connections were refused
	Allowed   []string `json:"allowed,omitempty"`   // as the target file names them
	Downloads []string `json:"downloads,omitempty"` // host:port that the service reached before it was ready
	Unnamed   []string `json:"unnamed,omitempty"`   // what is not checked of the connections that the target file does not name

	View     bool     `json:"view,omitempty"`     // the service wrote to a copy-on-write view of the user's files
	Writable []string `json:"writable,omitempty"` // files and folders under allow, whose writes are real
	NoView   string   `json:"no_view,omitempty"`  // why it got none, although its target file asks for a seal
	Changed  []string `json:"changed,omitempty"`  // files of the user that have changed meanwhile
}

// Or is n, unless that is zero.
func (n Network) Or(other Network) Network {
	if n.Sealed || n.Why != "" {
		return n
	}
	return other
}

// String is one line for people; "" for the zero value.
func (n Network) String() string {
	switch {
	case n.Guarded:
		return "Network: not sealed, but unnamed connections are refused: " + n.Why
	case n.Why != "":
		return "Network: not sealed: " + n.Why
	case !n.Sealed:
		return ""
	}
	line := "Network: sealed"
	if len(n.Allowed) > 0 {
		line += ", except for " + strings.Join(n.Allowed, ", ")
	}
	if len(n.Downloads) > 0 {
		line += "; before it was ready, the service reached " + strings.Join(n.Downloads, ", ")
	}
	return line
}

// UnnamedUse begins each line of Network.Unnamed.
const UnnamedUse = "what the service sends to "
