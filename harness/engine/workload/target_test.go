package workload

import (
	"net/url"
	"slices"
	"strings"
	"testing"

	"github.com/tidwall/gjson"

	"github.com/idemstorm/idemstorm/harness/facts/contract"
	"github.com/idemstorm/idemstorm/harness/facts/history"
	"github.com/idemstorm/idemstorm/harness/target"
)

const shop = `name: shop
url: [http://127.0.0.1:1]
request: {path: /orders, body: '{"item": "{{unique}}"}'}
other_body: '{"other": "{{unique}}"}'
other_requests: [{query: a=b}, {headers: {X-Tenant: b}}]
refused_body: '{"refused": "{{unique}}"}'
failing_body: '{"failing": "{{unique}}"}'
slow_body: '{"slow": "{{unique}}"}'
users: [{headers: {A: a}}, {headers: {A: b}}]
contract: {profile: ietf, malformed_key: {does: refuses, status: [400]}}
evidence: {http: {path: /orders, key: key}}
`

// shopPlan plans one phase for a target with a single endpoint. change replaces text in its target file.
func shopPlan(t *testing.T, phase Phase, change ...string) (*Plan, error) {
	t.Helper()
	described, err := target.Parse("shop.yaml", []byte(strings.NewReplacer(change...).Replace(shop)))
	if err != nil {
		t.Fatal(err)
	}
	phase.Name = "p"
	return Build(Input{Spec: Spec{Phases: []Phase{phase}}, Seed: 7, Contract: described.StatedContract(), Accounts: described.ListedAccounts().Users, Target: described})
}

func mustPlan(t *testing.T, phase Phase, change ...string) *Plan {
	t.Helper()
	p, err := shopPlan(t, phase, change...)
	if err != nil {
		t.Fatal(err)
	}
	return p
}

func TestEveryShapeWorksWithOneEndpoint(t *testing.T) {
	for _, s := range Shapes {
		if s.follows {
			continue
		}
		phase := Phase{Shape: s.Name, Keys: 5, Duplicates: 3, Clients: 2, Mix: map[string]int{"close": 1, "order": 2}}
		if a, b := mustPlan(t, phase), mustPlan(t, phase); a.Digest() != b.Digest() || a.Total() == 0 {
			t.Errorf("%s: %s and %s, %d operations", s.Name, a.Digest(), b.Digest(), a.Total())
		}
	}
}

// After another user has sent the key, the first user repeats the first request.
func TestSituationsShareNoKey(t *testing.T) {
	p := mustPlan(t, Phase{Shape: "situations", Keys: 3, Clients: 4}, "failing_body", "#")
	keys := map[string]string{}
	probed := map[string]int{}
	for o := range p.Operations() {
		situation := strings.TrimPrefix(strings.TrimPrefix(o.Spelling, "situation: "), "first: ")
		if other, used := keys[o.Key]; o.Key != "" && used && other != situation && other != string(contract.OtherUser) {
			t.Errorf("key %s is of %s and of %s", o.Key, other, situation)
		}
		if keys[o.Key] == "" {
			keys[o.Key] = situation
		}
		if strings.HasPrefix(o.Spelling, "situation: ") {
			probed[situation]++
		}
		if !o.Once || o.Token == "" {
			t.Errorf("operation %d: once %t, token %q", o.ID, o.Once, o.Token)
		}
	}
	for _, s := range contract.Situations {
		_, can := probes[s]
		if want := can && s != contract.AfterFailure; (probed[string(s)] > 0) != want {
			t.Errorf("%s was probed %d times", s, probed[string(s)])
		}
	}
}

// The first user may have taken the last of something. Where users share their keys, the second one repeats the request.
func TestAnotherUserSendsTheSameRequestAndUnlessKeysAreSharedAnother(t *testing.T) {
	for change, different := range map[string]int{"": 3, ", other_user: {does: replays}": 0} {
		bodies := map[string][]string{}
		for o := range mustPlan(t, Phase{Shape: "situations", Keys: 3, Clients: 4}, "[400]}}", "[400]}"+change+"}").Operations() {
			if o.Spelling == contract.OtherUser.First() || o.Spelling == contract.OtherUser.Probe() {
				bodies[o.Key] = append(bodies[o.Key], string(o.Body))
			}
		}
		equal := map[bool]int{}
		for key, sent := range bodies {
			if len(sent) != 2 {
				t.Fatalf("%q: key %s: %q", change, key, sent)
			}
			equal[sent[0] == sent[1]]++
		}
		if equal[true] != 3 || equal[false] != different {
			t.Errorf("%q: %d keys with equal bodies, %d with different ones", change, equal[true], equal[false])
		}
	}
}

