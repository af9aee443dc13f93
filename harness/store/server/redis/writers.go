package redis

import (
	"slices"
	"strings"

	goredis "github.com/redis/go-redis/v9"
)

// Writers picks these from the answer to COMMAND.
func Writers(commands map[string]*goredis.CommandInfo) map[string]bool {
	writers := map[string]bool{"EVAL": true, "EVALSHA": true, "FCALL": true} // their flags do not tell
	writers["PUBLISH"], writers["SPUBLISH"] = true, true                     // a message outlives its sender
	for name, c := range commands {
		if slices.Contains(c.Flags, "write") && !slices.Contains(c.Flags, "blocking") {
			writers[strings.ToUpper(name)] = true
		}
	}
	return writers
}
