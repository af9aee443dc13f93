package main

import (
	"context"
	"errors"
	"time"

	"github.com/hibiken/asynq"
)

func startAsynq(works bool) (accept, error) {
	redis := asynq.RedisClientOpt{Addr: "localhost:6379"}
	if works {
		handle := func(ctx context.Context, task *asynq.Task) error { return pay(ctx, string(task.Payload())) }
		if err := asynq.NewServer(redis, asynq.Config{}).Start(asynq.HandlerFunc(handle)); err != nil {
			return nil, err
		}
	}
	client := asynq.NewClient(redis)
	return func(ctx context.Context, key string, amount int) error {
		if _, err := pool.Exec(ctx, saveOrder, key, amount); err != nil {
			return err
		}
		_, err := client.EnqueueContext(ctx, asynq.NewTask("pay", []byte(key)), asynq.TaskID(key), asynq.Retention(time.Hour))
		if errors.Is(err, asynq.ErrTaskIDConflict) {
			return nil
		}
		return err
	}, nil
}
