package workload

import (
	"bytes"
	"encoding/json"
	"fmt"
)

// spelling is a body with the same values as another one.
type spelling struct{ body, differs string }

// spellingVariants writes a JSON object in other ways.
func spellingVariants(body string) []spelling {
	var spaced bytes.Buffer
	_ = json.Indent(&spaced, []byte(body), "", "\t") // the body is valid
	list := []spelling{{" \r\n" + spaced.String() + "\n", "only the white space is different"}}
	if reversed := reverseMembers(body); reversed != body {
		list = append(list, spelling{reversed, "only the order of the members is different"})
	}
	if at := stringValue.FindStringSubmatchIndex(body); at != nil {
		list = append(list, spelling{body[:at[4]] + fmt.Sprintf(`\u%04X`, body[at[4]]) + body[at[5]:], "only a letter is written as an escape"})
	}
	return list
}
