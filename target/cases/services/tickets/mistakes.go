package main

import (
	"context"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"
)

// mistakes were all made in public: services.yaml says where. BUG=name chooses one.
var mistakes = map[string]func(*box){
	"get-then-set":          func(b *box) { b.claim, b.reserve = b.checkThenLock, reserve },
	"claim-overwritten":     func(b *box) { b.claim, b.reserve = b.alwaysLock, reserve },
	"expiry-set-later":      func(b *box) { b.claim = b.lockThenExpire },
	"lock-outlived":         func(b *box) { b.reserve = reserve },
	"lock-of-another":       func(b *box) { b.claim, b.reserve = b.lockForAll, reserve },
	"answer-not-read-again": func(b *box) { b.sell, b.reserve = b.replayOrSell, reserve },
	"fails-open":            func(b *box) { b.sell, b.reserve = b.sellWithoutRedis, reserve },
	"done-before-work":      func(b *box) { b.sell = b.answerThenWork },
	"lock-before-commit":    func(b *box) { b.sell, b.reserve = b.releaseThenCommit, reserve },
	"answer-after-commit":   func(b *box) { b.reserve = reserve }, // its row is written before its answer is kept
	"new-key-for-charge":    func(b *box) { b.charge = b.chargeWithNewKey },
	"charged-unless-marked": func(b *box) { b.sell = b.chargeWithoutLock },
}

// reserve relies on the lock.
func reserve(ctx context.Context, db querier, key string) (ticket int64, err error) {
	err = db.QueryRow(ctx, "INSERT INTO tickets (key) VALUES ($1) RETURNING id", key).Scan(&ticket)
	return ticket, err
}

func (b *box) checkThenLock(ctx context.Context, key string) (func(), error) {
	if b.redis.Get(ctx, "lock:"+key).Val() != "" {
		return nil, errBusy
	}
	return b.alwaysLock(ctx, key)
}

func (b *box) alwaysLock(ctx context.Context, key string) (func(), error) {
	return func() { b.redis.Del(ctx, "lock:"+key) }, b.redis.Set(ctx, "lock:"+key, "taken", lockLives).Err()
}

func (b *box) lockThenExpire(ctx context.Context, key string) (func(), error) {
	taken, err := b.redis.SetNX(ctx, "lock:"+key, "taken", 0).Result()
	if err != nil {
		return nil, err
	}
	if !taken {
		return nil, errBusy
	}
	return func() { b.redis.Del(ctx, "lock:"+key) }, b.redis.Expire(ctx, "lock:"+key, lockLives).Err()
}

// lockForAll lets also those release the lock who never had it.
func (b *box) lockForAll(ctx context.Context, key string) (func(), error) {
	release := func() { b.redis.Del(ctx, "lock:"+key) }
	taken, err := b.redis.SetNX(ctx, "lock:"+key, "taken", 0).Result()
	if err == nil && !taken {
		release()
		return nil, errBusy
	}
	return release, err
}

func (b *box) replayOrSell(ctx context.Context, key string) (string, error) {
	if answer, err := b.stored(ctx, key); answer != "" || err != nil {
		return answer, err
	}
	release, err := b.claim(ctx, key)
	if err != nil {
		return "", err
	}
	defer release()
	return b.work(ctx, key)
}

// sellWithoutRedis goes on when Redis does not answer: better twice than never.
func (b *box) sellWithoutRedis(ctx context.Context, key string) (string, error) {
	if answer, _ := b.stored(ctx, key); answer != "" {
		return answer, nil
	}
	if release, err := b.claim(ctx, key); err == errBusy {
		return "", err
	} else if err == nil {
		defer release()
		if answer, _ := b.stored(ctx, key); answer != "" {
			return answer, nil
		}
	}
	ticket, err := b.reserve(ctx, b.db, key)
	if err != nil {
		return "", err
	}
	if _, err := b.charge(ctx, key); err != nil {
		return "", err
	}
	answer := answerFor(ticket)
	b.redis.Set(ctx, "answer:"+key, answer, answerLives)
	return answer, nil
}

// answerThenWork marks the key as done, so that a duplicate is told so at once.
func (b *box) answerThenWork(ctx context.Context, key string) (string, error) {
	const done = `{"ticket": "on its way"}`
	first, err := b.redis.SetNX(ctx, "answer:"+key, done, answerLives).Result()
	if err != nil || !first {
		return done, err
	}
	if _, err = b.reserve(ctx, b.db, key); err == nil {
		_, err = b.charge(ctx, key)
	}
	return done, err
}

// releaseThenCommit has the lock within the transaction.
func (b *box) releaseThenCommit(ctx context.Context, key string) (answer string, err error) {
	err = pgx.BeginFunc(ctx, b.db, func(tx pgx.Tx) error {
		release, err := b.claim(ctx, key)
		if err != nil {
			return err
		}
		defer release()
		var ticket int64
		if tx.QueryRow(ctx, "SELECT id FROM tickets WHERE key = $1", key).Scan(&ticket) != nil {
			if ticket, err = b.reserve(ctx, tx, key); err == nil {
				_, err = b.charge(ctx, key)
			}
		}
		answer = answerFor(ticket)
		return err
	})
	return answer, err
}

// chargeWithNewKey sends a new key with each attempt.
func (b *box) chargeWithNewKey(ctx context.Context, key string) (string, error) {
	return b.chargeOnce(ctx, key+" "+uuid.NewString())
}

// chargeWithoutLock takes no lock: the ticket says whether it was paid.
func (b *box) chargeWithoutLock(ctx context.Context, key string) (string, error) {
	ticket, err := b.reserve(ctx, b.db, key)
	if err != nil {
		return "", err
	}
	var paid bool
	if err := b.db.QueryRow(ctx, "SELECT charge IS NOT NULL FROM tickets WHERE id = $1", ticket).Scan(&paid); err != nil || paid {
		return answerFor(ticket), err
	}
	charge, err := b.chargeWithNewKey(ctx, key)
	if err != nil {
		return "", err
	}
	_, err = b.db.Exec(ctx, "UPDATE tickets SET charge = $2 WHERE id = $1", ticket, charge)
	return answerFor(ticket), err
}
