package history

import (
	"strconv"
	"strings"
	"time"
)

// fillMissingFields sets the typed members that older files lack, from the texts that they have in their place. Nothing else parses these texts.
func (e *Event) fillMissingFields() {
	if f := e.Fault; f != nil && len(f.Affects) == 0 {
		switch target, _, _ := strings.Cut(f.On, " "); target {
		case "store", "keys":
			f.Affects = []Part{PartStore}
		case "database":
			f.Affects = []Part{PartDatabase}
		case "records", "jobs":
			f.Affects = []Part{PartRecords}
		case "redis":
			f.Affects = []Part{PartStore, PartDatabase, PartRecords}
		case "flags", "provider", "clocks", "clock", "workers":
			f.Affects = []Part{PartOther}
		default:
			f.Affects = []Part{PartStore, PartDatabase}
		}
	}
	n := e.Note
	if n == nil {
		return
	}
	text := strings.TrimSpace(n.Text)
	switch {
	case n.Kind == NoteFlag && n.Flag == "":
		name, value, _ := strings.Cut(text, "=")
		if on, err := strconv.ParseBool(value); err == nil {
			n.Flag, n.Value = name, on
		}
	case n.Kind == NoteErased && n.User == 0:
		if user, err := strconv.ParseInt(text, 10, 64); err == nil {
			n.User = user
		}
	case n.Kind == NoteExpired && n.Key == "":
		parts := strings.SplitN(n.Text, " ", 3) // the endpoint has spaces
		if len(parts) < 3 {
			return
		}
		if user, err := strconv.ParseInt(parts[1], 10, 64); err == nil {
			n.Key, n.User, n.Endpoint = parts[0], user, parts[2]
		}
	case n.Kind == NoteLate && n.TookNS == 0:
		if took, err := time.ParseDuration(text); err == nil {
			n.TookNS = int64(took)
		}
	}
}
