package contract

import (
	"bytes"
	"fmt"

	"github.com/tidwall/gjson"
)

// IsMarked reports whether an answer is marked as a replay, by a header or in its body. header returns its headers.
func IsMarked(c *Contract, header func(name string) string, body []byte) bool {
	return c.HasReplayMarker(header) || IsMarkedInBody(c, body)
}

// IsMarkedInBody is IsMarked for the body alone.
func IsMarkedInBody(c *Contract, body []byte) bool {
	member := c.Marker.Member
	return member != "" && bytes.Contains(body, []byte(member)) && gjson.GetBytes(body, member).Type == gjson.True
}

// DescribeMarker says how a replay is marked, such as "the header Idempotent-Replayed: true".
func DescribeMarker(m Marker) string {
	header := fmt.Sprintf("the header %s: %s", m.Header, m.Value)
	if m.Member == "" {
		return header
	}
	return fmt.Sprintf("%q: true in the body, or %s", m.Member, header)
}
