# It calls the running service, and needs its tables and rows.
set -e
for path in notes tags; do
  curl -fsS -X POST "localhost:$PORT/$path" -H "Idempotency-Key: 1b9d6bcd-bbfd-4b2d-9b5d-ab8dfbbd4bed"
done
