package cases

import (
	"errors"
	"fmt"
	"os"
	"regexp"
	"strings"
)

var (
	placeholder = regexp.MustCompile(`<[a-z][a-z-]*>`)
	word        = regexp.MustCompile(`"[^"]*"|\S+`)
)

// These placeholders get their values when the case runs.
const tmpPlaceholder, pathPlaceholder = "<tmp>", "<path>"

// deepest ends a placeholder that names itself.
const deepest = 10

// filler replaces placeholders such as <curl> by the values of a step's field with.
type filler struct {
	values map[string]string
	err    error
}

func (s step) filled() (step, error) {
	f := filler{values: s.With}
	s.words = f.split(s.Run, 0)
	s = s.mapped(func(text string) string { return f.fill(text, 0) })
	return s, f.err
}

// running gives the last two placeholders their values.
func (s step) running(tmp string) step {
	return s.mapped(strings.NewReplacer(tmpPlaceholder, tmp, pathPlaceholder, os.Getenv("PATH")).Replace)
}

// mapped returns a copy of the step in which each text has gone through change.
func (s step) mapped(change func(string) string) step {
	for _, list := range []*texts{&s.Before, &s.Says, &s.Once, &s.Lacks, &s.Matches, (*texts)(&s.words)} {
		var changed texts
		for _, text := range *list {
			changed = append(changed, change(text))
		}
		*list = changed
	}
	for _, values := range []*map[string]string{&s.Env, &s.Write, &s.Append} {
		changed := map[string]string{}
		for name, text := range *values {
			changed[name] = change(text)
		}
		*values = changed
	}
	return s
}

// split returns the arguments of a command. As in a shell, "<curl>" is one argument, and <flags> is one for each word.
func (f *filler) split(line string, depth int) (words []string) {
	for _, w := range word.FindAllString(line, -1) {
		quoted := len(w) > 1 && w[0] == '"' && w[len(w)-1] == '"'
		if quoted {
			words = append(words, w[1:len(w)-1])
			continue
		}
		if strings.ContainsAny(w, `"'`) {
			f.err = fmt.Errorf("%s: put double quotes around a whole argument, or make it a placeholder", w)
		}
		replaced := placeholder.ReplaceAllStringFunc(w, func(name string) string { return f.value(name, depth) })
		if replaced == w {
			words = append(words, w)
		} else {
			words = append(words, f.split(replaced, depth+1)...)
		}
	}
	return words
}

func (f *filler) fill(text string, depth int) string {
	return placeholder.ReplaceAllStringFunc(text, func(name string) string {
		value := f.value(name, depth)
		if name == tmpPlaceholder || name == pathPlaceholder {
			return value
		}
		return f.fill(value, depth+1)
	})
}

func (f *filler) value(name string, depth int) string {
	value, known := f.values[strings.Trim(name, "<>")]
	switch {
	case name == tmpPlaceholder || name == pathPlaceholder:
		if known {
			f.err = fmt.Errorf("%s is built in; choose another name under with", name)
		}
		return name
	case !known:
		f.err = fmt.Errorf("%s has no value; add it to with", name)
	case depth > deepest:
		f.err = errors.New(name + " names itself")
		return ""
	}
	return value
}
