package service

import (
	"strings"
	"testing"

	"github.com/idemstorm/idemstorm/harness/store/step"
)

func TestNoStepInTheTransactionOfAPollingJobCountsForARequest(t *testing.T) {
	const (
		job     = "BEGIN poll insert COMMIT"
		request = "BEGIN claim insert COMMIT"
	)
	for idle, want := range map[string]string{
		"BEGIN poll COMMIT": "^claim insert COMMIT log",
		"poll":              "BEGIN insert COMMIT BEGIN claim insert COMMIT log", // nothing tells the transactions apart
	} {
		var all transactions
		send := func(steps string, idle bool) (counted []string) {
			open := false
			for text := range strings.FieldsSeq(steps) {
				s := &step.Step{Conn: 1, Began: open, Neutral: text == "BEGIN" || text == "COMMIT"}
				open = text == "BEGIN" || open && text != "COMMIT"
				switch counts, begins := all.note(nil, s, text != "poll", idle); {
				case counts && begins:
					counted = append(counted, "^"+text)
				case counts:
					counted = append(counted, text)
				}
			}
			return counted
		}
		send(idle, true)
		if got := strings.Join(send(job+" "+request+" log", false), " "); got != want {
			t.Errorf("after the idle steps %s: %s, want %s", idle, got, want)
		}
	}
}
