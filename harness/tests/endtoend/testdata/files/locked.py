"""Orders in SQLite. A duplicate fails with the text of $ERROR, which only the log shows."""
import os
import sqlite3
from http.server import BaseHTTPRequestHandler, HTTPServer


class Orders(BaseHTTPRequestHandler):
    seen = set()

    def do_POST(self):
        self.rfile.read(int(self.headers["Content-Length"]))
        key, status = self.headers["Idempotency-Key"], 201
        db = sqlite3.connect("dev.db", timeout=30, isolation_level=None)
        db.execute("BEGIN IMMEDIATE")
        if not db.execute("SELECT 1 FROM orders WHERE key = ?", [key]).fetchone():
            db.execute("INSERT INTO orders (key) VALUES (?)", [key])
        elif key not in self.seen:  # another process has saved it
            print(os.environ["ERROR"].replace("_", " "), flush=True)
            status = 500
        self.seen.add(key)
        db.execute("COMMIT")
        db.close()
        self.send_response(status)
        self.send_header("Content-Length", "2")
        self.end_headers()
        self.wfile.write(b"{}")


HTTPServer(("127.0.0.1", int(os.environ["PORT"])), Orders).serve_forever()
