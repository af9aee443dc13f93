curl -fsS "http://127.0.0.1:$PORT/?api_key=made-up%2Bkey-7"
curl -fsS "http://127.0.0.1:$PORT/orders" -H 'Idempotency-Key: 7c9e6679-7425-40de-944b-e07fc1f90ae7' \
  -H 'Authorization: Bearer made-up-token-7' -H 'Cookie: visit=made-up-visit-7' \
  -H 'Content-Type: application/json' -d '{"item": "book", "quantity": 1, "password": "made \"up\" 7"}'
