package sqs

import (
	"cmp"
	"encoding/json"
	"errors"
	"io"
	"net/http"
	"strconv"
	"strings"

	"github.com/google/uuid"

	"github.com/idemstorm/idemstorm/harness/provider/aws"
)

// largestCall bounds the body of a call. SQS takes 1 MiB of messages, which URL encoding may triple.
const largestCall = 4 << 20

// call is one request to SQS. Its exported fields are the parameters, by their names in the JSON protocol.
type call struct {
	entry
	Entries []entry

	QueueURL, QueueName, QueueNamePrefix string
	Attributes                           map[string]string
	MaxNumberOfMessages, WaitTimeSeconds *number

	AttributeNames, MessageSystemAttributeNames, MessageAttributeNames []string

	action string
	query  bool   // it speaks the older query protocol
	origin string // scheme and host, as the process has dialled them
}

// entry are the parameters that concern one message.
type entry struct {
	ID, MessageBody, ReceiptHandle         string
	MessageGroupID, MessageDeduplicationID string
	MessageAttributes                      map[string]attribute
	DelaySeconds, VisibilityTimeout        *number
}

// number is an integer, with or without quotation marks.
type number int

func (n *number) UnmarshalJSON(data []byte) error {
	i, err := strconv.Atoi(strings.Trim(string(data), `"`))
	*n = number(i)
	return err
}

// object is a result, by the names of the JSON protocol.
type object map[string]any

// refusal is an error that is the sender's fault.
type refusal struct{ code, text string }

func (r refusal) Error() string { return r.text }

// outcome is how one entry ends.
type outcome struct {
	result  object
	refused refusal // the zero value for none
}

func readCall(w http.ResponseWriter, r *http.Request) (*call, error) {
	c := &call{origin: "http://" + r.Host}
	if aws.ServesSQS(r.Host) { // its TLS has ended on the way
		c.origin = "https://" + r.Host
	}
	_, c.action, _ = strings.Cut(r.Header.Get("X-Amz-Target"), ".")
	r.Body = http.MaxBytesReader(w, r.Body, largestCall)
	var data []byte
	var err error
	if c.query = c.action == ""; !c.query {
		data, err = io.ReadAll(r.Body)
	} else if err = r.ParseForm(); err == nil {
		c.action, c.QueueURL = r.Form.Get("Action"), r.URL.Path
		data, err = json.Marshal(fromQuery(r.Form))
	}
	if err == nil {
		err = json.Unmarshal(data, c)
	}
	if err != nil {
		return c, refusal{"InvalidParameterValue", err.Error()}
	}
	if n := c.MaxNumberOfMessages; n != nil && (*n < 1 || *n > mostEntries) {
		return c, refusal{"InvalidParameterValue", "MaxNumberOfMessages must be between 1 and 10."}
	}
	return c, nil
}

func (c *call) queueName() string { return c.QueueURL[strings.LastIndex(c.QueueURL, "/")+1:] }

const mostEntries = 10

// each runs an action for the one message of a call, or for those of its batch.
func (c *call) each(act func([]entry) ([]outcome, error)) (any, error) {
	if !strings.HasSuffix(c.action, "Batch") {
		outcomes, err := act([]entry{c.entry})
		switch {
		case err != nil:
			return nil, err
		case outcomes[0].refused != refusal{}:
			return nil, outcomes[0].refused
		}
		return outcomes[0].result, nil
	}
	switch {
	case len(c.Entries) == 0:
		return nil, refusal{oldPrefix + "EmptyBatchRequest", "The batch has no entries."}
	case len(c.Entries) > mostEntries:
		return nil, refusal{oldPrefix + "TooManyEntriesInBatchRequest", "The batch has more than 10 entries."}
	}
	outcomes, err := act(c.Entries)
	if err != nil {
		return nil, err
	}
	successful, failed := []object{}, []object{}
	for i, o := range outcomes {
		id := c.Entries[i].ID
		switch {
		case o.refused != refusal{}:
			failed = append(failed, object{"Id": id, "SenderFault": true, "Code": o.refused.code, "Message": o.refused.text})
		case o.result == nil:
			successful = append(successful, object{"Id": id})
		default:
			o.result["Id"] = id
			successful = append(successful, o.result)
		}
	}
	return object{"Successful": successful, "Failed": failed}, nil
}

// oldPrefix begins the codes of some errors in the query protocol.
const oldPrefix = "AWS.SimpleQueueService."

func (c *call) answer(w http.ResponseWriter, result any, err error) {
	id, status := uuid.NewString(), http.StatusOK
	var refused refusal
	if errors.As(err, &refused) {
		status = http.StatusBadRequest
		result = object{"__type": "com.amazonaws.sqs#" + strings.TrimPrefix(refused.code, oldPrefix), "message": refused.text}
		w.Header().Set("X-Amzn-Query-Error", refused.code+";Sender")
	}
	data, _ := json.Marshal(result) // texts, numbers and their collections
	kind := "application/x-amz-json-1.0"
	switch {
	case c.query && err != nil:
		kind, data = "text/xml", errorXML(refused, id)
	case c.query:
		kind, data = "text/xml", resultXML(cmp.Or(c.action, "Unknown"), data, id)
	case string(data) == "null":
		data = []byte("{}")
	}
	w.Header().Set("Content-Type", kind)
	w.Header().Set("X-Amzn-Requestid", id)
	w.WriteHeader(status)
	_, _ = w.Write(data) // the process may be gone
}
