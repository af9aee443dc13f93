//go:build live

package redis

import (
	"errors"
	"path/filepath"
	"testing"
	"time"

	goredis "github.com/redis/go-redis/v9"
)

func TestKeysExpireAndAreEvictedInEveryDatabase(t *testing.T) {
	ctx := t.Context()
	s, err := New(ctx, filepath.Join(t.TempDir(), "log"))
	if err == nil {
		err = s.Start(ctx)
	}
	if err != nil {
		t.Fatal(err)
	}
	defer s.Kill()
	for _, number := range []int{0, 1, 7, 15} {
		db := goredis.NewClient(&goredis.Options{Addr: s.Addr(), DB: number})
		if err := errors.Join(db.Set(ctx, "lock", 1, time.Hour).Err(), db.Set(ctx, "order", 1, 0).Err(), db.Close()); err != nil {
			t.Fatal(err)
		}
	}
	if n, err := s.Evict(ctx, 1, 2*time.Hour); err != nil || n != 4 {
		t.Errorf("%d of 4 locks expired: %v", n, err)
	}
	if n, err := s.Evict(ctx, 0.5, 0); err != nil || n != 2 {
		t.Errorf("%d of 4 keys were evicted, want half: %v", n, err)
	}
}
