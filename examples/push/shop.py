"""A shop that sends webhooks to its customers: shop.py PREFIX"""

import sys
from pathlib import Path

from querator import Client, Push, tenant_secret

PREFIX = sys.argv[1]
SECRET = Path("webhooks.secret").read_text().strip()
# A real shop has these in its database.
ENDPOINTS = {"acme": f"{PREFIX}/acme", "globex": f"{PREFIX}/globex"}


def set_up(client):
    client.put_queue("webhooks", max_attempts=25, retry_delay=5, retry_delay_max=6 * 3600)
    client.put_push("webhooks", Push(prefixes=[PREFIX], secrets=[SECRET], timeout=15))


def secret_to_show(customer):
    return tenant_secret(SECRET, customer)


def notify(client, customer, event):
    client.produce("webhooks", event, tenant=customer, headers={"push-url": ENDPOINTS[customer]})


with Client() as client:
    set_up(client)
    for order in range(1, 11):
        for customer in ENDPOINTS:
            notify(client, customer, {"type": "order.shipped", "data": {"order": order}})
    print("acme verifies its webhooks with", secret_to_show("acme"))
