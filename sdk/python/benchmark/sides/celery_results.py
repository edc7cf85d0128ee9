"""The settings of `with_celery`, and Redis as the result backend. The broker is RabbitMQ or that Redis."""

from load import BACKEND_URL, URL, Results, produce_in_threads
from with_celery import app, counter

app.conf.update(
    result_backend=BACKEND_URL,
    # Otherwise, each task's greenlet opens its own connection. The producer's threads keep one each.
    result_backend_thread_safe=__name__ != "__main__",
    # The sides share their servers.
    result_backend_transport_options={"global_keyprefix": URL.partition(":")[0]},
    task_default_queue="results",
)


@app.task(name="job-with-result", ignore_result=False)
def job(payload: str) -> str:
    counter.count(payload)
    return payload


def count_results() -> int:
    return len(app.backend.client.keys(app.backend.task_keyprefix + b"*"))


if __name__ == "__main__":
    results = Results(count_results, lambda job_id: app.AsyncResult(job_id).result)
    produce_in_threads(lambda payload: results.expect(job.delay(payload).id))
    results.verify()
