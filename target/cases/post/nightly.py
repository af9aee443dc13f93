"""A post office whose scheduler charges each new parcel once a night. BROKEN=1 lets two processes charge it twice."""

import json
import os
import time
from datetime import date
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from threading import Thread

import psycopg2


def query(sql: str, *values: object) -> list[tuple[int, ...]]:
    connection = psycopg2.connect(os.environ["DATABASE_URL"])
    try:
        with connection, connection.cursor() as cursor:
            cursor.execute(sql, values)
            return cursor.fetchall() if cursor.description else []
    finally:
        connection.close()


def charge() -> None:
    if not os.environ.get("BROKEN"):
        query("WITH due AS (UPDATE parcels SET state = 'paid' WHERE state = 'new' RETURNING id, cents) "
              "INSERT INTO charges (parcel, kind, cents) SELECT id, 'postage', cents FROM due")
        return
    for parcel, cents in query("SELECT id, cents FROM parcels WHERE state = 'new'"):
        query("INSERT INTO charges (parcel, kind, cents) VALUES (%s, 'postage', %s)", parcel, cents)
        query("UPDATE parcels SET state = 'paid' WHERE id = %s", parcel)


def charge_each_new_day() -> None:
    today = date.today()
    while True:
        time.sleep(600)
        if date.today() != today:
            today = date.today()
            charge()


class Counter(BaseHTTPRequestHandler):
    def do_POST(self) -> None:
        key, sent = self.headers["Idempotency-Key"], json.loads(self.rfile.read(int(self.headers["Content-Length"])))
        try:
            query("INSERT INTO parcels (key, cents) VALUES (%s, %s) ON CONFLICT DO NOTHING", key, sent["cents"])
            status, body = 201, {"id": query("SELECT id FROM parcels WHERE key = %s", key)[0][0]}
        except psycopg2.Error:
            status, body = 500, {}
        self.send_response(status)
        self.end_headers()
        self.wfile.write(json.dumps(body).encode())


if os.environ.get("OWN_CLOCK"):
    Thread(target=charge_each_new_day, daemon=True).start()
else:
    from apscheduler.schedulers.background import BackgroundScheduler

    scheduler = BackgroundScheduler(timezone="UTC")
    scheduler.add_job(charge, "cron", hour=3)
    scheduler.start()
ThreadingHTTPServer(("127.0.0.1", int(os.environ["PORT"])), Counter).serve_forever()
