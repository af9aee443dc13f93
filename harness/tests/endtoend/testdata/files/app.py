"""Places each order once, in a SQLite file beside its folder, and writes files wherever it can.

With BROKEN, it does not look for the key. With REPEATS, each request adds a line to a file.
"""
import json
import os
import sqlite3
from contextlib import closing
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path

DB = os.environ.get("DB") or os.environ["DATABASE_URL"].removeprefix("sqlite:///")


class Orders(BaseHTTPRequestHandler):
    def do_POST(self) -> None:
        self.rfile.read(int(self.headers["Content-Length"]))
        key = self.headers["Idempotency-Key"]
        with closing(sqlite3.connect(DB, timeout=float(os.environ.get("WAIT", 60)), isolation_level=None)) as db:
            db.execute("BEGIN IMMEDIATE")
            known = not os.environ.get("BROKEN") and db.execute("SELECT id FROM orders WHERE key = ?", [key]).fetchone()
            order = known[0] if known else db.execute("INSERT INTO orders (key) VALUES (?)", [key]).lastrowid
            db.execute("COMMIT")
        if not known:
            Path(f"uploads/{order}.txt").write_text("new")
        if os.environ.get("REPEATS"):
            with open("parcels.txt", "a") as parcels:
                parcels.write("a parcel\n")
        if os.path.isdir("signs"):
            Path("signs/served").touch()
        body = json.dumps({"id": order}).encode()
        self.send_response(201)
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)


Path(os.environ.get("NOTES") or Path.home() / "notes.txt").write_text("new")
Path("old.txt").unlink(missing_ok=True)
if not Path("built").exists():
    Path("built").touch()
    if os.path.isdir("signs"):
        with open("signs/builds", "a") as builds:
            builds.write("build\n")
ThreadingHTTPServer.request_queue_size = 512
ThreadingHTTPServer(("127.0.0.1", int(os.environ["PORT"])), Orders).serve_forever()
