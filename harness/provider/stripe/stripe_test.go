package stripe

import (
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"net/url"
	"strings"
	"testing"

	"github.com/tidwall/gjson"

	"github.com/idemstorm/idemstorm/harness/provider/callkey"
)

func TestKeysAndStatesLetMoneyMoveOnce(t *testing.T) {
	account := &callkey.Replayer{Account: true, Next: new(Account)}
	post := func(path, key, form, want string) string {
		t.Helper()
		r, w := httptest.NewRequest("POST", path, strings.NewReader(form)), httptest.NewRecorder()
		r.Header = http.Header{"Content-Type": {"application/x-www-form-urlencoded"}, "Idempotency-Key": {key}}
		account.ServeHTTP(w, r)
		var made struct{ ID string }
		if json.Unmarshal(w.Body.Bytes(), &made) != nil || !strings.Contains(w.Body.String(), want) {
			t.Fatalf("%s %s: %s, want %s", path, form, w.Body, want)
		}
		return made.ID
	}
	const payment = "amount=900&currency=eur&capture_method=manual"
	post(intents.path, "a", "amount=900", "parameter_missing")
	id := post(intents.path, "a", payment, needsMethod)
	post(intents.path, "a", payment, id)
	post(intents.path, "a", "amount=1&currency=eur", "idempotency_error")
	post(charges.path, "a", payment, "idempotency_error")
	post(refunds.path, "early", "payment_intent="+id, "no successful charge")
	post(intents.path+"/"+id+"/confirm", "b", "", needsCapture)
	post(intents.path+"/"+id+"/capture", "c", "", succeeded)
	post(refunds.path, "early", "payment_intent="+id, "no successful charge")
	post(intents.path+"/"+id+"/capture", "d", "", "payment_intent_unexpected_state")
	rewind := account.Checkpoint()
	for range 2 { // a rewind undoes the refund and frees its key, and keeps the payment
		post(refunds.path, "e", "payment_intent="+id, `"amount":900`)
		rewind()
		post(intents.path, "a", payment, id)
	}
	saved, err := account.Next.(*Account).SaveObjects()
	other := new(Account)
	if err != nil || other.LoadObjects(saved) != nil {
		t.Fatalf("the account cannot be carried over: %v", err)
	}
	if again, _ := other.SaveObjects(); string(again) != string(saved) {
		t.Fatalf("saved %s, and loaded %s", saved, again)
	}
	account.Next = other // it refunds the same payment
	post(refunds.path, "e", "amount=100&payment_intent="+id, `"amount":100`)
	post(refunds.path, "f", "payment_intent="+id, `"amount":800`)
	post(refunds.path, "g", "payment_intent="+id, "charge_already_refunded")
	post(refunds.path, "h", "amount=901&charge="+post(charges.path, "i", payment, succeeded), "amount_too_large")
	post(sessions.path, "j", "mode=payment&metadata[cart]=7", `"metadata":{"cart":"7"}`)
}

// send makes a call that is written as method, path and form.
func send(a *Account, call string) gjson.Result {
	parts := strings.SplitN(call+" ", " ", 3)
	method, path, form := parts[0], "/v1/"+parts[1], strings.ReplaceAll(strings.TrimSpace(parts[2]), " ", "+")
	if method == http.MethodGet {
		path += "?" + form
	}
	r, w := httptest.NewRequest(method, path, strings.NewReader(form)), httptest.NewRecorder()
	r.Header.Set("Content-Type", "application/x-www-form-urlencoded")
	a.ServeHTTP(w, r)
	return gjson.Parse(w.Body.String())
}

