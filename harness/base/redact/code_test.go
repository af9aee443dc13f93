package redact

import "testing"

func TestATokenInALineOfCodeIsHidden(t *testing.T) {
	for line, want := range map[string]string{
		`post('https://chat.example.test/hooks/T01/Made7up7x8Kq2Zr5')`:       `post('https://chat.example.test/hooks/T01/…')`,
		`post("https://api.example.test/bot1234567:Made-up_key/send", id)`:   `post("https://api.example.test/…/send", id)`,
		`get("https://example.test/v1/rates?appid=made-up-77&units=metric")`: `get("https://example.test/v1/rates?appid=…&units=metric")`,
		`get('https://example.test/#k=kQzWxRtYuPaSdFgH')`:                    `get('https://example.test/#k=…')`,
		`dial("amqp://shop:p@ss@broker:5672/orders")`:                        `dial("amqp://…@broker:5672/orders")`,
		`report('https://madeup@errors.example.test/7')`:                     `report('https://…@errors.example.test/7')`,
		`post('https://made7up7host7name.example.test')`:                     `post('https://….example.test')`,
		"post(`${base}/hooks/Made7up7x8Kq2Zr5/${order.id}`)":                 "post(`${base}/hooks/…/${order.id}`)",
		`call(h={"X-Shop": "Key madeup0123456789"})`:                         `call(h={"X-Shop": "Key …"})`,
		`call("key kQzWxRtYuPaSdFgHjKlM")`:                                   `call("key …")`,
		`post(base + '/hooks/abc123xyz?to=orders')`:                          `post(base + '/hooks/…?to=orders')`,
		`login('shop', 'Open-sesame-42')`:                                    `login('shop', '…')`,
		`pay('made0up0key0123456789abc')`:                                    `pay('…')`,
		`pay(key) // was made7up7x8Kq2Zr5`:                                   `pay(key) // was …`,
		`pay("it's made7up7x8Kq2Zr5`:                                         `pay("it's …`,
	} {
		if got := Code(line); got != want {
			t.Errorf("got %s, want %s", got, want)
		}
	}
}

func TestOrdinaryCodeStaysReadable(t *testing.T) {
	for _, line := range []string{
		`await db.query('INSERT INTO order_items_2024 (idempotency_key, address_line1) VALUES ($1, $2)', [key, line])`,
		"fetch(`https://api.example.test/v1/payment_intents/${intent.id}/confirm?expand=latest_charge`)",
		`cur.execute("SELECT pg_advisory_xact_lock(hashtext(%s))", (base64EncodedKey,))`,
		`redis.set('idempotency:v2:' + key, 'IdempotencyKeyRecord', 'application/json')`,
	} {
		if got := Code(line); got != line {
			t.Errorf("got %s, want %s", got, line)
		}
	}
}
