package turnwire

import (
	"bytes"
	"cmp"
	"encoding/binary"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"go.mongodb.org/mongo-driver/v2/bson"
)

// Meaning is what can be read of a request or an answer.
type Meaning struct {
	Text  string // for people, with values
	Form  string // the same under every key
	Reads bool   // it changes nothing
	Setup bool   // it sets up or tests the connection
	Quiet bool   // the server does not answer it
	// Upsert is the collection of MongoDB in which it creates a document if it finds none, and the fields by which it looks for one, as in shop.payments(key).
	Upsert string
	// Key is one that it writes in memcached, if that has a time to live.
	Key   string
	Lives time.Duration
}

// Read understands memcached and MongoDB. Of other protocols it finds the words.
func Read(data []byte) Meaning {
	if command, ok := readMongo(data); ok {
		return command
	}
	if len(data) > 2 && data[0] >= 0x14 && data[0] <= 0x17 && data[1] == 3 { // TLS
		return Meaning{Text: "an encrypted message", Form: "encrypted"}
	}
	if notText.Match(data) {
		text := strings.Join(strings.Fields(string(bytes.Join(word.FindAll(data, -1), []byte(" ")))), " ")
		return Meaning{Text: cut(text), Form: cut(variable.ReplaceAllString(text, "?"))}
	}
	line, _, _ := strings.Cut(string(data), "\n") // the value follows in a line of its own
	all := strings.Fields(line)
	if len(all) == 0 {
		return Meaning{Text: "an empty line", Setup: true}
	}
	m := Meaning{
		Text: cut(strings.Join(strings.Fields(string(data)), " ")), Form: cut(variable.ReplaceAllString(strings.Join(all, " "), "?")),
		Reads: slices.Contains([]string{"get", "gets"}, all[0]), Setup: slices.Contains([]string{"version", "verbosity", "stats", "mn", "quit"}, all[0]),
		Quiet: all[len(all)-1] == "noreply",
	}
	if slices.Contains([]string{"set", "add", "replace", "cas"}, all[0]) && len(all) > 4 {
		if seconds, err := strconv.Atoi(all[3]); err == nil && seconds > 0 {
			m.Key, m.Lives = all[1], time.Duration(seconds)*time.Second
		}
	}
	return m
}

// textCommands are the commands of memcached. A value may begin with any word, but it follows its command at once.
var textCommands = regexp.MustCompile(`^(?:get|gets|gat|gats|set|add|replace|append|prepend|cas|delete|incr|decr|touch|mg|ms|md|ma|mn)(?: [^\r\n]*)?\r\n`)

// startsCommand tells whether data begins a command of MongoDB or memcached, and does not go on with an earlier one.
func startsCommand(data []byte) bool {
	_, mongo := readMongo(data)
	return mongo || textCommands.Match(data)
}

// longestText is how much of a request is shown.
const longestText = 2000

func cut(text string) string {
	if len(text) > longestText {
		return strings.ToValidUTF8(text[:longestText], "") + " …"
	}
	return text
}

var (
	notText  = regexp.MustCompile(`[^\t\r\n -~\x{80}-\x{10FFFF}]`)
	word     = regexp.MustCompile(`[!-~]{5,}`)
	variable = regexp.MustCompile(`[^\s:/|]*\d[^\s:/|]*|[^\s:/|]{20,}`) // numbers, keys and other long words, also behind a prefix such as lock:
)

// The messages of MongoDB that carry commands, and the length of their header.
const (
	opQuery     = 2004 // of old clients, and of new ones for their first question
	opMsg       = 2013
	mongoHeader = 16
	mongoQuiet  = 2 // flag of a message that gets no answer
)

var (
	mongoReads = []string{"find", "count", "distinct", "getMore", "listCollections", "listIndexes"}
	mongoSetup = []string{"hello", "isMaster", "ismaster", "ping", "buildInfo", "getParameter", "saslStart", "saslContinue", "authenticate", "endSessions", "killCursors"}
	// writingStage matches the stages by which a pipeline saves its result.
	writingStage = regexp.MustCompile(`\$(out|merge)\b`)
	// mongoOptions say nothing about what a command touches.
	mongoOptions = []string{"$db", "$readPreference", "$clusterTime", "lsid", "txnNumber", "ordered", "writeConcern", "readConcern", "apiVersion", "operationTime", "batchSize", "singleBatch", "maxTimeMS"}
)

