//go:build live

package redisstore

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	goredis "github.com/redis/go-redis/v9"

	"github.com/idemstorm/idemstorm/harness/provider/joblib"
	"github.com/idemstorm/idemstorm/harness/store/capture"
)

// tracked looks for the bundled libraries in a store. None of their scripts may fail.
func tracked(t *testing.T, s *Store) *joblib.Tracker {
	jobs := joblib.NewTracker(joblib.Bundled(), "", func(driver string) []joblib.Scripter {
		if driver != Driver.Name {
			return nil
		}
		return []joblib.Scripter{s}
	}, new(joblib.Memory))
	jobs.Find(t.Context())
	t.Cleanup(func() {
		if errors := jobs.Gaps().Errors; len(errors) > 0 {
			t.Error(errors)
		}
	})
	return jobs
}

// send runs a command on each line.
func send(t *testing.T, db *goredis.Client, lines string) {
	t.Helper()
	for line := range strings.Lines(lines) {
		var words []any
		for word := range strings.FieldsSeq(line) {
			words = append(words, word)
		}
		if err := db.Do(t.Context(), words...).Err(); err != nil {
			t.Fatalf("%s: %v", line, err)
		}
	}
}

func TestDelayedJobsOfSidekiqAreFollowedInAQueueThatHasHadNoOthers(t *testing.T) {
	s, db := started(t)
	ctx := t.Context()
	must := func(c goredis.Cmder) {
		t.Helper()
		if c.Err() != nil {
			t.Fatal(c.Err())
		}
	}
	schedule := func(id string, in time.Duration) {
		job := `{"class":"Pay","queue":"payouts","jid":"` + id + `"}`
		must(db.ZAdd(ctx, "schedule", goredis.Z{Score: float64(time.Now().Add(in).Unix()), Member: job}))
	}
	must(db.SAdd(ctx, "queues", "mail"))
	must(db.LPush(ctx, "queue:mail", `{"class":"Mail","queue":"mail","jid":"1"}`))
	schedule("2", time.Hour)
	jobs := tracked(t, s)

	grown := jobs.WatchLater(ctx)
	if schedule("3", time.Hour); !slices.Equal(slices.Sorted(maps.Keys(grown())), []string{"Sidekiq queue payouts"}) {
		t.Errorf("queues with another delayed job: %v", grown())
	}
	schedule("4", 30*time.Second)
	jobs.Backlog(ctx)
	if due, errors := db.LLen(ctx, "queue:payouts").Val(), jobs.Gaps().Errors; due != 1 || len(errors) > 0 {
		t.Errorf("%d jobs were made due, want 1; errors: %q", due, errors)
	}
}

