package httpwire

import (
	"fmt"
	"strconv"
	"strings"
)

// Offer is an entry of the field calls that the test offers for a host, in place of the neutral answer.
type Offer struct{ answers, once []string }

// Answer adds the answer to a request such as "POST /pay". body is written in YAML.
func (o *Offer) Answer(request, body string) {
	o.answers = append(o.answers, fmt.Sprintf("{request: %q, body: %s}", request, body))
}

// Once says that a request must not be sent twice.
func (o *Offer) Once(request string) { o.once = append(o.once, strconv.Quote(request)) }

// At writes the entry, such as "pay.example": {answers: [{request: "POST /pay", body: {id: 1}}], once: ["POST /pay"]}.
func (o Offer) At(host string) string {
	fields := "answers: [" + strings.Join(o.answers, ", ") + "]"
	if len(o.once) > 0 {
		fields += ", once: [" + strings.Join(o.once, ", ") + "]"
	}
	return fmt.Sprintf("%q: {%s}", host, fields)
}
