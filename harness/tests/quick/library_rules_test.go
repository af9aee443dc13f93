package quick

import (
	"fmt"
	"strings"
	"testing"

	"github.com/idemstorm/idemstorm/harness/facts/verdict"
	"github.com/idemstorm/idemstorm/harness/target"
)

const (
	noMistake = "MISTAKE: none"
	// bankWithoutOnce does not say whether a transfer may be lost.
	bankWithoutOnce = "calls: {BANK_URL: {answers: [{request: POST /transfers, body: '{\"id\": \"tr_{{unique}}\"}'}]}}\n"
)

func TestARetryAfterASuccessHidesNoLostCall(t *testing.T) {
	t.Parallel()
	got := testLibrary(t, "cards", bankWithoutOnce, "MISTAKE: ignores-call", "crash-points")
	got.wants(t, verdict.ExitInconclusive)
	got.wantsText(t, "once: [POST /transfers at BANK_URL]")
}

func TestTheRetriesOfACallHideNoLostAnswer(t *testing.T) {
	t.Parallel()
	got := testLibrary(t, "fees", bank, "MISTAKE: gives-up", "crash-points")
	got.wants(t, verdict.ExitViolated, "executed-not-refused")
	got.wantsText(t, "three retries are lost")
}

func TestASetupHidesNoLateWriteOfACrashPoint(t *testing.T) {
	t.Parallel()
	file := libraryFile("returns") + "setup: [{request: {path: /library/visits}}]\nonce: [books]\n"
	t.Run("correct", func(t *testing.T) {
		t.Parallel()
		test(t, load(t, file, noMistake, "one_process: true"), "crash-points").wants(t, verdict.ExitHeld)
	})
	t.Run("broken", func(t *testing.T) {
		t.Parallel()
		got := test(t, load(t, file, "MISTAKE: writes-blindly", "one_process: true"), "crash-points")
		got.wants(t, verdict.ExitViolated, "acked-durable", "at-most-once")
	})
}

func TestAKeyThatTheNextRequestReplacesIsFoundWithoutLuck(t *testing.T) {
	t.Parallel()
	file := strings.Replace(libraryFile("renewals"), "ann", "'{{unique}}'", 1)
	got := test(t, load(t, file, "MISTAKE: keeps-last-key"), "variations")
	got.wants(t, verdict.ExitViolated, "at-most-once")
	got.wantsText(t, "a later request replaces their row")
}

func TestAStalledRequestWithoutATakeoverIsNoPassedStage(t *testing.T) {
	t.Parallel()
	got := testLibrary(t, "loans", "lock_lifetime: 1s\nrewind: stores\n", noMistake, "stalled-worker")
	got.wants(t, verdict.ExitInconclusive)
	got.wantsText(t, "no retry took over the key of a held request")
}

func TestAKeyThatStaysInProgressFails(t *testing.T) {
	t.Parallel()
	t.Run("although no line says what 409 means", func(t *testing.T) {
		t.Parallel()
		got := testLibrary(t, "loans", "lock_lifetime: 1s\n", noMistake, "explore", "crash-points")
		got.wants(t, verdict.ExitViolated, "recovers")
		got.wantsText(t, "The claim stayed")
	})
	t.Run("although its retries use up a rate limit", func(t *testing.T) {
		t.Parallel()
		const lines = "lock_lifetime: 1s\nrewind: processes\nanswers: {in_flight: [409]}\n"
		testLibrary(t, "loans", lines, "LIMIT: '15'", "crash-points").wants(t, verdict.ExitViolated, "recovers")
	})
}

func TestACacheThatOutlastsARewindFailsNoService(t *testing.T) {
	t.Parallel()
	got := testLibrary(t, "desk", "key: {in: none}\n", noMistake, "race")
	got.wants(t, verdict.ExitHeld)
	if rounds := got.stage(t, "race").Orders.Schedules; rounds != 8 {
		t.Errorf("%d rounds, want the 8 of a service that starts for each", rounds)
	}
}

func TestAServiceWithoutAStoreIsNotBlamedForAKill(t *testing.T) {
	t.Parallel()
	file := strings.Replace(libraryFile("tickets"), "memory-rows", "memory", 1)
	got := test(t, load(t, file, noMistake, "one_process: true"), "crash")
	got.wants(t, verdict.ExitInconclusive)
	got.wantsText(t, "keeps all its state in memory")
}

func TestAKeyThatNamesARowIsSentAsItIs(t *testing.T) {
	t.Parallel()
	file := strings.Replace(libraryFile("credits"), "ann", "'{{key}}'", 1) + "key: {in: body, name: reader, value: ann}\n"
	got := test(t, load(t, file, "MISTAKE: look-then-insert"), "explore")
	got.wants(t, verdict.ExitViolated, "at-most-once")
	got.wantsText(t, "in credits")
}

func TestAClaimOfUnknownLengthIsAgedForAStalledRequest(t *testing.T) {
	t.Parallel()
	got := testLibrary(t, "loans", "", "MISTAKE: none-for-a-minute")
	got.wants(t, verdict.ExitHeld)
	got.stage(t, "stalled-worker")
	got.wantsText(t, "a claim ends by its times")
}

func TestRoutesWithoutAKeyGetOnlyTheQuestionWhetherTheyMayRepeat(t *testing.T) {
	t.Parallel()
	const routes = `stores: {ROWS: memory-rows}
key: {in: none}
endpoints:
  one: {path: '/library/threads?one', body: {reader: ann}}
  two: {path: '/library/threads?two', body: {reader: ben}}
`
	got := test(t, load(t, fmt.Sprintf("version: %d\n", target.Version)+routes, noMistake))
	if asked := got.Result().Judge().Questions; got.Exit() != verdict.ExitInconclusive || len(asked) != 1 {
		t.Errorf("exit code %d, want one question:\n%s", got.Exit(), got.summary)
	}
	got.wantsText(t, "may_repeat")
}

func TestANumberThatDropsTheRequestOfAnotherSenderIsAskedAbout(t *testing.T) {
	t.Parallel()
	const body = `'{"number": {{number:100000000-999999999}}, "reader": "ann"}'`
	file := strings.Replace(libraryFile("notes"), "{reader: ann}", body, 1) + "key: {in: none}\n"
	got := test(t, load(t, file, "MISTAKE: forgets-reader"), "variations")
	got.wants(t, verdict.ExitInconclusive)
	got.wantsText(t, "although it differed in the member reader")
	test(t, load(t, file, noMistake), "variations").wants(t, verdict.ExitHeld)
}

func TestACountThatInvalidRequestsRaiseTooIsNoWork(t *testing.T) {
	t.Parallel()
	testLibrary(t, "uses", "", noMistake, "explore").wants(t, verdict.ExitHeld)
}

func TestASpareDraftOfAPaymentFailsNoService(t *testing.T) {
	t.Parallel()
	testLibrary(t, "fines", "calls: {STRIPE_URL: {simulate: stripe}}\n", noMistake, "crash-points").wants(t, verdict.ExitHeld)
}