func TestTasksOfCeleryAreFollowedWithAnyPrefixSeparatorAndRoute(t *testing.T) {
	s, db := started(t)
	const message = `{"body": "e30=", "headers": {%s"stamps": []}, "properties": {"delivery_info": {%[1]s"exchange": "e"}, "priority": 4}}`
	for name, c := range map[string]struct{ prefix, sep, bound, pattern, exchange, key string }{
		"defaults":             {"", "\x06\x16", "pay", "", "", "pay"},
		"prefix and separator": {"{shop}:", ":", "pay", "", "", "pay"},
		"direct exchange":      {"shop-", "||", "a__b", "", "tasks", "a__b"},
		"topic":                {"", ":", "pay-out.#", `^pay\-out\..*?$`, "tasks", "pay-out.card.eu"},
		"topic with one word":  {"", "\x06\x16", "*.eu", `^.*?[^\.]\.eu$`, "tasks", "card.eu"},
	} {
		t.Run(name, func(t *testing.T) {
			ctx, queue, unacked := t.Context(), c.prefix+"pay", c.prefix+"unacked"
			entry := func(key string) string { return fmt.Sprintf("["+message+`, "%[2]s", "%[3]s"]`, "", c.exchange, key) }
			send(t, db, "FLUSHDB")
			db.SAdd(ctx, c.prefix+"_kombu.binding.tasks", c.bound+c.sep+c.pattern+c.sep+"pay")
			db.LPush(ctx, queue+c.sep+"4", "{}")
			db.HSet(ctx, unacked, "ours", entry(c.key), "other", entry("mail"))
			jobs := tracked(t, s)
			if n := jobs.Backlog(ctx); n != 2 {
				t.Errorf("%d tasks, want one that waits and one that runs", n)
			}
			if !jobs.Owns(unacked) || !jobs.Owns(queue+c.sep+"4") || jobs.Owns("our_"+unacked) || jobs.Owns(queue+"/4") ||
				!jobs.Sends("HDEL "+unacked+"\n") || jobs.Sends("LPUSH "+queue+"\n") {
				t.Error("its keys or steps are not told from those of the service")
			}
			jobs.Release(ctx)
			back, left := db.LRange(ctx, queue, 0, -1).Val(), db.HKeys(ctx, unacked).Val()
			if !slices.Equal(back, []string{fmt.Sprintf(message, `"redelivered": true, `)}) || !slices.Equal(left, []string{"other"}) {
				t.Errorf("given back: %s; left: %s", back, left)
			}
		})
	}
}

func TestBullMQ4HasRetriesAndMarkersOfItsOwnForm(t *testing.T) {
	s, db := started(t)
	send(t, db, `HSET bull:q:meta opts.maxLenEvents 1
		LPUSH bull:q:wait 0:1900000000000
		HSET bull:q:1 attemptsMade 1
		ZADD bull:q:delayed 9e16 1`)
	ctx, jobs := t.Context(), tracked(t, s)
	if n := jobs.Backlog(ctx); n != 0 {
		t.Errorf("a marker and a job that has put itself off count as %d jobs", n)
	}
	send(t, db, "HSET bull:q:1 failedReason down")
	if n, first := jobs.Backlog(ctx), db.LIndex(ctx, "bull:q:wait", 0).Val(); n != 1 || first != "1" || jobs.Backlog(ctx) != 1 {
		t.Errorf("a retry counts as %d jobs, and %q waits", n, first)
	}
	for step, want := range map[string]bool{
		"EVAL bull:q:1\nevalsha bull:q:wait bull:q:active bull:q:prioritized\n": true,
		"EVAL bull:q:1\nevalsha bull:q:active bull:q:wait\n":                    true,
		"RPOPLPUSH bull:q:wait bull:q:active\n":                                 true,
		"EVAL bull:q:wait bull:q:paused bull:q:meta bull:q:id bull:q:active\n":  false, // adds a job
	} {
		if jobs.Sends(step) != want {
			t.Errorf("%q is sent by the library itself: want %v", step, want)
		}
	}
}

func TestAJobThatBullMQGivesUpCountsEvenIfItIsRemoved(t *testing.T) {
	s, db := started(t)
	const fails = "XADD bull:q:events * event failed jobId 1\n"
	send(t, db, "HSET bull:q:meta opts.maxLenEvents 1")
	jobs := tracked(t, s)
	for _, c := range []struct {
		commands string
		want     int
	}{
		{"XADD bull:q:events * event completed jobId failed", 0},
		{fails + "ZADD bull:q:failed 1 1", 1},
		{fails, 2},
		{strings.Repeat(fails, 300), 302},
		{fails, 303},
		{"XTRIM bull:q:events MAXLEN 1", 303},
	} {
		send(t, db, c.commands)
		if jobs.Backlog(t.Context()); jobs.Failed() != c.want {
			t.Errorf("after %.60q: %d jobs were given up, want %d", c.commands, jobs.Failed(), c.want)
		}
	}
	send(t, db, "HDEL bull:q:meta idemstorm.read idemstorm.failed")
	_, err := joblib.Clear(t.Context(), joblib.Bundled(), Driver.Name, s)
	if jobs.Backlog(t.Context()); err != nil || jobs.Failed() > 0 {
		t.Errorf("copied data bring %d such jobs: %v", jobs.Failed(), err)
	}
}

