//go:build bars

package api_test

import "testing"

func TestTheWholeAPIShowsItsFiveFaults(t *testing.T) {
	install(t).expect(t, "all", record("npm test"), 1, overdraft, pair, webhook, "6 routes failed",
		"✗ POST /events/{id}/tickets: two at once:", "✗ POST /wallet/withdrawals: a failure, then a retry:")
}

func TestTheWholeAPIPassesAfterTwoAnswers(t *testing.T) {
	p := install(t)
	p.expect(t, "", record("npm test"), 5, "DELETE /comments/{id} was not tested")
	p.answer(t, "may_repeat: [POST /auth/login, 'POST /events/{id}/comments']\nuntested: ['DELETE /comments/{id}']\n")
	p.expect(t, "", []string{"check", "out"}, 0, "15 routes passed")
}
