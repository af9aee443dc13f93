package effect

import (
	"encoding/base64"
	"net/netip"
	"regexp"
	"slices"
	"strings"

	"github.com/idemstorm/idemstorm/harness/facts/delta"
)

// Laravel keeps no deadline with a session, but the time of the last visit. Beside the document it has the address and
// the browser of the client, and a copy of the user's id. This file knows such a record by those values.

// userAgent matches a product with its version, such as "Mozilla/5.0 (X11)", and the name under which load is sent.
var userAgent = regexp.MustCompile(`^(?:[A-Za-z][\w.-]*/\d+(?:[. ].*)?|idemstorm)$`)

// describesVisit reports whether some values are an IP address, a user agent and one document, and otherwise only
// repeat what that document has.
func describesVisit(values []delta.Node) bool {
	var addresses, agents int
	var documents, copies []string
	for _, v := range values {
		_, notAddress := netip.ParseAddr(v.Text())
		switch {
		case v.IsNull():
		case notAddress == nil:
			addresses++
		case userAgent.MatchString(v.Text()):
			agents++
		case v.Unwrap().IsObject(), isSerialised(v.Text()):
			documents = append(documents, v.String())
		default:
			copies = append(copies, v.String())
		}
	}
	if addresses != 1 || agents != 1 || len(documents) != 1 {
		return false
	}
	decoded, _ := base64.StdEncoding.DecodeString(documents[0]) // another text is searched as it is
	return !slices.ContainsFunc(copies, func(value string) bool { return !holdsValue(documents[0]+string(decoded), value) })
}

// holdsValue finds 7 in the JSON {"user":7} and in PHP's i:7; but not in the length of s:7:"message".
func holdsValue(document, value string) bool {
	forms := []string{`"` + value + `"`, ":" + value + ";", ":" + value + ",", ":" + value + "}"}
	return slices.ContainsFunc(forms, func(form string) bool { return strings.Contains(document, form) })
}
