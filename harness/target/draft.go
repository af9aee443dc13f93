package target

import (
	"embed"
	"io"
	"strings"
	texttemplate "text/template"

	"github.com/idemstorm/idemstorm/harness/base/specfile"
)

// Draft is the content of a new target file, as far as it is known. Other fields get an example and a comment, except sources of evidence.
type Draft struct {
	Name       string
	URL        string // base URL of a running service; "" for one that is started
	Command    []string
	Env        map[string]string
	Schema     map[string]any // the file or the command that creates the tables
	Method     string
	Path       string
	Body       string
	Header     string // of the key
	KeyIn      string // body or query, instead of Header
	KeyName    string // the member or parameter there
	Profile    string
	Marker     string // response header that marks replays, if it is not the profile's
	Auth       map[string]string
	Executions string   // SQL
	Listing    string   // path of a JSON array with one object for each execution
	Database   string   // URL of a running service's database
	Endpoints  []Draft  // instead of one request; each has its name, its request and its key
	Notes      []string // what was guessed, for the user to check
}

//go:embed draft.yaml
var draftFile embed.FS

var draftTemplate = texttemplate.Must(texttemplate.New("draft.yaml").Funcs(texttemplate.FuncMap{"yaml": yamlText}).ParseFS(draftFile, "draft.yaml"))

// Write writes a target file with comments. That of a running service needs a source of evidence.
func (d Draft) Write(w io.Writer) error {
	for field, byDefault := range map[*string]string{
		&d.Name: "my-service", &d.Method: "POST", &d.Path: "/orders", &d.Header: "Idempotency-Key", &d.Profile: "ietf",
	} {
		if *field == "" {
			*field = byDefault
		}
	}
	if len(d.Command) == 0 {
		d.Command = []string{"node", "server.js"}
	}
	if d.Body == "" && d.Method != "DELETE" {
		d.Body = `{"item": "book", "quantity": {{number:1-9}}, "reference": "{{unique}}"}`
	}
	return draftTemplate.Execute(w, d)
}

// yamlText writes a value as YAML on one line.
func yamlText(v any) (string, error) {
	if s, ok := v.(string); ok && strings.ContainsAny(s, "\n{}") {
		return "'" + strings.ReplaceAll(strings.ReplaceAll(s, "\n", " "), "'", "''") + "'", nil
	}
	return specfile.Line(v, false)
}
