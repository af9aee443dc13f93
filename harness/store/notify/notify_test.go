package notify

import (
	"slices"
	"testing"
)

func TestFindNamesTheChannelOrSaysThatItIsComputed(t *testing.T) {
	for sql, want := range map[string][]Use{
		`NOTIFY Ship`: {{Channel: "ship"}},
		`notify"a ""B""" , 'x'; NOTIFY /* c */ d -- e`: {{Channel: `a "B"`}, {Channel: "d"}},
		`DO $$BEGIN NOTIFY a$1; END$$`:                 {{Channel: "a$1"}},
		`CREATE FUNCTION f() AS $f$NOTIFY a$f$`:        {{Channel: "a"}},
		`EXECUTE 'NOTIFY ' || name`:                    {{}},
		`EXECUTE format('NOTIFY job_%s', id)`:          {{}},
		`SELECT pg_notify('It''s'::text, $1)`:          {{Channel: "It's", Call: true}},
		`SELECT pg_notify('job_' || $1, '')`:           {{Call: true}},
		`SELECT ` + Builtin + `('a', '')`:              {{Channel: "a"}},
		`SELECT notify FROM users WHERE notify_me`:     nil,
	} {
		if got := Find(sql); !slices.Equal(got, want) {
			t.Errorf("%s: %+v, want %+v", sql, got, want)
		}
	}
}