func TestATaskThatWaitsInAGroupOfAsynqCountsAsLater(t *testing.T) {
	s, db := started(t)
	send(t, db, `SADD asynq:queues q
		SADD asynq:{q}:groups ann
		ZADD asynq:{q}:g:ann 1 a`)
	ctx, jobs := t.Context(), tracked(t, s)
	grown := jobs.WatchLater(ctx)
	send(t, db, `HSET asynq:{q}:t:b group ann
		ZADD asynq:{q}:scheduled 1 b`)
	jobs.Backlog(ctx) // makes b due, so that it joins its group
	if n, want := jobs.Backlog(ctx), []string{"asynq queue q"}; n != 0 || !slices.Equal(slices.Sorted(maps.Keys(grown())), want) || !slices.Equal(jobs.Gaps().Later, want) {
		t.Errorf("backlog %d, grown %v, %+v", n, grown(), jobs.Gaps())
	}
	if !jobs.Sends("EVAL asynq:{q}:g:ann asynq:{q}:g:ann:1\n") || jobs.Sends("EVAL asynq:{q}:t:c asynq:{q}:g:ann asynq:{q}:groups\n") {
		t.Error("the look at a group is not told from the step that adds a task")
	}
	if cleared, err := joblib.Clear(ctx, joblib.Bundled(), Driver.Name, s); len(cleared) != 1 || db.Exists(ctx, "asynq:{q}:g:ann").Val() > 0 {
		t.Errorf("copied data keep the group: %v", err)
	}
}

func TestBullIsFoundByItsStructure(t *testing.T) {
	s, db := started(t)
	const job = "SET bull:q:id 1\nLPUSH bull:q:wait 1\nHSET bull:q:1 data {} opts {} timestamp 1\n"
	for commands, want := range map[string]int{
		job: 1,
		"SET bull:q:id 1\nSET bull:q:stalled-check 1":                               1, // it removes finished jobs
		job + "XADD bull:q:events * event added":                                    0, // BullMQ
		"SET bull:q:id 1\nLPUSH bull:q:wait 1\nSET bull:q:1 a\nSET bull:q:failed 2": 0,
	} {
		send(t, db, "FLUSHDB\n"+commands)
		if got := tracked(t, s).Uses(); len(got) != want || want > 0 && got[0].Name != "Bull" {
			t.Errorf("%q: %v", commands, got)
		}
	}
}

func TestTheRetriesOfBullDoNotWait(t *testing.T) {
	s, db := started(t)
	const inAnAge = "9000000000000000"
	send(t, db, "SET bull:q:id 2\nSET bull:q:stalled-check 1\nSET bull:q:limiter 5\nHSET bull:q:1 attemptsMade 1\n"+
		"ZADD bull:q:delayed "+inAnAge+" 1 "+inAnAge+" 2 1 repeat:a:1")
	jobs := tracked(t, s)
	backlog := jobs.Backlog(t.Context())
	waiting, limited := db.LRange(t.Context(), "bull:q:wait", 0, -1).Val(), db.Exists(t.Context(), "bull:q:limiter").Val()
	if backlog != 1 || !slices.Equal(waiting, []string{"1"}) || limited > 0 || len(jobs.Gaps().Later) != 1 {
		t.Errorf("%d jobs, of which %q wait; %+v", backlog, waiting, jobs.Gaps())
	}
}

