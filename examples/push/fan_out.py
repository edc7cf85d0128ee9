"""Turns each event of a topic into a webhook for every endpoint of its customer."""

from querator import Done, NewItem, Worker


def dispatcher(client, endpoints_of):
    def fan_out(event):
        webhooks = [
            NewItem(
                {"type": event.kind, "data": event.payload},
                queue="webhooks",
                kind=event.kind,
                tenant=event.tenant,
                headers={"push-url": url, "push-header-event-type": event.kind},
            )
            for url in endpoints_of(event.tenant)
        ]
        return Done(then=webhooks)

    client.put_queue("dispatch")
    client.subscribe("events", to="dispatch")
    return Worker("dispatch", fan_out, client=client)
