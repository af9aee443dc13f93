package stripe

import (
	"maps"
	"net/url"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// object is a resource as it is sent, or the parameters of a call. The parameters have only texts, lists and objects.
type object map[string]any

func (o object) id() string { return o.text("id") }

func (o object) text(name string) string {
	text, _ := o[name].(string)
	return text
}

// number is 0 if the member is missing or no whole number.
func (o object) number(name string) int64 {
	if n, is := o[name].(int64); is {
		return n
	}
	n, _ := strconv.ParseInt(o.text(name), 10, 64)
	return n
}

// says reports whether a parameter is "true" or "false". The SDK for Python writes True.
func (o object) says(name, value string) bool { return strings.EqualFold(o.text(name), value) }

func (o object) inner(name string) object {
	inner, _ := o[name].(object)
	return inner
}

func (o object) list(name string) []any {
	list, _ := o[name].([]any)
	return list
}

// only is a copy with some members.
func (o object) only(names ...string) object {
	part := object{}
	for _, name := range names {
		if value, has := o[name]; has {
			part[name] = value
		}
	}
	return part
}

// deepest bounds the levels of a parameter.
const deepest = 12

// nest reads names such as items[0][price] and expand[].
func nest(form url.Values) object {
	root := object{}
	for name, values := range form {
		path := strings.SplitN(strings.ReplaceAll(name, "]", ""), "[", deepest)
		for i, value := range values {
			at := root
			for level, part := range path {
				if part == "" {
					part = strconv.Itoa(i)
				}
				if level == len(path)-1 {
					at[part] = value
				} else if at.inner(part) == nil {
					at[part] = object{}
				}
				at = at.inner(part)
			}
		}
	}
	makeLists(root)
	return root
}

// makeLists turns the members that have only the names 0, 1, … into lists.
func makeLists(o object) {
	for name := range o {
		inner := o.inner(name)
		if inner == nil || name == "metadata" {
			continue
		}
		makeLists(inner)
		var list []any
		for i := 0; inner[strconv.Itoa(i)] != nil; i++ {
			list = append(list, inner[strconv.Itoa(i)])
		}
		if len(list) == len(inner) {
			o[name] = list
		}
	}
}

// A form has no types, and SDKs such as that for Go refuse an answer with a wrong one. The names tell them.
var (
	numberName = regexp.MustCompile(`^(amount|days|exp)_|(^|_)(amount|anchor|at|balance|by|count|date|days|end|months|` +
		`percent|percentage|quantity|redemptions|start)$|^percent_off$`)
	number   = regexp.MustCompile(`^-?\d+(\.\d+)?$`)
	textName = regexp.MustCompile(`(^|_)(description|name|nickname)$`)

	// sameShape are the parameters with parts that an object has in the same shape.
	sameShape = strings.Fields("address automatic_payment_methods billing_details invoice_settings payment_method_types " +
		"period recurring shipping transfer_data")
	// notMembers are parameters that no object repeats.
	notMembers = strings.Fields("capture confirm expand id metadata object status")
)

// update takes the parameters that an object repeats. An empty one removes the member.
func (o object) update(p object) {
	for name, value := range p {
		if _, isText := value.(string); isText && !slices.Contains(notMembers, name) || slices.Contains(sameShape, name) {
			o[name] = typed(name, value)
		}
	}
	metadata := object{} // a new one, since objects hand theirs on
	if p["metadata"] != "" {
		maps.Copy(metadata, o.inner("metadata"))
	}
	maps.Copy(metadata, p.inner("metadata"))
	maps.DeleteFunc(metadata, func(_ string, value any) bool { return value == "" })
	o["metadata"] = metadata
}

func typed(name string, value any) any {
	text, isText := value.(string)
	if inner, is := value.(object); is {
		out := object{}
		for name, value := range inner {
			out[name] = typed(name, value)
		}
		return out
	}
	switch isNumber := numberName.MatchString(name) && !strings.HasSuffix(name, "_decimal"); {
	case !isText:
		return value
	case text == "":
		return nil
	case name == "currency":
		return strings.ToLower(text)
	case !textName.MatchString(name) && (strings.EqualFold(text, "true") || strings.EqualFold(text, "false")):
		return strings.EqualFold(text, "true")
	case !isNumber:
		return text
	case !number.MatchString(text): // such as trial_end=now
		return nil
	}
	if n, err := strconv.ParseInt(text, 10, 64); err == nil {
		return n
	}
	fraction, _ := strconv.ParseFloat(text, 64)
	return fraction
}

func missing(name string) *refusal {
	return &refusal{Code: "parameter_missing", Param: name, Message: name + " is missing"}
}

// checkAmount refuses an amount that cannot be moved. Items and plain objects may have credits, which are negative.
func checkAmount(r resource, p object, name string) *refusal {
	if p[name] == nil || p.number(name) > 0 || r == invoiceItems || r.prefix == plainPrefix {
		return nil
	}
	return &refusal{Code: "parameter_invalid_integer", Param: name, Message: name + " must be a positive whole number"}
}