// In each row, ID stands for the id in the first answer, and the member is that of the last one.
func TestCallsHaveTheResultsThatStripeDocuments(t *testing.T) {
	const (
		intent = "POST payment_intents amount=900&currency=eur"
		charge = "POST charges amount=900&currency=eur"
		plan   = "POST subscriptions customer=cus_1&items[0][price]=price_1"
		meter  = "POST billing/meter_events event_name=a&identifier=1"
		line   = "line_items[0][price_data][unit_amount]=5&line_items[0][price_data][currency]=eur&line_items[0][quantity]=3"
	)
	for _, c := range []struct{ calls, member, want string }{
		{intent + "&confirm=True", "status", succeeded},
		{intent + "&confirm=true&expand[]=latest_charge", "latest_charge.amount_captured", "900"},
		{intent + "&confirm=true&expand[0]=latest_charge; GET payment_intents/ID", "latest_charge.id", ""},
		{intent + "; POST payment_intents/ID amount=5&metadata[0]=a", "[amount,metadata]", `[5,{"0":"a"}]`},
		{intent + "&confirm=true; POST payment_intents/ID amount=5", "error.code", "payment_intent_unexpected_state"},
		{intent + "&confirm=true&capture_method=manual; POST payment_intents/ID/capture amount_to_capture=5", "amount_received", "5"},
		{intent + "; GET payment_intents/ID", "status", needsMethod},
		{intent + "; POST refunds payment_intent=ID", "error.type", "invalid_request_error"},
		{charge + "&capture=false", "captured", "false"},
		{charge + "&capture=false; POST charges/ID/capture; POST charges/ID/capture", "error.code", "charge_already_captured"},
		{charge + "; POST refunds charge=ID&amount=1; POST refunds charge=ID&amount=2; GET refunds limit=1", "[data.0.amount,has_more]", "[2,true]"},
		{charge + "; POST refunds charge=ID; GET refunds charge=ch_other", "data.#", "0"},
		{charge + "; GET charges starting_after=ID", "data.#", "0"},
		{charge + "; GET charges created[gte]=1", "data.#", "1"},
		{intent + "&metadata[order]=1; " + intent + "; GET payment_intents/search query=metadata['order']:'1' AND amount>5", "data.#", "1"},
		{intent + `; GET payment_intents/search query=currency:"usd" OR -amount<=5`, "data.#", "1"},
		{intent + "; GET payment_intents/search query=amount>900", "data.#", "0"},
		{"GET customers/search query=email", "error.param", "query"},
		{"POST customers email=a; DELETE customers/ID; GET customers email=a", "data.#", "0"},
		{"POST checkout/sessions mode=payment&" + line + "; GET checkout/sessions/ID", "[amount_total,payment_status]", `[15,"unpaid"]`},
		{"POST checkout/sessions mode=payment&" + line + "; GET checkout/sessions/ID/line_items", "data.0.quantity", "3"},
		{"POST subscriptions customer=cus_1&items[0][price]=price_1&payment_behavior=default_incomplete", "status", "incomplete"},
		{"POST subscriptions customer=cus_1&items[0][price]=price_1&trial_period_days=7", "status", "trialing"},
		{"POST subscriptions customer=cus_1; DELETE subscriptions/ID; GET subscriptions customer=cus_1", "data.#", "0"},
		{"POST tax_rates percentage=19&inclusive=false; GET tax_rates/ID", "[object,percentage,inclusive]", `["tax_rate",19,false]`},
		{"POST coupons id=TEN; POST coupons id=TEN", "error.code", "resource_already_exists"},
		{"GET coupons/TEN", "error.code", "resource_missing"},
		{"POST quotes; POST quotes/ID/accept", "error.type", "invalid_request_error"},
		{plan + "; GET subscriptions price=price_1", "[data.#,data.0.items.data.0.plan.interval]", `[1,"month"]`},
		{plan + "; GET subscriptions price=price_2", "data.#", "0"},
		{"POST invoiceitems customer=cus_1&amount=5; GET invoiceitems pending=true", "data.#", "1"},
		{"POST invoiceitems customer=cus_1&amount=5; GET invoiceitems pending=false", "data.#", "0"},
		{"POST prices recurring[interval]=year; GET prices recurring[interval]=month", "data.#", "0"},
		{"POST customers; DELETE customers/ID; GET customers/ID", "deleted", "true"},
		{"POST payment_intents amount=5&currency=USD", "currency", "usd"},
		{intent + "&confirm=true&payment_method=pm_card_chargeDeclined", "error.payment_intent.status", needsMethod},
		{charge + "&expand[]=balance_transaction", "balance_transaction.amount", "900"},
		{meter + "; " + meter, "error.param", "identifier"},

		// Objects from elsewhere.
		{"GET prices lookup_keys[]=pro; GET prices lookup_keys[]=pro", "data.#", "1"},
		{"GET invoices/in_1/lines", "data.0.amount", "1000"},
		{"GET events/evt_1", "data.object.status", succeeded},
		{"GET checkout/sessions/cs_test_1 expand[]=payment_intent", "[payment_status,payment_intent.status]", `["paid","succeeded"]`},
		{"POST payment_intents/pi_1/capture; POST payment_intents/pi_1/capture", "error.code", "payment_intent_unexpected_state"},
		{"POST refunds charge=ch_1&amount=5000; POST refunds charge=ch_1&amount=5000", "amount", "5000"},
		{"POST refunds payment_intent=pi_1; POST refunds payment_intent=pi_1", "error.code", "charge_already_refunded"},
		{"GET charges/pi_1", "error.code", "resource_missing"},
	} {
		a, calls := new(Account), strings.Split(c.calls, "; ")
		first := send(a, calls[0])
		last := first
		for _, call := range calls[1:] {
			last = send(a, strings.ReplaceAll(call, "ID", first.Get("id").String()))
		}
		if got := last.Get(c.member).String(); got != c.want {
			t.Errorf("%s: %s is %q, want %q, in %s", c.calls, c.member, got, c.want, last)
		}
	}
}

func TestAfterForgetAnObjectIsOnlyFoundByItsID(t *testing.T) {
	a := new(Account)
	id := send(a, "POST customers email=a").Get("id").String()
	a.Forget()
	if all, one := send(a, "GET customers"), send(a, "GET customers/"+id); all.Get("data.#").Int() != 0 || one.Get("email").Str != "a" {
		t.Errorf("%s, %s", all, one)
	}
}

func FuzzNoCallPanics(f *testing.F) {
	for _, r := range resources {
		for call := range rulesOf(r).steps {
			method, verb, _ := strings.Cut(call, " ")
			f.Add(method, r.path+"/"+r.prefix+"1/"+verb, "expand[]=customer.a&amount=")
		}
		f.Add("POST", r.path, "amount=1&currency=a&customer=b&mode=subscription&items[0]=a&line_items[0][price_data]=&a=1&a[b]=2&transfer=tr_1")
	}
	f.Fuzz(func(t *testing.T, method, path, form string) {
		values, _ := url.ParseQuery(form)
		a := &Account{CustomerPays: true}
		for range 2 {
			w := httptest.NewRecorder()
			a.ServeHTTP(w, &http.Request{Method: method, URL: &url.URL{Path: path}, Form: values, PostForm: values})
			if !json.Valid(w.Body.Bytes()) {
				t.Fatalf("the answer is %q", w.Body)
			}
			method, path = http.MethodGet, path+"/"+gjson.GetBytes(w.Body.Bytes(), "id").Str
		}
	})
}
