"""A consumer that commits on a timer. By default, librdkafka stores the offset of a record before its work."""

import json
import os
import traceback

from confluent_kafka import Consumer, TopicPartition

from book import handle

consumer = Consumer({
    "bootstrap.servers": os.environ["KAFKA_BROKERS"],
    "group.id": "bookings",
    "enable.auto.offset.store": os.environ.get("MISTAKE") == "automatic-store",
})
consumer.subscribe(["transfers"])

while True:
    record = consumer.poll(1)
    if record is None or record.error():
        continue
    try:
        handle(json.loads(record.value()), ack=lambda: None, publish=lambda event: None)
        if os.environ.get("MISTAKE") != "automatic-store":
            consumer.store_offsets(record)
    except Exception:  # go back, or the next commit would cover this record
        traceback.print_exc()
        consumer.seek(TopicPartition(record.topic(), record.partition(), record.offset()))
