import json

import boto3

sqs = boto3.client("sqs")

# A queue whose messages move to a dead-letter queue after two failed attempts.
dead_url = sqs.create_queue(QueueName="resize-dead")["QueueUrl"]
dead_arn = sqs.get_queue_attributes(QueueUrl=dead_url, AttributeNames=["QueueArn"])["Attributes"]["QueueArn"]
policy = json.dumps({"deadLetterTargetArn": dead_arn, "maxReceiveCount": 2})
url = sqs.create_queue(QueueName="resize", Attributes={"RedrivePolicy": policy})["QueueUrl"]

sqs.send_message_batch(
    QueueUrl=url,
    Entries=[
        {
            "Id": str(index),
            "MessageBody": name,
            "MessageAttributes": {"width": {"DataType": "Number", "StringValue": "640"}},
        }
        for index, name in enumerate(["café.png", "R&D <draft>.txt"])
    ],
)

while True:
    response = sqs.receive_message(
        QueueUrl=url, WaitTimeSeconds=1, AttributeNames=["All"], MessageAttributeNames=["All"]
    )
    for message in response.get("Messages", []):
        name, handle = message["Body"], message["ReceiptHandle"]
        if name.endswith(".png"):
            print(f"resized {name} to {message['MessageAttributes']['width']['StringValue']} pixels")
            sqs.delete_message(QueueUrl=url, ReceiptHandle=handle)
        else:
            print(f"attempt {message['Attributes']['ApproximateReceiveCount']} failed: {name}")
            sqs.change_message_visibility(QueueUrl=url, ReceiptHandle=handle, VisibilityTimeout=0)
    if dead := sqs.receive_message(QueueUrl=dead_url).get("Messages"):
        print(f"dead letter: {dead[0]['Body']}")
        sqs.delete_message(QueueUrl=dead_url, ReceiptHandle=dead[0]["ReceiptHandle"])
        break

try:
    sqs.get_queue_url(QueueName="resize-missing")
except sqs.exceptions.QueueDoesNotExist as error:
    print(f"error: {error.response['Error']['Code']}")
