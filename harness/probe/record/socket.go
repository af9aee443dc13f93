package record

import (
	"regexp"
	"slices"

	"github.com/idemstorm/idemstorm/harness/facts/request"
)

// Socket.IO carries one connection in GETs and POSTs until it has a WebSocket. None of them can be sent again.

const overSocket = "it came through a connection of Socket.IO, so it cannot be sent again"

func (r Request) isOfSocket() bool {
	return slices.ContainsFunc(r.fields(request.Query), func(f request.Field) bool { return f.Name == "EIO" })
}

// socketUpkeep matches the packets that open, test or close a connection, such as "40" and "3".
var socketUpkeep = regexp.MustCompile(`^(?:\d+:)?(?:[12356]|4[01][^\x1e]*)?$`)

// onlyKeepsSocket is true for a poll, and for a packet without an event.
func (r Request) onlyKeepsSocket() bool { return r.isOfSocket() && socketUpkeep.Match(r.Body) }
