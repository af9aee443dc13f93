package aws

import (
	"crypto/rand"
	"encoding/xml"
	"fmt"
	"net/http"
	"net/url"
	"regexp"
	"strings"
	"time"

	"github.com/google/uuid"
)

// This file answers SNS. It speaks the query protocol of AWS: a form with an action, and an answer in XML.

var queryAction, queryVersion = regexp.MustCompile(`^[A-Z][A-Za-z]+$`), regexp.MustCompile(`^\d{4}-\d\d-\d\d$`)

// QueryAction is the action of a signed call in that protocol; "" for any other call.
func QueryAction(r *http.Request, form url.Values) string {
	action := form.Get("Action")
	signed := strings.HasPrefix(r.Header.Get("Authorization"), "AWS4-")
	if !signed || !queryAction.MatchString(action) || !queryVersion.MatchString(form.Get("Version")) {
		return ""
	}
	return action
}

// CreatedTopic is the name of the topic that a call creates; "" for any other call. The SNS reference says that
// CreateTopic only returns the ARN if a topic has that name already.
func CreatedTopic(r *http.Request, form url.Values) string {
	if QueryAction(r, form) != "CreateTopic" {
		return ""
	}
	return form.Get("Name")
}

// AnswerQuery answers a signed call in that protocol with success. It reports false for any other call.
func AnswerQuery(w http.ResponseWriter, r *http.Request, form url.Values) (answered bool) {
	action := QueryAction(r, form)
	if action == "" {
		return false
	}
	w.Header().Set("Content-Type", "text/xml")
	fmt.Fprintf(w, `<%[1]sResponse><%[1]sResult>%[2]s</%[1]sResult><ResponseMetadata><RequestId>%[3]s</RequestId></ResponseMetadata></%[1]sResponse>`,
		action, queryResult(action, form), uuid.NewString())
	return true
}

func queryResult(action string, form url.Values) string {
	published := func() string {
		if !strings.HasSuffix(form.Get("TopicArn"), ".fifo") {
			return element("MessageId", uuid.NewString())
		}
		return element("MessageId", uuid.NewString()) + element("SequenceNumber", fmt.Sprintf("1%019d", time.Now().UnixNano()))
	}
	switch action {
	case "Publish", "SendEmail", "SendRawEmail":
		return published()
	case "PublishBatch":
		var members strings.Builder
		for n := 1; form.Has(fmt.Sprintf("PublishBatchRequestEntries.member.%d.Id", n)); n++ {
			id := form.Get(fmt.Sprintf("PublishBatchRequestEntries.member.%d.Id", n))
			members.WriteString("<member>" + element("Id", id) + published() + "</member>")
		}
		return "<Successful>" + members.String() + "</Successful><Failed/>"
	case "CreateTopic":
		return element("TopicArn", "arn:aws:sns:us-east-1:000000000000:"+form.Get("Name"))
	case "Subscribe":
		return element("SubscriptionArn", form.Get("TopicArn")+":"+rand.Text())
	}
	return ""
}

func element(name, text string) string {
	var escaped strings.Builder
	_ = xml.EscapeText(&escaped, []byte(text)) // a builder takes everything
	return "<" + name + ">" + escaped.String() + "</" + name + ">"
}
