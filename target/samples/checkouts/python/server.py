"""A checkout that knows nothing of Idemstorm. With BROKEN=1, it does not pass its client's key on to Stripe."""

import json
import os
import threading
from contextlib import closing
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

import psycopg2
import stripe

with open("config.json") as file:
    config = json.load(file)
stripe.api_key = config["stripe_key"]
connections = threading.BoundedSemaphore(10)


def query(sql, *values):
    with connections, closing(psycopg2.connect(config["database"])) as db, db.cursor() as cursor:
        db.autocommit = True
        cursor.execute(sql, values)
        return cursor.fetchone() if cursor.description else None


def checkout(key, cart):
    find = "SELECT id, payment FROM orders WHERE key = %s"
    if not query(find, key):
        payment = stripe.PaymentIntent.create(
            amount=cart["amount"], currency="eur", payment_method="pm_card_visa", confirm=True,
            idempotency_key=None if os.environ.get("BROKEN") else key,
        )
        query("INSERT INTO orders (key, payment) VALUES (%s, %s) ON CONFLICT (key) DO NOTHING", key, payment.id)
    return dict(zip(["id", "payment"], query(find, key)))


class Handler(BaseHTTPRequestHandler):
    def do_POST(self):
        key, sent = self.headers["Idempotency-Key"], self.rfile.read(int(self.headers.get("Content-Length", 0)))
        try:
            status, body = (201, checkout(key, json.loads(sent))) if key else (400, {"error": "no Idempotency-Key"})
        except Exception as e:
            status, body = 500, {"error": str(e)}
        text = json.dumps(body).encode()
        self.send_response(status)
        self.send_header("Content-Type", "application/json")
        self.send_header("Content-Length", str(len(text)))
        self.end_headers()
        self.wfile.write(text)


query("CREATE TABLE IF NOT EXISTS orders (id bigserial PRIMARY KEY, key text NOT NULL UNIQUE, payment text NOT NULL)")
ThreadingHTTPServer.request_queue_size = 512
ThreadingHTTPServer(("", config["port"]), Handler).serve_forever()
