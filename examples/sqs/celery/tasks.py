from __future__ import annotations

from celery import Celery, Task

app = Celery("tasks", broker="sqs://")
app.conf.task_acks_late = True
app.conf.broker_transport_options = {"visibility_timeout": 300}


@app.task(bind=True)
def welcome(self: Task[[str], None], address: str) -> None:
    # Stands in for a mail server that is busy at the first attempt.
    if address.endswith("@busy.example") and self.request.retries == 0:
        raise self.retry(countdown=1)
    print(f"welcomed {address} at attempt {self.request.retries + 1}")
