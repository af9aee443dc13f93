"""Books a transfer, and announces it in the queue "booked". MISTAKE chooses a broken version."""

import os

import psycopg2

MISTAKE = os.environ.get("MISTAKE", "")
connection = None


def handle(transfer, ack, publish):
    """Takes one delivery. ack() and publish(event) are the broker's. If it raises, the message must come again."""
    global connection
    if MISTAKE == "ack-before-commit":
        ack()
    if connection is None or connection.closed:
        connection = psycopg2.connect(os.environ["DATABASE_URL"])
        connection.autocommit = True
    try:
        with connection.cursor() as db:
            db.execute("BEGIN")
            if is_new(db, transfer):
                db.execute("INSERT INTO bookings (transfer, amount) VALUES (%(id)s, %(amount)s)", transfer)
            if MISTAKE == "publish-before-commit":
                announce(db, transfer, publish)
            db.execute("COMMIT")
            if MISTAKE != "publish-before-commit":
                announce(db, transfer, publish)
    except Exception:
        connection.close()  # which rolls back
        raise
    if MISTAKE != "ack-before-commit":
        ack()


def is_new(db, transfer):
    if MISTAKE == "check-then-act":
        db.execute("SELECT 1 FROM handled WHERE transfer = %(id)s", transfer)
        if db.rowcount > 0:
            return False
    db.execute("INSERT INTO handled (transfer) VALUES (%(id)s) ON CONFLICT DO NOTHING", transfer)
    return db.rowcount == 1 or MISTAKE in ("no-deduplication", "check-then-act")


def announce(db, transfer, publish):
    """Publishes the event at least once: after a crash, the next delivery finds it not yet announced."""
    db.execute(
        "SELECT b.id FROM bookings b JOIN handled h USING (transfer) WHERE transfer = %(id)s AND NOT announced",
        transfer,
    )
    if row := db.fetchone():
        publish({"transfer": transfer["id"], "booking": row[0]})
        db.execute("UPDATE handled SET announced = true WHERE transfer = %(id)s", transfer)
