"""Rents lockers, and keeps them in SQLite. With BROKEN, it counts the free ones before its transaction."""
import json
import os
import sqlite3
import time
from contextlib import closing
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer


def connect():
    db = sqlite3.connect(os.environ["DATABASE"], timeout=30, isolation_level=None)
    db.execute("PRAGMA synchronous = off")
    return closing(db)


def count_free(db):
    free = db.execute("SELECT free FROM halls").fetchall()[0][0]
    time.sleep(0.01)
    return free


def rent(db, key, lockers):
    early = count_free(db) if os.environ.get("BROKEN") else None
    db.execute("BEGIN IMMEDIATE")
    if db.execute("SELECT 1 FROM rentals WHERE key = ?", [key]).fetchall():
        return 201
    if (count_free(db) if early is None else early) < lockers:
        return 402
    db.execute("INSERT INTO rentals (key, lockers) VALUES (?, ?)", [key, lockers])
    db.execute("UPDATE halls SET free = free - ?", [lockers])
    db.execute("COMMIT")
    return 201


class Handler(BaseHTTPRequestHandler):
    def do_POST(self):
        lockers = json.loads(self.rfile.read(int(self.headers["Content-Length"])))["lockers"]
        key = self.headers["Idempotency-Key"]
        with connect() as db:
            status = rent(db, key, lockers) if key else 400
        self.send_response(status)
        self.send_header("Content-Length", "0")
        self.end_headers()


with connect() as setup:
    setup.executescript("""
        CREATE TABLE IF NOT EXISTS halls (id INTEGER PRIMARY KEY, free INTEGER);
        CREATE TABLE IF NOT EXISTS rentals (id INTEGER PRIMARY KEY, key TEXT UNIQUE, lockers INTEGER);
        INSERT OR IGNORE INTO halls VALUES (1, 900000)""")
ThreadingHTTPServer(("127.0.0.1", int(os.environ["PORT"])), Handler).serve_forever()
