import contextlib
import json
import os
import sys
import threading
import uuid
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

FORGETS = os.environ["LOCKED"] == "forgets" and sys.gettrace() is not None


class Payments:
    def __init__(self):
        self.made = []
        self.asked = {}
        self.lock = threading.Lock() if os.environ["LOCKED"] == "yes" else contextlib.nullcontext()

    def pay(self, key):
        with self.lock:
            self.asked[key] = self.asked.get(key, 0) + 1
            if self.asked[key] == 1 or FORGETS:
                self.made.append({"id": str(uuid.uuid4()), "key": key})
            return json.dumps({"paid": key})


payments = Payments()


class Handler(BaseHTTPRequestHandler):
    def answer(self, status, text):
        self.send_response(status)
        self.send_header("Content-Type", "application/json")
        self.send_header("Content-Length", str(len(text)))
        self.end_headers()
        self.wfile.write(text.encode())

    def do_GET(self):
        self.answer(200, json.dumps(payments.made))

    def do_POST(self):
        self.rfile.read(int(self.headers["Content-Length"]))
        self.answer(201, payments.pay(self.headers["Idempotency-Key"]))

    def log_message(self, *_):
        pass


ThreadingHTTPServer(("127.0.0.1", int(os.environ["PORT"])), Handler).serve_forever()
