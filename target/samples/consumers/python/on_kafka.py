import json
import os
import traceback

from confluent_kafka import Consumer, KafkaException, Producer, TopicPartition

from book import handle

brokers = {"bootstrap.servers": os.environ["KAFKA_BROKERS"]}
producer = Producer({**brokers, "enable.idempotence": True})
consumer = Consumer({**brokers, "group.id": "bookings", "enable.auto.commit": False})
consumer.subscribe(["transfers"])


def publish(event):
    def check(error, _):
        if error:
            raise KafkaException(error)

    producer.produce("booked", json.dumps(event), on_delivery=check)
    producer.flush()


while True:
    record = consumer.poll(1)
    if record is None or record.error():
        continue
    try:
        handle(json.loads(record.value()), ack=lambda: consumer.commit(record, asynchronous=False), publish=publish)
    except Exception:  # go back, or the next commit would cover this record
        traceback.print_exc()
        consumer.seek(TopicPartition(record.topic(), record.partition(), record.offset()))