// readMongo reads a command of MongoDB; false if it is none. Of a long one it may see only the beginning.
func readMongo(data []byte) (m Meaning, ok bool) {
	if len(data) < mongoHeader+5 || int(binary.LittleEndian.Uint32(data)) < len(data) {
		return m, false
	}
	switch binary.LittleEndian.Uint32(data[12:]) {
	case opQuery:
		return Meaning{Text: "hello", Form: "hello", Setup: true}, true
	case opMsg:
	default:
		return m, false
	}
	var body bson.Raw
	var sequences []string
	for rest := data[mongoHeader+4:]; len(rest) > 5; {
		kind, size := rest[0], int(binary.LittleEndian.Uint32(rest[1:]))
		if size < 5 || size > len(rest)-1 {
			break
		}
		section := rest[1 : 1+size]
		rest = rest[1+size:]
		if kind == 0 {
			body = bson.Raw(section)
			continue
		}
		sequences = append(sequences, m.addSequence(section)...)
	}
	elements, err := body.Elements()
	if err != nil || len(elements) == 0 {
		return m, false
	}
	name := elements[0].Key()
	collection, _ := elements[0].Value().StringValueOK()
	m.Form = strings.TrimSpace(name+" "+collection) + m.Form
	if m.Text = name + " " + collection; collection == "" { // such as an answer
		m.Text = name + " " + valueText(elements[0].Value())
	}
	if name == "findAndModify" {
		m.Upsert = upsertFields(body, "query")
	}
	updates, _ := body.Lookup("updates").ArrayOK()
	values, _ := updates.Values() // of an invalid list, nothing is known
	for _, value := range values {
		if update, ok := value.DocumentOK(); ok {
			m.Upsert = cmp.Or(m.Upsert, upsertFields(update, "q"))
		}
	}
	if database, ok := body.Lookup("$db").StringValueOK(); ok && m.Upsert != "" {
		m.Upsert = database + "." + collection + m.Upsert
	}
	for _, e := range elements[1:] {
		if !slices.Contains(mongoOptions, e.Key()) {
			m.Text += " " + e.Key() + " " + valueText(e.Value())
			m.Form += " " + strings.TrimSpace(e.Key()+" "+valueForm(e.Value()))
		}
	}
	m.Text = cut(strings.TrimSpace(strings.Join(append([]string{strings.TrimSpace(m.Text)}, sequences...), " ")))
	m.Quiet = data[mongoHeader]&mongoQuiet != 0
	m.Form, m.Reads, m.Setup = strings.TrimSpace(m.Form), slices.Contains(mongoReads, name), slices.Contains(mongoSetup, name)
	m.Reads = m.Reads || name == "aggregate" && !writingStage.MatchString(m.Form)
	return m, true
}

// addSequence adds the documents that a command has beside its own, and returns their texts.
func (m *Meaning) addSequence(section []byte) (texts []string) {
	name, documents, _ := strings.Cut(string(section[4:]), "\x00")
	texts = []string{name}
	for document := []byte(documents); len(document) > 4; {
		size := int(binary.LittleEndian.Uint32(document))
		if size < 5 || size > len(document) {
			break
		}
		m.Upsert = cmp.Or(m.Upsert, upsertFields(document[:size], "q"))
		texts = append(texts, documentText(document[:size]))
		m.Form += " " + documentForm(document[:size])
		document = document[size:]
	}
	return texts
}

// upsertFields are the fields of a filter, in parentheses, if the command may create a document; "" if it does not.
func upsertFields(command bson.Raw, filter string) string {
	if creates, ok := command.Lookup("upsert").BooleanOK(); !ok || !creates {
		return ""
	}
	fields, _ := command.Lookup(filter).DocumentOK()
	elements, _ := fields.Elements() // of an invalid document, nothing is known
	var names []string
	for _, e := range elements {
		names = append(names, e.Key())
	}
	return "(" + strings.Join(names, ",") + ")"
}

func documentText(document bson.Raw) string {
	text, err := bson.MarshalExtJSON(document, false, false)
	if err != nil {
		return "{…}"
	}
	return string(text)
}

// valueText puts the value into a document, because only documents have a text.
func valueText(v bson.RawValue) string {
	document, err := bson.Marshal(bson.D{{Value: v}})
	if err != nil {
		return "…"
	}
	return strings.TrimSuffix(strings.TrimPrefix(documentText(document), `{"":`), "}")
}

// documentForm is a document without its values.
func documentForm(document bson.Raw) string {
	var members []string
	elements, _ := document.Elements() // of an invalid document, nothing is shown
	for _, e := range elements {
		members = append(members, strings.TrimSpace(e.Key()+" "+valueForm(e.Value())))
	}
	return "{" + strings.Join(members, ", ") + "}"
}

// valueForm is "" for a value that holds no others.
func valueForm(v bson.RawValue) string {
	if inner, ok := v.DocumentOK(); ok {
		return documentForm(inner)
	}
	list, ok := v.ArrayOK()
	if !ok {
		return ""
	}
	var forms []string
	values, _ := list.Values()
	for _, value := range values {
		if form := valueForm(value); form != "" && !slices.Contains(forms, form) {
			forms = append(forms, form)
		}
	}
	return "[" + strings.Join(forms, ", ") + "]"
}
