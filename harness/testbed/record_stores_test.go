package testbed

import (
	"fmt"
	"strings"
	"testing"

	"github.com/idemstorm/idemstorm/harness/sandbox/seal"
	"github.com/idemstorm/idemstorm/harness/store/drivers"
	"github.com/idemstorm/idemstorm/harness/target"
)

func TestARunningStoreNeverAnswersInPlaceOfThatOfTheTests(t *testing.T) {
	const url = "mongodb://shop.invalid:27017/shop"
	b := &Testbed{Target: target.Target{Stores: map[string]target.Store{"MONGO_URL": {URL: url}}}}
	err := b.replaceOwnStore(&seal.Dial{}, drivers.Joining(url))
	if !strings.Contains(fmt.Sprint(err), "runs already") {
		t.Errorf("got %v", err)
	}
}
