#!/usr/bin/env bash
# Walks through the main routes of a running server. Needs curl, jq and openssl.
set -euo pipefail

BASE="http://127.0.0.1:${PORT:-3000}"
SECRET="${WEBHOOK_SECRET:-whsec_local_development}"
RUN="$(date +%s)-$RANDOM"
JSON='Content-Type: application/json'

curl -fsS "$BASE/health" | jq -c .

echo '== Accounts'
ORGANIZER=$(curl -fsS -X POST "$BASE/auth/signup" -H "$JSON" \
  -d "{\"email\":\"olga-$RUN@example.com\",\"name\":\"Olga\",\"password\":\"smoke-password\"}")
ORGANIZER_ID=$(jq -r .user.id <<<"$ORGANIZER")
AS_ORGANIZER="Authorization: Bearer $(jq -r .token <<<"$ORGANIZER")"
FAN_ID=$(curl -fsS -X POST "$BASE/auth/signup" -H "$JSON" \
  -d "{\"email\":\"finn-$RUN@example.com\",\"name\":\"Finn\",\"password\":\"smoke-password\"}" | jq -r .user.id)
FAN_TOKEN=$(curl -fsS -X POST "$BASE/auth/login" -H "$JSON" \
  -d "{\"email\":\"finn-$RUN@example.com\",\"password\":\"smoke-password\"}" | jq -r .token)
AS_FAN="Authorization: Bearer $FAN_TOKEN"
curl -fsS -X PATCH "$BASE/me" -H "$AS_FAN" -H "$JSON" -d '{"name":"Finn F."}' | jq -c .

echo '== Top-up'
PAYMENT="{\"id\":\"evt_$RUN\",\"type\":\"payment.succeeded\",\"data\":{\"user_id\":$FAN_ID,\"amount_cents\":20000}}"
SIGNATURE=$(printf %s "$PAYMENT" | openssl dgst -sha256 -hmac "$SECRET" | awk '{print $NF}')
curl -fsS -X POST "$BASE/webhooks/payments" -H "$JSON" -H "X-Signature: sha256=$SIGNATURE" -d "$PAYMENT" | jq -c .

echo '== Events'
EVENT=$(curl -fsS -X POST "$BASE/events" -H "$AS_ORGANIZER" -H "$JSON" -H "Idempotency-Key: event-$RUN" \
  -d '{"title":"Jazz night","starts_at":"2031-04-12T19:00:00Z","price_cents":2500,"capacity":50}' | jq -r .id)
curl -fsS -X PATCH "$BASE/events/$EVENT" -H "$AS_ORGANIZER" -H "$JSON" -d '{"capacity":80}' | jq -c .
curl -fsS -X POST "$BASE/events/$EVENT/publish" -H "$AS_ORGANIZER" | jq -c .
curl -fsS -X POST "$BASE/events/$EVENT/comments" -H "$AS_FAN" -H "$JSON" -d '{"body":"Is there parking?"}' | jq -c .

echo '== Tickets'
FIRST=$(curl -fsS -X POST "$BASE/events/$EVENT/tickets" -H "$AS_FAN" -H "$JSON" -H "Idempotency-Key: first-$RUN" \
  -d '{"attendee_name":"Finn"}' | jq -r .id)
SECOND=$(curl -fsS -X POST "$BASE/events/$EVENT/tickets" -H "$AS_FAN" -H "$JSON" -H "Idempotency-Key: second-$RUN" \
  -d '{"attendee_name":"Sam"}' | jq -r .id)
curl -fsS -X PUT "$BASE/tickets/$FIRST/attendee" -H "$AS_FAN" -H "$JSON" -d '{"name":"Mia"}' | jq -c .
curl -fsS -X POST "$BASE/tickets/$FIRST/check-in" -H "$AS_ORGANIZER" | jq -c .
curl -fsS -X POST "$BASE/tickets/$SECOND/cancel" -H "$AS_FAN" | jq -c .

echo '== Wallet'
curl -fsS -X POST "$BASE/wallet/transfers" -H "$AS_FAN" -H "$JSON" -H "Idempotency-Key: transfer-$RUN" \
  -d "{\"to_user_id\":$ORGANIZER_ID,\"amount_cents\":1500}" | jq -c .
curl -fsS -X POST "$BASE/wallet/withdrawals" -H "$AS_FAN" -H "$JSON" -H "Idempotency-Key: withdrawal-$RUN" \
  -d '{"amount_cents":4000,"iban":"DE89370400440532013000"}' | jq -c .
curl -fsS "$BASE/wallet" -H "$AS_FAN" | jq -c .

curl -fsS -X DELETE "$BASE/auth/session" -H "$AS_FAN"
echo 'All good'
