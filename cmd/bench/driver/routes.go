package main

import (
	"context"
	"strconv"

	"github.com/idemstorm/idemstorm/harness/engine/workload"
	"github.com/idemstorm/idemstorm/harness/target"
)

// routesFile is a service as a recording shows it: users with tokens, and a route that needs the id of an earlier answer.
const routesFile = `version: 6
url: http://127.0.0.1:1
users: [{name: ann}, {name: ben}]
setup: [{for: user, request: {path: /login, body: {name: "{{user}}"}}, save: {token: token}}]
auth: {Authorization: "Bearer {{token}}"}
evidence: {executions: "SELECT key FROM orders"}
database: {url: "postgres://127.0.0.1:1/shop"}
endpoints:
  buy: {path: /orders, body: {symbol: AAPL, quantity: "{{number:1-9}}", note: "{{unique}}"}}
  deposit: {path: /deposits, body: {cents: "{{number:100-900}}"}}
  checkout: {path: /billing/checkout, body: {plan: pro}}
  cancel:
    setup: [{request: {path: /orders, body: {symbol: AAPL}}, save: {order: order_id}}]
    path: "/orders/{{order}}/cancel"
    body: {}
`

// withRoutes is the driver with that service.
var withRoutes = generator{"routes", func(ctx context.Context, s *testbed, l load) (result, error) {
	return runDriver(ctx, s.self, s, l, "-routes")
}}

// overRoutes spreads the load of a plan over that service. It makes up what the setup requests would have saved.
func overRoutes(in workload.Input) (workload.Input, error) {
	whole, err := target.Embedded("routes", []byte(routesFile))
	if err != nil {
		return in, err
	}
	groups, err := target.Groups(whole, []byte(routesFile), []string{"buy", "deposit", "checkout", "cancel"})
	if err != nil {
		return in, err
	}
	in.Target, in.Contract = groups[0], groups[0].StatedContract()
	for i := range in.Spec.Phases {
		in.Spec.Phases[i].Mix = map[string]int{"buy": 1, "deposit": 1, "checkout": 1, "cancel": 1}
	}
	senders, err := workload.KeysWithUser(in)
	in.Saved = make(target.Saved, len(senders))
	for i, sender := range senders {
		in.Saved[sender] = map[string]string{"token": key, "order": strconv.Itoa(i)}
	}
	return in, err
}
