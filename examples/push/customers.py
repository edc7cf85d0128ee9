"""Stands in for the servers of two customers. That of acme works, and that of globex is down."""

import os

from standardwebhooks import Webhook, WebhookVerificationError

webhook = Webhook(os.environ["ACME_SECRET"])


def handler(event, context):
    if event["rawPath"] != "/acme":
        return {"statusCode": 503, "body": "down for maintenance"}
    try:
        message = webhook.verify(event["body"], event["headers"])
    except WebhookVerificationError:
        return {"statusCode": 401, "body": "the signature is invalid"}
    # Requests run in threads, whose lines would mix if the line break were a separate write.
    print(f"acme received {message['type']} {message['data']['order']}\n", end="", flush=True)
    return {"statusCode": 200, "body": "thanks"}
