package contract

// Words name the parts of a test for people. The rules are the same for requests and for messages, so a sentence that
// both can meet is made with these.
type Words struct {
	Consumer bool // the operations are messages

	Request, Requests string // what carries an operation
	Subject           string // Requests at the start of a sentence
	Attempt, Attempts string // each time that it reaches the service
	Answer            string // how the service ends an attempt
	Answered          string // what an attempt is when the service has ended it
	Process           string // of the service
}

// WordsOf returns the words for a consumer, or else for an HTTP service.
func WordsOf(consumer bool) Words {
	if consumer {
		return Words{
			Consumer: true, Request: "message", Requests: "messages", Subject: "Messages",
			Attempt: "delivery", Attempts: "deliveries", Answer: "acknowledgement", Answered: "settled",
			Process: "consumer",
		}
	}
	return Words{
		Request: "request", Requests: "requests", Subject: "Requests",
		Attempt: "request", Attempts: "requests", Answer: "answer", Answered: "answered", Process: "server process",
	}
}

// Words are those of the service that has the contract.
func (c Contract) Words() Words { return WordsOf(c.Consumer) }

// Answered says how an attempt ended, after "was": "answered 201", or "acknowledged".
func Answered(status int) string {
	if IsSettlement(status) {
		return StatusName(status)
	}
	return "answered " + StatusName(status)
}
