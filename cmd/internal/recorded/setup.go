package recorded

import (
	"fmt"
	"net/http"
	"regexp"
	"slices"
)

// setupStep is a request before the one under test.
type setupStep struct {
	request
	answer []field
	save   map[string]string // what later requests use of the answer
}

func (s *setupStep) isNeedless() bool { return s.method == http.MethodGet && len(s.save) == 0 }

// answerValue is a value that the service has chosen.
type answerValue struct {
	field
	step  *setupStep
	saved string // its placeholder, once it is used
}

// addStep turns a step's request into a template, and offers the values of its answer to later requests.
func (d *draft) addStep(step *setupStep) {
	sent := step.fields()
	key, hasKey := d.findKey(step.request)
	step.request = step.rewrite(func(f field) string {
		if hasKey && f == key { // a UUID for this step and the key under test
			d.steps++
			return fmt.Sprintf("%08x-0000-4000-8000-{{unique}}", d.steps)
		}
		return d.template(f)
	})
	for _, f := range step.answer {
		echoed := slices.ContainsFunc(sent, func(s field) bool {
			return s.value == f.value && (len(f.value) >= distinctive || s.word() == f.word())
		})
		if !echoed {
			d.answered = append(d.answered, &answerValue{field: f, step: step})
		}
	}
}

var idName = regexp.MustCompile(`(^id|_id|Id|ID)$`)

// carry names the placeholder for a value that an earlier answer had; "" if none did. A short value must be an id in
// both places, since a quantity of 1 is not the cart 1.
func (d *draft) carry(f field) string {
	var from *answerValue
	for _, a := range d.answered {
		isID := idName.MatchString(a.word()) && (f.in == "path" || idName.MatchString(f.word()))
		if a.value == f.value && (isID || from == nil && len(f.value) >= distinctive) && (from == nil || from.saved == "") {
			from = a
		}
	}
	if from == nil {
		return ""
	}
	if from.saved == "" {
		from.saved = freeName("saved_"+identifier(from.word()), func(name string) bool {
			return !slices.ContainsFunc(d.answered, func(a *answerValue) bool { return a.saved == name })
		})
		from.step.save[from.saved] = from.name
		if from.in == "header" {
			from.step.save[from.saved] = "header " + from.name
		}
	}
	return from.saved
}
