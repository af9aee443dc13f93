"""Places each order once. With BROKEN, it does not look for the key. With LATE, a request creates the database."""
import json
import os
import sqlite3
from contextlib import closing
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer


def connect():
    return closing(sqlite3.connect(os.environ["DATABASE"], timeout=60, isolation_level=None))


def create():
    with connect() as db:
        db.execute("CREATE TABLE IF NOT EXISTS orders (id integer PRIMARY KEY, key text, item text)")


class Orders(BaseHTTPRequestHandler):
    def do_POST(self):
        item = json.loads(self.rfile.read(int(self.headers["Content-Length"])))["item"]
        key = self.headers["Idempotency-Key"]
        if os.environ.get("LATE"):
            create()
        with connect() as db:
            db.execute("PRAGMA synchronous = off")
            db.execute("BEGIN IMMEDIATE")
            known = not os.environ.get("BROKEN") and db.execute("SELECT id FROM orders WHERE key = ?", [key]).fetchone()
            order = known[0] if known else db.execute("INSERT INTO orders (key, item) VALUES (?, ?)", [key, item]).lastrowid
            db.execute("COMMIT")
        body = json.dumps({"id": order}).encode()
        self.send_response(201)
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)


if not os.environ.get("LATE"):
    create()
ThreadingHTTPServer.request_queue_size = 512
ThreadingHTTPServer(("127.0.0.1", int(os.environ["PORT"])), Orders).serve_forever()
