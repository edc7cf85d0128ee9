"""Runs a worker until SIGTERM or Ctrl-C: `python -m querator module:tasks`."""

import argparse
import importlib
import inspect
import logging
import re
import sys
from typing import Any

from ._base.errors import QueratorError
from ._base.signatures import signature_of
from ._tasks.tasks import Tasks
from ._worker.flags import add_flags, apply_flags
from ._worker.worker import Worker

_TASK_OPTIONS = ("concurrency", "grace", "max_runtime")


def _parser() -> argparse.ArgumentParser:
    parser = argparse.ArgumentParser(
        prog="python -m querator", description="Runs a Querator worker until SIGTERM or Ctrl-C."
    )
    parser.add_argument(
        "targets",
        metavar="module:name",
        nargs="+",
        help="one or more Tasks such as shop:tasks, a Worker, or a function that returns either",
    )
    parser.add_argument("--concurrency", type=int, help="how many tasks run at a time (default: 10)")
    parser.add_argument("--grace", type=float, help="seconds that tasks get after a stop (default: 25)")
    parser.add_argument("--max-runtime", type=float, help="seconds until a task is cancelled and retried")
    add_flags(parser)
    return parser


def load_worker(arguments: list[str]) -> Worker:
    """Imports the application and sets up logging. Each child process calls it too."""
    parser = _parser()
    flags = vars(parser.parse_args(arguments))
    loaded = [_load(each, parser) for each in flags["targets"]]
    try:
        worker = _worker_of(loaded, {name: flags[name] for name in _TASK_OPTIONS if flags[name] is not None})
        apply_flags(worker, flags, "querator.__main__:load_worker", arguments)
        worker._require_startable()
    except (ValueError, RuntimeError) as error:
        parser.error(str(error))
    # This does nothing if the module has configured logging.
    logging.basicConfig(level=logging.INFO, format="%(asctime)s %(levelname)s %(name)s: %(message)s")
    return worker


def main() -> None:
    worker = load_worker(sys.argv[1:])
    log = logging.getLogger("querator")
    log.info("worker started: queues=%r concurrency=%d", worker._handlers.queues, worker._plan.concurrency)
    try:
        worker.run()
    except (QueratorError, ValueError) as error:
        sys.exit(f"{_parser().prog}: error: {error}")
    log.info("worker stopped: %s", worker.counts)


def _worker_of(loaded: list[Worker | Tasks], options: dict[str, Any]) -> Worker:
    tasks = [each for each in loaded if isinstance(each, Tasks)]
    if tasks == loaded:
        return Tasks.worker(*tasks, **options)
    if len(loaded) > 1 or options or not isinstance(loaded[0], Worker):
        raise ValueError("a Worker has its own queues and concurrency, so it must be the only argument")
    return loaded[0]


def _load(target: str, parser: argparse.ArgumentParser) -> Worker | Tasks:
    match = re.fullmatch(r"(\w+(?:\.\w+)*):(\w+)", target)
    if not match or match[1].endswith(".py"):
        parser.error(f"expected a module and a name in it, such as shop.tasks:worker, not {target!r}")
    module_name, name = match.groups()
    try:
        module = importlib.import_module(module_name)
    except ModuleNotFoundError as error:
        if not f"{module_name}.".startswith(f"{error.name}."):
            raise  # One of the module's own imports failed, and the traceback shows which.
        parser.error(f"there is no module {module_name!r} in the current directory or on PYTHONPATH")
    if not hasattr(module, name):
        workers = [each for each, value in vars(module).items() if isinstance(value, Worker | Tasks)]
        parser.error(f"the module {module_name!r} has no {name!r}; its workers are {workers}")
    found = getattr(module, name)
    if inspect.isfunction(found) and not signature_of(found).parameters:
        found = found()
    if not isinstance(found, Worker | Tasks):
        parser.error(f"{target} must be a Worker or Tasks, or a function without arguments that returns one")
    return found


if __name__ == "__main__":
    main()