func TestTheJobsOfARecordedStateStayButAreNoWork(t *testing.T) {
	s, db := started(t)
	const bullJobs = `HSET bull:q:1 data {}
		HSET bull:q:2 atm 1 attemptsMade 1
		HSET bull:q:3 data {}
		LPUSH bull:q:wait 1
		ZADD bull:q:delayed 1 2
		LPUSH bull:q:active 3
		ZADD bull:q:failed 1 4`
	sidekiqJob := func(id string) string { return ` {"class":"Pay","queue":"q","jid":"` + id + `"}` + "\n" }
	for library, c := range map[string]struct{ state, later, next string }{
		"BullMQ": {"HSET bull:q:meta opts.maxLenEvents 1\n" + bullJobs, "bull:q:delayed", "LPUSH bull:q:wait 5"},
		"Bull":   {"MSET bull:q:id 4 bull:q:stalled-check 1\n" + bullJobs, "bull:q:delayed", "LPUSH bull:q:wait 5"},
		"Sidekiq": {
			"SADD queues q\nLPUSH queue:q" + sidekiqJob("a") + "ZADD retry 1" + sidekiqJob("b") + "ZADD schedule 1" + sidekiqJob("c"),
			"schedule", "LPUSH queue:q" + sidekiqJob("d"),
		},
		"asynq": {
			"SADD asynq:queues q\nLPUSH asynq:{q}:pending a\nZADD asynq:{q}:retry 1 b\nZADD asynq:{q}:scheduled 1 c",
			"asynq:{q}:scheduled", "LPUSH asynq:{q}:pending d",
		},
	} {
		send(t, db, "FLUSHDB\n"+c.state)
		ctx, jobs := t.Context(), tracked(t, s)
		if cleared, err := jobs.Inherit(ctx); err != nil || len(cleared) > 0 {
			t.Fatalf("%s: cleared %q: %v", library, cleared, err)
		}
		backlog, kept := jobs.Backlog(ctx), db.ZCard(ctx, c.later).Val()
		if backlog != 0 || kept != 3 || jobs.Failed() != 0 || len(jobs.Gaps().Later) > 0 {
			t.Errorf("%s: %d jobs are kept, %d are awaited, and %d have failed; %+v", library, kept, backlog, jobs.Failed(), jobs.Gaps())
		}
		send(t, db, c.next)
		if n := jobs.Backlog(ctx); n != 1 {
			t.Errorf("%s: with a new job, %d are awaited", library, n)
		}
	}
}

func TestAClearedJobLeavesNothingThatHoldsOthersUp(t *testing.T) {
	s, db := started(t)
	send(t, db, `MSET bull:old:id 1 bull:old:stalled-check 1 bull:old:de:ann 1
		HSET bull:old:1 deid ann
		LPUSH bull:old:wait 1
		HSET bull:q:meta opts.maxLenEvents 1
		HSET bull:q:parent data {}
		SADD bull:q:parent:dependencies bull:q:child
		ZADD bull:q:waiting-children 1 parent`)
	_, err := joblib.Clear(t.Context(), joblib.Bundled(), Driver.Name, s)
	left := slices.Sorted(slices.Values(db.Keys(t.Context(), "*").Val()))
	if err != nil || !slices.Equal(left, []string{"bull:old:id", "bull:old:stalled-check", "bull:q:meta"}) {
		t.Errorf("these keys are left: %q; %v", left, err)
	}
}

func TestAJobThatBullGivesUpAndRemovesIsKnownByItsMessage(t *testing.T) {
	s, db := started(t)
	send(t, db, "MSET bull:q:id 1 bull:q:stalled-check 1")
	reader, _ := s.Capture(capture.Options{})
	defer reader.Close(t.Context())
	_, _ = reader.Read(t.Context()) // an error would come again
	db.Eval(t.Context(), `redis.call('PUBLISH', 'bull:q:failed', '{"jobId":"1"}')`, nil)
	changes, err := reader.Read(t.Context())
	if names := tracked(t, s).FailureMessages(); err != nil || len(changes) != 1 || !slices.Contains(names, changes[0].Table) {
		t.Errorf("%q does not name %+v: %v", names, changes, err)
	}
}
