package target

import (
	"slices"
	"testing"

	"github.com/idemstorm/idemstorm/harness/facts/contract"
)

// The driver takes no log-in before the host, and would ask the proxy for encryption.
func TestTheAddressForJDBCHasItsLogInAsParameters(t *testing.T) {
	fields, err := Addresses{Database: "postgres://ann:a%26b@127.0.0.1:5433/shop?sslmode=disable"}.fields("8080", 1)
	if err != nil {
		t.Fatal(err)
	}
	const want = "jdbc:postgresql://127.0.0.1:5433/shop?password=a%26b&sslmode=disable&user=ann"
	if got := fields["jdbc_url"]; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}

// The rows are those of libraries in target/published/examples.
func TestTheRowsOfAFileReplaceThoseOfItsProfile(t *testing.T) {
	stated := parseShop(t, `
request: {path: /orders, body: {item: book}}
contract:
  profile: ietf
  in_flight: {does: waits}
  mismatch: {does: refuses, status: [417]}
  other_user: {does: replays}
  respelled: {does: anything}
`).Contract.profile()
	for _, want := range []contract.Promise{
		{Situation: contract.SameInFlight, Does: contract.Waits},
		{Situation: contract.OtherRequest, Does: contract.Refuses, Status: []int{417}},
		{Situation: contract.OtherUser, Does: contract.Replays},
		{Situation: contract.Respelled, Does: contract.Unstated},
	} {
		got := stated.Row(want.Situation)
		if got.Does != want.Does || !slices.Equal(got.Status, want.Status) {
			t.Errorf("%s: got %q with %v, want %q with %v", want.Situation, got.Does, got.Status, want.Does, want.Status)
		}
	}
}
