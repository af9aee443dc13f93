package duty

import (
	"slices"
	"strings"

	"github.com/idemstorm/idemstorm/harness/facts/request"
)

// SendsOne reports whether a field of a body has the value 1. Only a trial tells an amount from an id.
func SendsOne(body []byte) bool {
	return slices.ContainsFunc(request.BodyFields(body), func(f request.Field) bool {
		whole, fraction, _ := f.Number()
		return whole == 1 && strings.Trim(fraction, ".0") == ""
	})
}
