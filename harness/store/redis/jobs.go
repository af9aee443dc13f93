package redisstore

import (
	"context"
	"errors"
	"fmt"

	goredis "github.com/redis/go-redis/v9"
)

// RunScript implements joblib.Scripter. The script runs in each database that has keys.
func (s *Store) RunScript(ctx context.Context, script string, found ...string) (rows [][]string, err error) {
	databases, err := s.all(ctx)
	for _, db := range databases {
		reply, err := db.Eval(ctx, script, nil, found).Slice()
		if err != nil && !errors.Is(err, goredis.Nil) {
			return nil, err
		}
		for _, row := range reply {
			values, isList := row.([]any)
			if !isList {
				values = []any{row}
			}
			texts := make([]string, len(values))
			for i, value := range values {
				texts[i] = fmt.Sprint(value)
			}
			rows = append(rows, texts)
		}
	}
	return rows, err
}

// EndScripts implements joblib.Scripter. Scripts use the connections of the store.
func (*Store) EndScripts(context.Context) {}
