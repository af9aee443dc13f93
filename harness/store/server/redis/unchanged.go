package redis

import (
	"context"
	"errors"
	"regexp"

	goredis "github.com/redis/go-redis/v9"
)

// changed finds keys in the output of INFO, and commands that leave something else behind.
var changed = regexp.MustCompile(`(?m)^(db\d+:|cmdstat_(config(\|set)?|acl(\|setuser)?|function\|(load|restore)|script(\|load)?):)`)

// Unchanged reports whether the server is as good as a new one: it has no keys, scripts, users or settings of a client.
func (s *Server) Unchanged(ctx context.Context) (bool, error) {
	client := goredis.NewClient(&goredis.Options{Addr: s.Addr()})
	info, err := client.Info(ctx, "all").Result()
	return err == nil && !changed.MatchString(info), errors.Join(err, client.Close())
}
