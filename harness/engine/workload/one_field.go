package workload

import (
	"bytes"
	"encoding/json"
	"fmt"
	"maps"
	"math/big"
	"net/url"
	"reflect"
	"slices"
	"strings"

	"github.com/idemstorm/idemstorm/harness/facts/contract"
	"github.com/idemstorm/idemstorm/harness/target"
)

// oneField sends a request and then, under its key, one request for each field of other_body, in which only that field is different. They find a server
// that compares some fields and forgets the others.
func (b *builder) oneField(client int) {
	o := b.request(b.choose(target.Usual, target.Other), target.Usual)
	changed := changeOneField(o.Body, b.withOtherRequest(o, target.Other).Body)
	if len(changed) < 2 { // other_body itself has only one other field
		return
	}
	o.After = b.first(o, contract.OtherRequest, client)
	request := o.Request
	for _, c := range changed {
		o.Body, o.Differs, o.Request = []byte(c.body), c.differs, request+" and "+c.differs
		b.probe(o, contract.OtherRequest, client)
	}
}

// changeOneField returns one body for each field that is different in other, and more whose difference is so small that rounding or joining the fields hides
// it. Both bodies are JSON objects or forms.
func changeOneField(body, other []byte) []spelling {
	from, encode := fieldsOf(body)
	to, _ := fieldsOf(other)
	var out []spelling
	with := func(at map[string]any, name string, value any, differs string) {
		was, present := at[name]
		at[name] = value
		out = append(out, spelling{encode(from), differs})
		if at[name] = was; !present {
			delete(at, name)
		}
	}
	var walk func(at map[string]any, to map[string]any, path string)
	walk = func(at, to map[string]any, path string) {
		before := "" // the last field with another text
		for _, name := range slices.Sorted(maps.Keys(to)) {
			was := at[name]
			inner, isObject := was.(map[string]any)
			otherInner, both := to[name].(map[string]any)
			switch {
			case isObject && both:
				walk(inner, otherInner, path+name+".")
			case !reflect.DeepEqual(was, to[name]):
				with(at, name, to[name], fmt.Sprintf("only %s%s is different", path, name))
				if number, ok := was.(json.Number); ok {
					for _, near := range nearest(string(number)) {
						with(at, name, json.Number(near), fmt.Sprintf("%s%s is %s and not %s", path, name, near, number))
					}
				}
				text, _ := was.(string)
				if first, ok := at[before].(string); ok && len(text) > 1 && len(first) > 1 {
					at[before] = first + text[:1]
					with(at, name, text[1:], fmt.Sprintf("the first letter of %s%s is the last one of %s%s", path, name, path, before))
					at[before] = first[:len(first)-1]
					with(at, name, first[len(first)-1:]+text, fmt.Sprintf("the last letter of %s%s is the first one of %s%s", path, before, path, name))
					at[before] = first
				}
				if text != "" {
					before = name
				}
			}
		}
	}
	if from != nil && to != nil && json.Valid(body) == json.Valid(other) {
		walk(from, to, "")
	}
	return out
}

// nearest are the positive numbers that differ from a decimal number by one in its last digit.
func nearest(number string) (out []string) {
	value, ok := new(big.Rat).SetString(number)
	if !ok || strings.ContainsAny(number, "eE") {
		return nil
	}
	_, fraction, _ := strings.Cut(number, ".")
	step := new(big.Rat).SetFrac(big.NewInt(1), new(big.Int).Exp(big.NewInt(10), big.NewInt(int64(len(fraction))), nil))
	for _, near := range []*big.Rat{new(big.Rat).Add(value, step), new(big.Rat).Sub(value, step)} {
		if near.Sign() > 0 {
			out = append(out, near.FloatString(len(fraction)))
		}
	}
	return out
}

// fieldsOf reads the fields of a JSON object or of a form, and returns the function that writes them again. The fields are nil if the body is neither.
func fieldsOf(body []byte) (fields map[string]any, encode func(map[string]any) string) {
	d := json.NewDecoder(bytes.NewReader(body))
	d.UseNumber()
	if d.Decode(&fields) == nil {
		return fields, func(fields map[string]any) string {
			var out strings.Builder
			e := json.NewEncoder(&out)
			e.SetEscapeHTML(false)
			_ = e.Encode(fields) // they were read from JSON
			return strings.TrimSpace(out.String())
		}
	}
	form, err := url.ParseQuery(string(body))
	if err != nil || !bytes.Contains(body, []byte("=")) {
		return nil, nil
	}
	fields = map[string]any{}
	for name, values := range form {
		fields[name] = values
	}
	return fields, func(fields map[string]any) string {
		form := url.Values{}
		for name, values := range fields {
			form[name] = values.([]string)
		}
		return form.Encode()
	}
}
