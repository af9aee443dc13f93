"""python3 orders.py serves orders, celery -A orders worker pays them, and python3 orders.py clock queues lost tasks again.

MISTAKE is call, apart or empty; see ../cases.yaml.
"""

import json
import os
import sys
import time
from contextlib import closing, contextmanager
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from urllib.request import Request, urlopen

import psycopg2
import redis
from celery import Celery

app = Celery("orders", broker=os.environ.get("BROKER", "redis://localhost:6379/0"))
app.conf.broker_transport_options = {"confirm_publish": True}  # or RabbitMQ may never get a task whose order was accepted


@contextmanager
def database():
    with closing(psycopg2.connect(os.environ["DATABASE_URL"])) as connection:
        connection.autocommit = True
        yield connection.cursor()


@app.task(name="pay", acks_late=True, autoretry_for=(Exception,), max_retries=20, default_retry_delay=1)
def pay(key):
    """Charges the card, and credits the account."""
    with database() as db:
        db.execute("SELECT amount, paid FROM orders WHERE key = %s", [key])
        amount, paid = db.fetchone()
        if paid:
            return
        headers = {"Authorization": "Bearer sk_test_example"}
        if os.environ.get("MISTAKE") != "call":
            headers["Idempotency-Key"] = key
        body = f"amount={amount}&currency=usd".encode()
        urlopen(Request("https://api.stripe.com/v1/payment_intents", body, headers), timeout=2).read()
        if os.environ.get("MISTAKE") == "apart":
            db.execute("UPDATE accounts SET balance = balance + %s WHERE id = 1", [amount])
            db.execute("UPDATE orders SET paid = true WHERE key = %s", [key])
            return
        db.execute(
            """WITH paid AS (UPDATE orders SET paid = true WHERE key = %s AND NOT paid RETURNING amount)
            UPDATE accounts SET balance = balance + paid.amount FROM paid WHERE id = 1""",
            [key],
        )


def accept(key, amount):
    with database() as db:
        db.execute("INSERT INTO orders (key, amount) VALUES (%s, %s) ON CONFLICT DO NOTHING", [key, amount])
        db.execute("SELECT amount, paid FROM orders WHERE key = %s", [key])
        saved, paid = db.fetchone()
    if saved != amount:
        return 422
    if not paid:
        pay.delay(key)
    return 202


def sweep() -> None:
    """Queues the orders again that stay unpaid while no task waits. On Redis, a worker that dies as it takes a task loses it."""
    queue = redis.Redis.from_url(app.conf.broker_url)
    unpaid: set[str] = set()
    while True:
        time.sleep(2)
        try:
            with database() as db:
                db.execute("SELECT key FROM orders WHERE NOT paid")
                before, unpaid = unpaid, {key for (key,) in db}
            if before & unpaid and not queue.llen("celery"):
                for key in before & unpaid:
                    pay.delay(key)
        except Exception as error:
            print(repr(error), file=sys.stderr)


class Orders(BaseHTTPRequestHandler):
    def do_POST(self):
        key, amount = self.headers["Idempotency-Key"], json.loads(self.rfile.read(int(self.headers["Content-Length"])))["amount"]
        try:
            status = accept(key, amount) if key else 400
        except Exception as error:
            self.log_error("%r", error)
            status = 503
        self.send_response(status)
        self.end_headers()
        self.wfile.write(json.dumps({"key": key, "amount": amount}).encode())


if __name__ == "__main__" and sys.argv[1:] == ["clock"]:
    sweep()
elif __name__ == "__main__":
    ThreadingHTTPServer.request_queue_size = 128
    ThreadingHTTPServer(("localhost", int(os.environ.get("PORT", 3000))), Orders).serve_forever()
