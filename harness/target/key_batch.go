package target

import (
	"crypto/sha256"
	"fmt"
	"strings"

	"github.com/google/uuid"

	"github.com/idemstorm/idemstorm/harness/facts/request"
)

// withFurtherKeys lets the UUIDs under the key's name in the other elements of an array follow the key. If they stayed
// as they are, the other calls of a batch would be duplicates in each operation but the first. Only their first digits
// change, so they still differ from each other, and no row of theirs is taken for a second one of the key.
func (k Key) withFurtherKeys(batch []byte, key string) []byte {
	element, _, _ := strings.Cut(k.Name, ".")
	member := k.Name[strings.LastIndex(k.Name, ".")+1:]
	sum := sha256.Sum256([]byte(key))
	start := fmt.Sprintf("%x-%x", sum[:4], sum[4:6])
	changed := request.Request{Body: string(batch)}.Map(func(f request.Field) string {
		isFurther := f.Key == member && !strings.HasPrefix(f.Name, element+".") && f.Value != key
		if !isFurther || len(f.Value) != len(uuid.Nil.String()) || uuid.Validate(f.Value) != nil {
			return f.Value
		}
		return start + f.Value[len(start):]
	})
	return []byte(changed.Body)
}
