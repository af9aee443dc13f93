//go:build live

package redisstore

import (
	"context"
	"strings"
	"sync"
	"testing"
	"time"

	goredis "github.com/redis/go-redis/v9"

	"github.com/idemstorm/idemstorm/harness/base/process"
)

func TestARewindKeepsTimesToLiveAndBlockedWorkers(t *testing.T) {
	s, db := started(t)
	ctx := t.Context()
	must := func(_ any, err error) {
		if t.Helper(); err != nil {
			t.Fatal(err)
		}
	}
	do := func(commands ...string) {
		t.Helper()
		for _, command := range commands {
			var args []any
			for word := range strings.FieldsSeq(command) {
				args = append(args, word)
			}
			must(db.Do(ctx, args...).Result())
		}
	}
	do("SET session ann EX 3600", "SET stock 5", "XGROUP CREATE early g $ MKSTREAM", "XADD waits 1-1 n 1", "XGROUP CREATE waits g 0")
	saved, err := s.Checkpoint(ctx)
	must(nil, err)
	defer saved.Close(ctx)
	do("XGROUP CREATE late g $ MKSTREAM")
	for _, stream := range []string{"early", "late"} {
		add := "XADD " + stream + " 1-1 n 1"
		do("DEL session", "EXPIRE stock 3600", add, "XREADGROUP GROUP g w STREAMS "+stream+" >", "XREADGROUP GROUP g w STREAMS waits >")
		got := make(chan error, 1)
		go func() {
			got <- db.XReadGroup(ctx, &goredis.XReadGroupArgs{Group: "g", Consumer: "w", Streams: []string{stream, ">"}, Block: time.Minute}).Err()
		}()
		must(nil, process.Poll(ctx, nil, func() bool { return strings.Contains(db.Info(ctx, "clients").Val(), "blocked_clients:1") }))
		must(saved.Rewind(ctx))
		do(add)
		must(nil, <-got)
		if session, stock := db.TTL(ctx, "session").Val(), db.TTL(ctx, "stock").Val(); session <= 0 || stock != -1 {
			t.Errorf("the session lives for %v, and the stock for %v", session, stock)
		}
	}
	do("FLUSHALL")
	if must(saved.Rewind(ctx)); db.DBSize(ctx).Val() != 4 {
		t.Errorf("after a flush, the keys are %v", db.Keys(ctx, "*").Val())
	}
}

// beforeTransaction acts before a client sends MULTI.
type beforeTransaction func()

func (beforeTransaction) DialHook(next goredis.DialHook) goredis.DialHook          { return next }
func (beforeTransaction) ProcessHook(next goredis.ProcessHook) goredis.ProcessHook { return next }

func (act beforeTransaction) ProcessPipelineHook(next goredis.ProcessPipelineHook) goredis.ProcessPipelineHook {
	return func(ctx context.Context, commands []goredis.Cmder) error {
		if commands[0].Name() == "multi" {
			act()
		}
		return next(ctx, commands)
	}
}

func TestARewindLeavesNoPartOfAJobThatAWorkerTakesMeanwhile(t *testing.T) {
	s, db := started(t)
	ctx := t.Context()
	saved, err := s.Checkpoint(ctx)
	if err != nil {
		t.Fatal(err)
	}
	defer saved.Close(ctx)
	taken := ""
	saved.(*checkpoint).server.client.AddHook(beforeTransaction(sync.OnceFunc(func() {
		taken = db.LMove(ctx, "wait", "active", "RIGHT", "LEFT").Val()
	})))
	for range 2 { // the second job has the keys that the first rewind has restored
		db.HSet(ctx, "job:7", "name", "pack")
		db.LPush(ctx, "wait", "7")
		_, err = saved.Rewind(ctx)
		if left := db.Keys(ctx, "*").Val(); err != nil || taken != "7" || len(left) > 0 {
			t.Fatalf("the worker has taken %q, and the rewind has left %v: %v", taken, left, err)
		}
	}
}
