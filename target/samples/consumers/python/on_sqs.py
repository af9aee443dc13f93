import json
import os
import traceback

import boto3

from book import handle

# boto3 reads AWS_ENDPOINT_URL_SQS by itself from version 1.28 on.
sqs = boto3.client("sqs", endpoint_url=os.environ.get("AWS_ENDPOINT_URL_SQS"))
transfers = sqs.get_queue_url(QueueName="transfers")["QueueUrl"]
booked = sqs.get_queue_url(QueueName="booked")["QueueUrl"]

while True:
    for message in sqs.receive_message(QueueUrl=transfers, WaitTimeSeconds=20).get("Messages", []):
        try:
            handle(
                json.loads(message["Body"]),
                ack=lambda: sqs.delete_message(QueueUrl=transfers, ReceiptHandle=message["ReceiptHandle"]),
                publish=lambda event: sqs.send_message(QueueUrl=booked, MessageBody=json.dumps(event)),
            )
        except Exception:  # a message that is not deleted comes again when its visibility time-out ends
            traceback.print_exc()
