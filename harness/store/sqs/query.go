package sqs

import (
	"bytes"
	"encoding/json"
	"encoding/xml"
	"fmt"
	"maps"
	"net/url"
	"slices"
	"strconv"
	"strings"
)

// The query protocol has the same parameters and results as the JSON protocol. It repeats the singular of a name for
// each element of a list, and writes a map as a list of names and values.

// fromQuery turns parameters such as MessageAttribute.1.Value.DataType into those of the JSON protocol.
func fromQuery(form url.Values) object {
	out, nested := object{}, map[string]url.Values{}
	for name, values := range form {
		head, rest, has := strings.Cut(name, ".")
		if !has {
			out[name] = values[0]
			continue
		}
		if nested[head] == nil {
			nested[head] = url.Values{}
		}
		nested[head][rest] = values
	}
	for name, inner := range nested {
		members := fromQuery(inner)
		var list []any
		for i := 1; members[strconv.Itoa(i)] != nil; i++ {
			list = append(list, members[strconv.Itoa(i)])
		}
		switch {
		case list == nil:
			out[name] = members
		case strings.HasSuffix(name, "Entry"):
			out["Entries"] = list
		case strings.HasSuffix(name, "Attribute"):
			out[name+"s"] = byName(list)
		default:
			out[name+"s"] = list
		}
	}
	return out
}

func byName(pairs []any) object {
	out := object{}
	for _, pair := range pairs {
		if p, ok := pair.(object); ok {
			out[fmt.Sprint(p["Name"])] = p["Value"]
		}
	}
	return out
}

// resultXML turns a result of the JSON protocol into that of the query protocol.
func resultXML(action string, result []byte, id string) []byte {
	var members map[string]any
	_ = json.Unmarshal(result, &members) // it was just encoded
	if list, batch := members["Successful"]; batch {
		members = map[string]any{action + "ResultEntry": list, "BatchResultErrorEntry": members["Failed"]}
	}
	var out bytes.Buffer
	writeXML(&out, action+"Response", map[string]any{
		action + "Result": members, "ResponseMetadata": map[string]any{"RequestId": id},
	})
	return out.Bytes()
}

func errorXML(r refusal, id string) []byte {
	var out bytes.Buffer
	writeXML(&out, "ErrorResponse", map[string]any{
		"Error": map[string]any{"Type": "Sender", "Code": r.code, "Message": r.text}, "RequestId": id,
	})
	return out.Bytes()
}

func writeXML(out *bytes.Buffer, name string, value any) {
	members, isObject := value.(map[string]any)
	list, isList := value.([]any)
	switch {
	case value == nil:
	case isList:
		for _, element := range list {
			writeXML(out, strings.TrimSuffix(name, "s"), element)
		}
	case isObject && (name == "Attributes" || name == "MessageAttributes"):
		for _, key := range slices.Sorted(maps.Keys(members)) {
			writeXML(out, strings.TrimSuffix(name, "s"), map[string]any{"Name": key, "Value": members[key]})
		}
	case isObject:
		out.WriteString("<" + name + ">")
		for _, key := range slices.Sorted(maps.Keys(members)) {
			writeXML(out, key, members[key])
		}
		out.WriteString("</" + name + ">")
	default:
		out.WriteString("<" + name + ">")
		_ = xml.EscapeText(out, fmt.Append(nil, value)) // a buffer does not fail
		out.WriteString("</" + name + ">")
	}
}
