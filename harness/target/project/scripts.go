package project

import (
	"encoding/json"
	"maps"
	"path"
	"regexp"
	"slices"
	"strings"
)

// script is one of package.json, or a rule of the Makefile.
type script struct {
	tool, name string
	text       string
	with       []string // the scripts that its tool runs before or after it
}

const (
	byNPM  = "npm run"
	byMake = "make"
)

func (s script) command() string { return s.tool + " " + s.name }

var (
	// runsElsewhere matches the programs that hand a command to another machine or a container, beyond the seal.
	runsElsewhere = regexp.MustCompile(`(?i)(^|[^a-z])(docker|podman|compose|ssh|kubectl|heroku|flyctl|railway|sudo)([^a-z]|$)`)
	// callsScripts matches a tool that runs scripts, and its arguments.
	callsScripts = regexp.MustCompile(`\b(make|MAKE|npm|pnpm|yarn|bun|run-[sp]|concurrently|node --run)\b([^&|;\n]*)`)
	scriptName   = regexp.MustCompile(`[\w:./*-]+`)

	makeRule      = regexp.MustCompile(`(?m)^([\w./ -]+)::?([^=:\n].*)?$((?:\n(?:\t.*|#.*)?$)*)`)
	makeComment   = regexp.MustCompile(`(?m)(^|[ \t])#.*`)
	makeVariable  = regexp.MustCompile(`(?m)^(?:export +)?(\w+)[ \t]*[:?+]*=(.*)$`)
	makeReference = regexp.MustCompile(`\$[({](\w+)[)}]`)
)

// packageJSON is what matters of package.json.
type packageJSON struct {
	Type    string
	Scripts map[string]string
	Prisma  struct{ Seed string }
}

func (p Project) packageJSON() (m packageJSON) {
	_ = json.Unmarshal([]byte(p.text("package.json")), &m) // it keeps what it can read
	return m
}

// scripts lists those whose names fit, and which stay on this machine. The text of each has all that it runs.
func (p Project) scripts(fits func(name string) bool) (found []script) {
	all := append(p.npmScripts(), p.makeRules()...)
	for _, s := range all {
		isHook := s.tool == byNPM && slices.ContainsFunc(all, func(main script) bool { return main.runsWith(s) })
		isListed := slices.ContainsFunc(found, func(other script) bool { return other.command() == s.command() })
		if isHook || isListed || !fits(s.name) || !plainCommand.MatchString(s.name) {
			continue
		}
		s.text = s.wholeText(all, make([]bool, len(all)))
		if !runsElsewhere.MatchString(s.text) {
			found = append(found, s)
		}
	}
	return found
}

func (p Project) npmScripts() (list []script) {
	texts := p.packageJSON().Scripts
	for _, name := range slices.Sorted(maps.Keys(texts)) {
		list = append(list, script{byNPM, name, texts[name], []string{"pre" + name, "post" + name}})
	}
	return list
}

func (p Project) makeRules() (list []script) {
	file := continued.ReplaceAllString(strings.ReplaceAll(p.text("Makefile"), "\r", ""), " ")
	file = makeComment.ReplaceAllString(file, "")
	values := map[string]string{}
	for _, m := range makeVariable.FindAllStringSubmatch(file, -1) {
		values[m[1]] += " " + m[2]
	}
	for _, m := range makeRule.FindAllStringSubmatch(file, -1) {
		needs, inline, _ := strings.Cut(m[2], ";")
		text, with := expand(inline+m[3], maps.Clone(values)), strings.Fields(expand(needs, maps.Clone(values)))
		for name := range strings.FieldsSeq(m[1]) {
			list = append(list, script{byMake, name, text, with})
		}
	}
	return list
}

// expand adds the value of a variable after its first reference, and deletes it from values.
func expand(text string, values map[string]string) string {
	return makeReference.ReplaceAllStringFunc(text, func(reference string) string {
		name := strings.Trim(reference, "$(){}")
		value := values[name]
		delete(values, name)
		return reference + expand(value, values)
	})
}

// wholeText joins the text of a script with those of the scripts that it runs. seen marks them among all.
func (s script) wholeText(all []script, seen []bool) string {
	text := s.text
	for i, other := range all {
		if !seen[i] && (s.command() == other.command() || s.runsWith(other) || s.calls(other)) {
			seen[i] = true
			text += "\n" + other.wholeText(all, seen)
		}
	}
	return text
}

func (s script) runsWith(other script) bool {
	return s.tool == other.tool && slices.Contains(s.with, other.name)
}

func (s script) calls(other script) bool {
	isName := func(word string) bool {
		matches, _ := path.Match(strings.TrimPrefix(word, "npm:"), other.name) // its only special character is *
		return matches
	}
	return slices.ContainsFunc(callsScripts.FindAllStringSubmatch(s.text, -1), func(m []string) bool {
		return strings.EqualFold(m[1], byMake) == (other.tool == byMake) && slices.ContainsFunc(scriptName.FindAllString(m[2], -1), isName)
	})
}
