package recorded

import (
	"bytes"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/idemstorm/idemstorm/harness/target"
)

// text writes the target file.
func (d *draft) text(setup []*step, r request, found target.Survey) []byte {
	var b bytes.Buffer
	b.WriteString("# More fields: idemstorm help target-file\n")
	d.writeVariables(&b)
	d.Service.write(&b, found, "PORT and DATABASE_URL")
	writeSetup(&b, setup)
	writeRequest(&b, "", r)
	if b.WriteString(d.keyLine()); d.key.in == "" {
		return b.Bytes()
	}
	b.WriteString("# other_body: ''   # a different request; it is sent under a used key\n")
	b.WriteString("# contract: {profile: ietf}   # the answers that the service promises, see idemstorm help profiles\n")
	return b.Bytes()
}

func writeSetup(b *bytes.Buffer, setup []*step) {
	if len(setup) > 0 {
		b.WriteString("setup:   # for a log-in, write for: user; where a value must be new for each key, write {{unique}}\n")
	}
	for _, step := range setup {
		b.WriteString("  - for: key\n")
		writeRequest(b, "    ", step.request)
		writeMapping(b, "    ", "save", step.save)
	}
}

func (d *draft) keyLine() string {
	if d.key.in == "" {
		return "key: {in: none}\n"
	}
	return fmt.Sprintf("key: {in: %s, name: %s, format: %s%s}\n", d.key.in, flow(d.key.name), d.keyFormat(), d.givenKey)
}

// write writes how the service starts, and its stores. gets names its variables.
func (s Service) write(b *bytes.Buffer, found target.Survey, gets string) {
	fmt.Fprintf(b, "version: 6\nstart:\n  command: %s   # gets %s by default\n", flow(s.Command), gets)
	writeStart(b, found)
	if s.Downloads != nil {
		fmt.Fprintf(b, "  downloads: %t\n", *s.Downloads)
	}
	writeMapping(b, "  ", "env", s.Env)
	if s.Unsealed {
		b.WriteString("sealed: false\n")
	}
	writeSchema(b, s.Schema, found)
	writeMapping(b, "", "reset", s.Reset)
	writeStores(b, found.Stores)
	writeCompanions(b, found)
	for _, store := range [][2]string{{"mysql", s.MySQL}, {"redis", s.Redis}} {
		if store[1] != "" {
			fmt.Fprintf(b, "%s: {env: %s}\n", store[0], flow(store[1]))
		}
	}
}

func writeRequest(b *bytes.Buffer, indent string, r request) {
	b.WriteString(indent + "request:\n")
	writeRequestFields(b, indent+"  ", r)
}

func writeRequestFields(b *bytes.Buffer, indent string, r request) {
	fmt.Fprintf(b, "%smethod: %s\n%[1]spath: %[3]s\n", indent, flow(r.method), flow(r.path))
	headers := map[string]string{}
	for name, values := range r.header {
		headers[name] = values[0]
	}
	writeMapping(b, indent, "headers", headers)
	writeMapping(b, indent, "form", r.form)
	writeMapping(b, indent, "files", r.files)
	const longestInline = 64 << 10 // a target file has a limit
	if len(r.body) > longestInline && r.body == r.bodyFile.text {
		fmt.Fprintf(b, "%sbody: {file: %s}\n", indent, flow(r.bodyFile.name))
	} else if r.body != "" {
		fmt.Fprintf(b, "%sbody: %s\n", indent, flow(r.body))
	}
}

func writeMapping[V any](b *bytes.Buffer, indent, name string, entries map[string]V) {
	if len(entries) > 0 {
		fmt.Fprintf(b, "%s%s:\n", indent, name)
	}
	for _, key := range slices.Sorted(maps.Keys(entries)) {
		fmt.Fprintf(b, "%s  %s: %s\n", indent, flow(key), flow(entries[key]))
	}
}

var plainWord = regexp.MustCompile(`^[A-Za-z/][\w./-]*$`)

// flow is a text, or a list of texts, as one line of YAML.
func flow(v any) string {
	if list, is := v.([]string); is {
		items := make([]string, len(list))
		for i, item := range list {
			items[i] = flow(item)
		}
		return "[" + strings.Join(items, ", ") + "]"
	}
	switch text := fmt.Sprint(v); {
	case plainWord.MatchString(text) && !strings.EqualFold(text, "null"):
		return text
	case strings.ContainsFunc(text, func(c rune) bool { return !strconv.IsPrint(c) }):
		return strconv.Quote(text)
	default:
		return "'" + strings.ReplaceAll(text, "'", "''") + "'"
	}
}
