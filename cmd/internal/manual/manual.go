// Package manual gives the pages of the documentation their topics, and formats them for idemstorm help.
package manual

import (
	"fmt"
	"io/fs"
	"path"
	"regexp"
	"strings"

	"github.com/idemstorm/idemstorm/docs"
)

// ContentsTopic is the argument of "idemstorm help" that lists the pages.
const ContentsTopic = "manual"

// Manual has the topic of each page, such as "stores" for guides/stores.md. A topic keeps its folder if a command or
// an earlier page has its name, as in "guides/test".
type Manual map[string]string

// New gives each page a topic that is not the name of a command.
func New(commands []string) Manual {
	taken := map[string]bool{ContentsTopic: true}
	for _, name := range commands {
		taken[name] = true
	}
	m := Manual{}
	for _, file := range manualFiles() {
		topic := strings.TrimSuffix(strings.TrimSuffix(file, "/README.md"), ".md")
		if short := path.Base(topic); !taken[short] {
			topic = short
		}
		taken[topic] = true
		m[file] = topic
	}
	return m
}

// manualFiles lists the pages, beginning with the guides.
func manualFiles() (files []string) {
	for _, pattern := range []string{"guides/*", "reference/*", "schema/*", "*.md"} {
		matches, _ := fs.Glob(docs.Pages, pattern) // the patterns are valid
		files = append(files, matches...)
	}
	return files
}

// Text returns a page by its topic, or by a path such as docs/guides/stores.md, which older target files name.
func (m Manual) Text(name string) (text string, found bool) {
	if name == ContentsTopic {
		return m.contents(), true
	}
	name, _, _ = strings.Cut(strings.TrimPrefix(name, "docs/"), "#")
	for file, topic := range m {
		if name == topic || name == file || name+".md" == file {
			return m.page(file), true
		}
	}
	return "", false
}

func (m Manual) contents() string {
	var list strings.Builder
	list.WriteString("Print a page with: idemstorm help PAGE\n\n")
	for _, file := range manualFiles() {
		if path.Ext(file) == ".md" {
			title, _, _ := strings.Cut(m.page(file), "\n")
			fmt.Fprintf(&list, "  %-22s %s\n", m[file], strings.TrimPrefix(title, "# "))
		}
	}
	return list.String()
}

// relativeLink matches a Markdown link without a scheme. Its groups are the label and the file.
var relativeLink = regexp.MustCompile(`!?\[([^\[\]\n]+)\]\(([\w./-]*)(?:#[\w-]+)?\)`)

// page returns the text of a file, with the command that prints each page to which it links.
func (m Manual) page(file string) string {
	text, _ := docs.Pages.ReadFile(file) // manualFiles has listed it
	if path.Ext(file) != ".md" {
		return string(text)
	}
	if table := tables[file]; table != nil {
		text = append(text, table()...)
	}
	return relativeLink.ReplaceAllStringFunc(string(text), func(link string) string {
		parts := relativeLink.FindStringSubmatch(link)
		label, linked := parts[1], path.Join(path.Dir(file), parts[2])
		switch {
		case parts[2] == "":
			return label
		case m[linked] != "":
			return fmt.Sprintf("%s (idemstorm help %s)", label, m[linked])
		}
		return fmt.Sprintf("%s (in the repository: %s)", label, path.Join("docs", linked))
	})
}
