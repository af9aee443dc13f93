package redis

import (
	"context"
	"errors"
	"slices"
	"strings"

	goredis "github.com/redis/go-redis/v9"
)

// Writers returns the commands that may write or publish, and never block, in upper case.
func (s *Server) Writers(ctx context.Context) (map[string]bool, error) {
	client := goredis.NewClient(&goredis.Options{Addr: s.Addr()})
	commands, err := client.Command(ctx).Result()
	return Writers(commands), errors.Join(err, client.Close())
}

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
