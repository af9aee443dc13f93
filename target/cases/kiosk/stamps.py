"""Hands out stamps, and keeps them in SQLite. With BROKEN, it looks for the key without a transaction."""
import itertools
import os
import smtplib
import sqlite3
import threading
import time
from contextlib import closing, suppress
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

# A template engine compiles a page under the name of its file.
PAGE = os.path.abspath("stamp.html")
pages = {}
exec(compile("def render():\n    return text", PAGE, "exec"), {"text": b"<p>Here is your stamp</p>"}, pages)
orders = itertools.count(1)
printing = set()
turn = threading.Lock()  # SQLite keeps no queue for its lock, so a storm could starve a thread


def connect():
    db = sqlite3.connect(os.environ["DATABASE"], timeout=30, isolation_level=None)
    db.execute("PRAGMA synchronous = off")
    return closing(db)


def save(db, key):
    db.execute("UPDATE visits SET latest = ?", [time.time()])
    if db.execute("SELECT 1 FROM stamps WHERE key = ?", [key]).fetchall():
        return False
    if os.environ.get("BROKEN"):
        time.sleep(0.02)
    db.execute("INSERT INTO stamps (key) VALUES (?)", [key])
    return True


def stamp(db, key):
    if os.environ.get("BROKEN"):
        is_new = save(db, key)
    else:
        with turn, db:
            db.execute("BEGIN IMMEDIATE")
            is_new = save(db, key)
    if is_new and os.environ.get("MAILS"):
        with smtplib.SMTP("localhost", 1025) as server:
            server.sendmail("kiosk@example.com", "ann@example.com", "Subject: Your stamp\n\n" + key)


def finish(key):
    with connect() as db:
        db.execute("DELETE FROM tasks WHERE key = ?", [key])


def order(db, key):
    """Its task is done at once. From the twelfth order on, each third one lags."""
    if not db.execute("INSERT OR IGNORE INTO orders VALUES (?)", [key]).rowcount:
        return
    db.execute("INSERT INTO tasks VALUES (?)", [key])
    number = next(orders)
    if number >= 12 and number % 3 == 0:
        threading.Timer(0.06, finish, [key]).start()
    else:
        finish(key)


def print_job(db, key):
    """Its task is done at once, unless another request is under way. Then the printer needs a moment, or is BROKEN."""
    if not db.execute("INSERT OR IGNORE INTO orders VALUES (?)", [key]).rowcount:
        return
    db.execute("INSERT INTO tasks VALUES (?)", [key])
    printing.add(key)
    time.sleep(0.02)
    if len(printing) == 1:
        finish(key)
    elif not os.environ.get("BROKEN"):
        threading.Timer(0.3, finish, [key]).start()
    printing.discard(key)


class Handler(BaseHTTPRequestHandler):
    def do_POST(self):
        key = self.headers["Idempotency-Key"]
        self.rfile.read(int(self.headers["Content-Length"] or 0))
        if key:
            with connect() as db, suppress(smtplib.SMTPException, OSError):
                {"/orders": order, "/prints": print_job}.get(self.path, stamp)(db, key)
        page = pages["render"]()
        self.send_response(201 if key else 400)
        self.send_header("Content-Length", str(len(page)))
        self.end_headers()
        self.wfile.write(page)


with connect() as setup:
    setup.executescript("""
        CREATE TABLE IF NOT EXISTS visits (id INTEGER PRIMARY KEY, latest REAL);
        CREATE TABLE IF NOT EXISTS stamps (id INTEGER PRIMARY KEY, key TEXT);
        CREATE TABLE IF NOT EXISTS orders (key TEXT PRIMARY KEY);
        CREATE TABLE IF NOT EXISTS tasks (key TEXT PRIMARY KEY);
        INSERT OR IGNORE INTO visits VALUES (1, 0)""")
ThreadingHTTPServer(("127.0.0.1", int(os.environ["PORT"])), Handler).serve_forever()
