package record

import (
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"
)

func TestAnOperationRepeatsTheRequestsThatMadeWhatItNeeds(t *testing.T) {
	var s sessions
	send := func(route, body, text string) *exchange {
		method, path, _ := strings.Cut(route, " ")
		return s.note(route, Request{method, path, http.Header{}, []byte(body), nil}, answer{200, nil, []byte(text)})
	}
	send("POST /products", `{}`, `{"id": 1}`)
	send("POST /deposits", `{}`, `{"id": 1}`)
	send("POST /orders", `{"product_id": 1, "qty": 1}`, `{"id": 1, "qty": 1, "product_id": 1}`)
	send("POST /orders/1/pay", ``, `{"id": 1}`)
	send("POST /orders/1/pay", ``, `{"id": 1}`)
	var got []string
	for _, way := range s.prepare(send("POST /refunds", `{"order_id": 1, "qty": 1}`, `{}`)) {
		text := ""
		for _, step := range way.Steps {
			text += fmt.Sprintf("%s %s %v; ", step.Path, step.Body, step.Values)
		}
		got = append(got, strings.ReplaceAll(text+string(way.Body), "731900010", "#"))
	}
	want := []string{
		`/products {} map[id:#1]; /orders {"product_id": #1, "qty": 1} map[id:#0]; /orders/#0/pay  map[]; {"order_id": #0, "qty": 1}`,
		`/orders {"product_id": 1, "qty": 1} map[id:#0]; /orders/#0/pay  map[]; {"order_id": #0, "qty": 1}`,
		`{"order_id": 1, "qty": 1}`,
	}
	if !slices.Equal(got, want) {
		t.Errorf("%s", strings.Join(got, "\n"))
	}
}
