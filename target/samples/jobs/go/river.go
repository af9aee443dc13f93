package main

import (
	"context"

	"github.com/jackc/pgx/v5"
	"github.com/riverqueue/river"
	"github.com/riverqueue/river/riverdriver/riverpgxv5"
	"github.com/riverqueue/river/rivermigrate"
)

type payment struct {
	Key string `json:"key"`
}

func (payment) Kind() string { return "pay" }

func startRiver(works bool) (accept, error) {
	ctx, driver, config := context.Background(), riverpgxv5.New(pool), &river.Config{Workers: river.NewWorkers()}
	migrator, err := rivermigrate.New(driver, nil)
	if err != nil {
		return nil, err
	}
	if _, err := migrator.Migrate(ctx, rivermigrate.DirectionUp, nil); err != nil {
		return nil, err
	}
	river.AddWorker(config.Workers, river.WorkFunc(func(ctx context.Context, job *river.Job[payment]) error { return pay(ctx, job.Args.Key) }))
	if works {
		config.Queues = map[string]river.QueueConfig{river.QueueDefault: {MaxWorkers: 10}}
	}
	client, err := river.NewClient(driver, config)
	if err == nil && works {
		err = client.Start(ctx)
	}
	return func(ctx context.Context, key string, amount int) error {
		return pgx.BeginFunc(ctx, pool, func(tx pgx.Tx) error {
			saved, err := tx.Exec(ctx, saveOrder, key, amount)
			if err == nil && saved.RowsAffected() == 1 {
				_, err = client.InsertTx(ctx, tx, payment{key}, nil)
			}
			return err
		})
	}, err
}
