package history

import (
	"crypto/sha256"
	"encoding/hex"
	"strconv"
	"strings"
)

// TraceHeader is the header of W3C Trace Context. Each request carries one, so that its trace can be found in the tracing system of the service.
const TraceHeader = "Traceparent"

// NoteTraces is the note of a run that sent trace contexts. Its text is the seed of their ids, which are therefore not stored for each attempt.
const NoteTraces = "traces"

// Trace is the trace context of an attempt. The same seed, operation and attempt always give the same one.
func Trace(seed string, op int64, n int) string {
	text := make([]byte, 0, 128)
	text = strconv.AppendInt(append(append(text, seed...), ' '), op, 10)
	text = strconv.AppendInt(append(text, ' '), int64(n), 10)
	sum := sha256.Sum256(text)
	id := make([]byte, 0, 55)
	id = hex.AppendEncode(append(id, "00-"...), sum[:16])
	id = hex.AppendEncode(append(id, '-'), sum[16:24])
	return string(append(id, "-01"...)) // 01: sampled
}

// TraceID is the id of the trace in a trace context, or "" if it has none.
func TraceID(context string) string {
	parts := strings.Split(context, "-")
	if len(parts) < 4 || len(parts[1]) != 32 {
		return ""
	}
	return parts[1]
}
