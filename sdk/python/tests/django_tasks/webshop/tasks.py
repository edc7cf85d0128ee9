import asyncio
import os
import signal
import sys

from django.db import connection
from django.tasks import task

from querator import Reject, RetryLater, current_item

from .models import Order


@task
def echo(*args, **kwargs):
    return args, kwargs


@task
def product_of(order):
    return Order.objects.get(pk=order).product


@task(takes_context=True)
async def describe(context, order):
    product = (await Order.objects.aget(pk=order)).product
    return [product, context.attempt, context.task_result.id, context.task_result.status.value]


@task(takes_context=True)
def fail(context, times, padding=""):
    if context.attempt <= times:
        raise ValueError(f"{padding}attempt {context.attempt}")


@task(takes_context=True)
def misbehave(context, how):
    match how if context.attempt == 1 else None:
        case "exit":
            sys.exit(3)
        case "set":
            return {1}
        case "large":
            return "x" * 70_000
        case "reject":
            raise Reject("no")
        case "later":
            raise RetryLater(0)
        case "crash":
            os.kill(os.getpid(), signal.SIGKILL)
        case "disconnect":
            connection.cursor().execute("SELECT pg_terminate_backend(pg_backend_pid())")
    return context.attempt


@task
async def hang():
    await asyncio.Event().wait()


@task
def approve():
    return current_item().wait_for("approval")
