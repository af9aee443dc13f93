"""Payments that are protected by redis-py's Lock: whoever has the lock of a key looks for the payment, and makes it if there is none."""

import json
import os
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

import psycopg2
import redis

store = redis.Redis.from_url(os.environ["REDIS_URL"])


def pay(key, cents):
    db = psycopg2.connect(os.environ["DATABASE_URL"])
    try:
        with store.lock("payment:" + key, timeout=10, sleep=0.01), db, db.cursor() as cursor:  # commits before it unlocks
            cursor.execute("SELECT id, cents FROM payments WHERE key = %s", (key,))
            payment = cursor.fetchone()
            if payment is None:
                cursor.execute("INSERT INTO payments (key, cents) VALUES (%s, %s) ON CONFLICT DO NOTHING RETURNING id, cents", (key, cents))
                payment = cursor.fetchone()
    except redis.exceptions.LockNotOwnedError:
        pass  # the lock expired during the payment, which is committed
    finally:
        db.close()
    return payment


class Handler(BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"

    def do_POST(self):
        key = self.headers["Idempotency-Key"]
        cents = json.loads(self.rfile.read(int(self.headers["Content-Length"])))["cents"]
        if not key:
            return self.answer(400, {"error": "Idempotency-Key is missing"})
        payment = pay(key, cents)
        if payment is None:
            return self.answer(409, {"error": "another request makes this payment"})
        if payment[1] != cents:
            return self.answer(422, {"error": "this key belongs to another payment"})
        self.answer(201, {"id": payment[0], "cents": payment[1]})

    def answer(self, status, body):
        text = json.dumps(body).encode()
        self.send_response(status)
        self.send_header("Content-Type", "application/json")
        self.send_header("Content-Length", str(len(text)))
        self.end_headers()
        self.wfile.write(text)

    def log_request(self, *_):
        pass


ThreadingHTTPServer(("127.0.0.1", int(os.environ["PORT"])), Handler).serve_forever()
