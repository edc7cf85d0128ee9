import logging
from typing import Any

import django
from django.conf import settings
from django.core.exceptions import ImproperlyConfigured
from django.core.management.base import BaseCommand, CommandError, CommandParser
from django.db import connections

from querator import QueratorError, Worker


class Command(BaseCommand):
    help = "Runs the tasks of a Querator backend until SIGTERM or Ctrl-C."

    def add_arguments(self, parser: CommandParser) -> None:
        add = parser.add_argument
        add("queues", nargs="*", metavar="queue", help="The queues to serve (default: all QUEUES).")
        add("--backend", default="default", help="The backend's name in TASKS (default: default).")
        add("--concurrency", type=int, default=10, help="How many tasks run at a time (default: 10).")
        add("--grace", type=float, default=25, help="Seconds that tasks get after a stop (default: 25).")
        add("--max-runtime", type=float, help="Seconds after which a task is cancelled and retried.")

    def handle(self, *args: str, **options: Any) -> None:
        worker = _worker(options)
        # Without DEBUG, Django's default logging prints nothing. This leaves a configured root logger alone.
        logging.basicConfig(
            format="%(asctime)s %(levelname)s %(name)s: %(message)s", handlers=[_console(options)]
        )
        connections.close_all()  # The system checks may have connected, and this thread runs no tasks.
        if options["verbosity"]:
            self.stdout.write(f"The worker is serving {', '.join(worker._handlers.queues)}.")
            self.stdout.flush()
        try:
            worker.run()
        except QueratorError as error:
            raise CommandError(error) from error


def _console(options: dict[str, Any]) -> logging.Handler:
    console = logging.StreamHandler()
    console.setLevel(logging.INFO if options["verbosity"] else logging.WARNING)
    if settings.DEBUG:  # Django then prints its own messages.
        console.addFilter(lambda record: record.name.partition(".")[0] != "django")
    return console


def _worker(options: dict[str, Any]) -> Worker:
    if django.VERSION < (6, 0):
        raise CommandError(f"django.tasks needs Django 6, but this is Django {django.get_version()}")
    from django.tasks import task_backends

    from querator.django import QueratorBackend

    alias = options["backend"]
    backend = task_backends[alias] if alias in settings.TASKS else None
    if not isinstance(backend, QueratorBackend):
        raise CommandError(f"TASKS[{alias!r}]['BACKEND'] must be 'querator.django.QueratorBackend'")
    limits = {name: options[name] for name in ("concurrency", "grace", "max_runtime")}
    try:
        return backend.worker(*options["queues"], **limits)
    except (ImproperlyConfigured, ValueError) as error:
        raise CommandError(error) from error
