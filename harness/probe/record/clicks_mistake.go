package record

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
)

// mistakeInJSON names the line and the cause of an error in clicks that somebody has edited.
func mistakeInJSON(text []byte, err error) string {
	if wrong, is := errors.AsType[*json.UnmarshalTypeError](err); is {
		return atLine(text, int(wrong.Offset), fmt.Sprintf("%q cannot be a JSON %s", wrong.Field, wrong.Value))
	}
	wrong, is := errors.AsType[*json.SyntaxError](err)
	if !is {
		return err.Error()
	}
	at := min(max(int(wrong.Offset)-1, 0), len(text))
	before, rest := bytes.TrimRight(text[:at], " \t\r\n"), text[at:]
	beginsWith := func(start string) bool { return bytes.HasPrefix(rest, []byte(start)) }
	switch {
	case beginsWith("//"), beginsWith("/*"), beginsWith("#"):
		return atLine(text, at, "JSON has no comments; remove this one")
	case bytes.HasSuffix(before, []byte(",")) && (beginsWith("}") || beginsWith("]")):
		return atLine(text, len(before), "JSON allows no comma after the last entry; remove it")
	}
	return atLine(text, at, wrong.Error())
}

func atLine(text []byte, offset int, cause string) string {
	return fmt.Sprintf("line %d: %s", bytes.Count(text[:min(offset, len(text))], []byte("\n"))+1, cause)
}
