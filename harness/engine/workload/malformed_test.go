package workload

import "testing"

func TestAKeyIsRespelledOnlyForAServiceThatParsesIt(t *testing.T) {
	for promise, want := range map[string]bool{
		"": false, "contract: {profile: ietf}": false, "contract: {profile: stripe}": false, "contract: {profile: adr0138}": true,
	} {
		respelled := false
		stated := "contract: {profile: ietf, malformed_key: {does: refuses, status: [400]}}"
		plan := mustPlan(t, Phase{Shape: "malformed", Keys: len(forms)}, stated, "key: {format: uuid4}\n"+promise)
		for o := range plan.Operations() {
			respelled = respelled || o.Key != "" && o.Keys[0] != o.Key
		}
		if respelled != want {
			t.Errorf("%q: respelled is %t", promise, respelled)
		}
	}
}
