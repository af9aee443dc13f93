import json
import os
import time
import traceback

import pika

from book import handle


def on_message(channel, delivery, _properties, body):
    acknowledged = False

    def ack():
        nonlocal acknowledged
        channel.basic_ack(delivery.delivery_tag)
        acknowledged = True

    def publish(event):
        channel.basic_publish("", "booked", json.dumps(event), pika.BasicProperties(delivery_mode=2))

    try:
        handle(json.loads(body), ack=ack, publish=publish)
    except Exception:
        traceback.print_exc()
        if not acknowledged:
            channel.basic_nack(delivery.delivery_tag)


while True:
    try:
        channel = pika.BlockingConnection(pika.URLParameters(os.environ["AMQP_URL"])).channel()
        channel.confirm_delivery()
        channel.queue_declare("transfers", durable=True)
        channel.queue_declare("booked", durable=True)
        channel.basic_qos(prefetch_count=1)
        channel.basic_consume("transfers", on_message)
        channel.start_consuming()
    except pika.exceptions.AMQPError:  # RabbitMQ delivers again what was not acknowledged
        traceback.print_exc()
        time.sleep(0.05)
