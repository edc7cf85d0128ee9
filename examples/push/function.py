"""A serverless function that works on a queue, in the form that AWS Lambda uses for function URLs."""

import os

from standardwebhooks import Webhook, WebhookVerificationError

webhook = Webhook(os.environ["WEBHOOK_SECRET"])


def handler(event, context):
    try:
        job = webhook.verify(event["body"], event["headers"])
    except WebhookVerificationError:
        return {"statusCode": 401, "body": "the signature is invalid"}
    if "image" not in job:
        return {"statusCode": 422, "body": "the job has no image"}
    print(f"resizing {job['image']}", flush=True)
    return {"statusCode": 200, "body": f"thumbnails/{job['image']}"}
