package contract

// profileWebhook is what a sender of webhooks expects. It reads nothing but the status, so most rows are not stated.
var profileWebhook = Profile{
	Name:   "webhook",
	Title:  "A receiver of webhooks: an event is sent until it gets a 2xx, and sometimes after that",
	Source: "[webhooks.md](../guides/webhooks.md)",
	Format: "uuid4",
	Rows:   unstatedRows("a sender does not rely on it"),
}.With(
	Promise{Situation: FirstUse, Does: Executes, Source: "a 2xx ends the deliveries"},
	Promise{Situation: SimilarKey, Does: Executes, Source: "another id is another event"},
)

// senderAnswers are the answers as a sender of webhooks reads them.
var senderAnswers = []Rule{{Answer: AnswerDone, Class: 2}, {Answer: AnswerTryAgain}}

func unstatedRows(why string) (rows []Promise) {
	for _, s := range Situations {
		rows = append(rows, Promise{Situation: s, Source: why})
	}
	return rows
}
