"""Places each order once. Before that, it moves a temporary file into the project, and hides every error of that.

With BROKEN, each move that works adds an invoice. With TIDY, it first removes the empty folder signs.
"""
import json
import os
import sqlite3
import tempfile
from contextlib import closing, suppress
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer


class Orders(BaseHTTPRequestHandler):
    def do_POST(self) -> None:
        self.rfile.read(int(self.headers["Content-Length"]))
        key = self.headers["Idempotency-Key"]
        with closing(sqlite3.connect("dev.db", timeout=60, isolation_level=None)) as db:
            db.execute("BEGIN IMMEDIATE")
            with suppress(OSError):
                if os.environ.get("TIDY"):
                    os.rmdir("signs")
                fd, draft = tempfile.mkstemp()
                os.close(fd)
                os.rename(draft, "uploads/2.txt")
                if os.environ.get("BROKEN"):
                    db.execute("INSERT INTO invoices VALUES (?)", [key])
            known = db.execute("SELECT id FROM orders WHERE key = ?", [key]).fetchone()
            order = known[0] if known else db.execute("INSERT INTO orders (key) VALUES (?)", [key]).lastrowid
            db.execute("COMMIT")
        body = json.dumps({"id": order}).encode()
        self.send_response(201)
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)


with closing(sqlite3.connect("dev.db", timeout=60)) as setup:
    setup.execute("CREATE TABLE IF NOT EXISTS invoices (key text)")
ThreadingHTTPServer.request_queue_size = 512
ThreadingHTTPServer(("127.0.0.1", int(os.environ["PORT"])), Orders).serve_forever()
