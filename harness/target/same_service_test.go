package target_test

import (
	"testing"

	"github.com/idemstorm/idemstorm/harness/target"
)

func TestOnlyWhatIsSentAndJudgedMayDifferInOneService(t *testing.T) {
	parse := func(lines string) target.Target {
		const common = "version: 6\ncalls: {BANK_URL: {answers: [{request: POST /pay}]}}\nmail: {env: SMTP_URL, may_be: lost}\n"
		parsed, err := target.Parse("idemstorm.yaml", []byte(common+lines))
		if err != nil {
			t.Fatal(err)
		}
		return parsed
	}
	const start, request = "start: {command: serve}\n", "request: {path: /orders}\n"
	for lines, want := range map[string]bool{
		start + "request: {path: /refunds}\nkey: {in: none}\nrewind: stores\neffects_within: 2s": true,
		request + "start: {command: serve, env: {SECRET: other}}":                                false,
		request + "start: {command: serve, one_process: true}":                                   false,
		start + request + "stores: {'cache:6379': redis}":                                        false,
		start + request + "schema: {sql: CREATE TABLE orders ()}":                                false,
	} {
		if got := target.SameService(parse(start+request), parse(lines)); got != want {
			t.Errorf("%v with\n%s", got, lines)
		}
	}
}