// A service that reads the key from another place than a header gets the same situations: no key, a malformed one, and duplicates.
func TestEveryShapePutsTheKeyIntoItsPlace(t *testing.T) {
	for in, find := range map[string]func(o history.Operation) string{
		"in: body, name: pay.id": func(o history.Operation) string { return gjson.GetBytes(o.Body, "pay.id").String() },
		"in: query, name: id": func(o history.Operation) string {
			_, query, _ := strings.Cut(o.Path, "?")
			values, _ := url.ParseQuery(query)
			return strings.Join(values["id"], "")
		},
		"in: path": func(o history.Operation) string {
			path, _, _ := strings.Cut(o.Path, "?")
			value, _ := url.PathUnescape(strings.TrimPrefix(path, "/orders/"))
			return value
		},
	} {
		path := "path: /orders,"
		if in == "in: path" {
			path = "path: '/orders/{{key}}',"
		}
		for _, s := range Shapes {
			if s.follows {
				continue
			}
			phase := Phase{Shape: s.Name, Keys: 14, Duplicates: 2, Clients: 2}
			for o := range mustPlan(t, phase, "path: /orders,", path, "name: shop", "name: shop\nkey: {"+in+"}").Operations() {
				if got, want := find(o), strings.Join(o.Keys, ""); got != want {
					t.Fatalf("%s, %s: operation %d (%s) has the key %q in %s %s, want %q", in, s.Name, o.ID, o.Spelling, got, o.Path, o.Body, want)
				}
			}
		}
	}
}

// If a service accepts a malformed key, a second request with it would be a repeated one.
func TestAMalformedKeyIsSentOnce(t *testing.T) {
	for _, fixed := range []string{"", "none"} {
		sent := map[string]int{}
		for o := range mustPlan(t, Phase{Shape: "situations", Keys: 3, Clients: 4}, "name: shop", "name: shop\nkey: {malformed: '"+fixed+"'}").Operations() {
			if o.Spelling == contract.KeyMalformed.Probe() {
				sent[o.Keys[0]]++
			}
		}
		want := 3
		if fixed != "" {
			want = 1
		}
		if len(sent) != want {
			t.Errorf("header values sent with %q: %v", fixed, sent)
		}
		for value, n := range sent {
			if n > 1 {
				t.Errorf("%q was sent %d times", value, n)
			}
		}
	}
}

func TestRivalsAreTwoRequestsUnderOneKeyAtOneInstant(t *testing.T) {
	p := mustPlan(t, Phase{Shape: "rivals", Keys: 2, Duplicates: 4})
	groups := map[int64][]history.Operation{}
	for o := range p.Operations() {
		groups[o.Group] = append(groups[o.Group], o)
	}
	for _, crowd := range groups {
		asked := map[string]int{}
		for _, o := range crowd {
			asked[o.Request]++
			if o.Key != crowd[0].Key || o.Group == 0 {
				t.Errorf("operation %d is not of one key and one instant", o.ID)
			}
		}
		if len(crowd) != 4 || len(asked) != 2 {
			t.Errorf("%d requests, of them different %d", len(crowd), len(asked))
		}
	}
	if _, err := shopPlan(t, Phase{Shape: "rivals", Keys: 1}, "other_body", "#"); err == nil || !strings.Contains(err.Error(), "other_body") {
		t.Errorf("rivals without another body: %v", err)
	}
}

func TestAnUnknownEndpointIsRefusedWithTheKnownOnes(t *testing.T) {
	in := input(1, Phase{Name: "p", Shape: "race", Keys: 1, Mix: map[string]int{"pay": 1}})
	if _, err := Build(in); err == nil || !strings.HasPrefix(err.Error(), "phases[0].mix.pay: ") || !strings.Contains(err.Error(), "checkout") {
		t.Errorf("error is %v", err)
	}
	if !slices.ContainsFunc(orders().AllEndpoints(), func(e target.Endpoint) bool { return e.Name() == "checkout" }) {
		t.Error("the order server has no checkout")
	}
}
