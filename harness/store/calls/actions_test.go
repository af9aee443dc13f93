package callstore

import (
	"net/http"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/tidwall/gjson"

	"github.com/idemstorm/idemstorm/harness/store"
	"github.com/idemstorm/idemstorm/harness/target"
	httpwire "github.com/idemstorm/idemstorm/harness/wire/http"
)

func TestActionsOfAWSAreToldApartUnlessTheFileNamesTheirPath(t *testing.T) {
	const create, publish = "Action=CreateTopic&Name=", "Action=Publish&TopicArn=a.fifo&Message=m&MessageDeduplicationId="
	forms := []string{create + "a", publish + "1", create + "a", publish + "1", publish + "2", create + "b"}
	apart := []string{"POST / CreateTopic", "POST / Publish", "POST / Publish", "POST / CreateTopic"}
	together := []string{"POST /", "POST /", "POST /", "POST /", "POST /"}
	for name, c := range map[string]struct {
		places, once []string
		unsigned     bool
		want         []string
	}{
		"no line":                {want: apart},
		"a line for one action":  {places: []string{"POST / CreateTopic at SNS"}, want: apart},
		"a line for another":     {places: []string{"POST / at BANK"}, want: apart},
		"a line for the path":    {places: []string{"POST / at SNS"}, want: together},
		"a line for a field":     {places: []string{"POST / at SNS.body"}, want: together},
		"a line with a wildcard": {places: []string{"POST / at **"}, want: together},
		"once under calls":       {once: []string{"POST /"}, want: together},
		"another protocol":       {unsigned: true, want: together},
	} {
		t.Run(name, func(t *testing.T) {
			var ledger httpwire.Ledger
			service := store.Service{Ledger: &ledger, Places: c.places, Undeclared: c.once == nil, AnyHost: c.once == nil}
			if c.once != nil {
				service.Call = target.Call{Answers: []target.CallAnswer{{Request: "POST /"}}, Once: c.once}
			}
			s := New(store.Spec{Name: "SNS", Service: service})
			defer s.Close(t.Context())
			path, err := s.Listen()
			if err != nil {
				t.Fatal(err)
			}
			next := ledger.Follow()
			for _, form := range forms {
				r, err := http.NewRequestWithContext(t.Context(), http.MethodPost, path.URL(), strings.NewReader(form+"&Version=2010-03-31"))
				if err != nil {
					t.Fatal(err)
				}
				if r.Header.Set("Content-Type", "application/x-www-form-urlencoded"); !c.unsigned {
					r.Header.Set("Authorization", "AWS4-HMAC-SHA256 Credential=k/20260101/us-east-1/sns/aws4_request")
				}
				answer, err := http.DefaultClient.Do(r)
				if err != nil {
					t.Fatal(err)
				}
				answer.Body.Close()
			}
			var got []string
			for _, w := range next() {
				got = append(got, strings.TrimSuffix(w.Kind, " at SNS"))
				body := gjson.GetBytes(w.Values, "body")
				if strings.Contains(w.Kind, "Publish") && body.Raw != `{"Action":"Publish","Message":"m","TopicArn":"a.fifo"}` {
					t.Errorf("the content of a message is %s; want it without the version and the key", body.Raw)
				}
			}
			if diff := cmp.Diff(c.want, got); diff != "" {
				t.Errorf("calls that count (-want +got):\n%s", diff)
			}
		})
	}
}
