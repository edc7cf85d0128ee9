"""Compares jobs of five steps with DBOS workflows on the same PostgreSQL, and then measures signals.

Each step returns 100 bytes, which are committed and synced to disk before the next step starts. In one
process, 16 threads add one job at a time, and pause while 200 jobs are unfinished. A worker in another
process runs 50 jobs at a time. The sides take turns.
"""

from importlib.metadata import version

from compare import Recipe, compare, parse_options, started_servers
from signal_latency import report_latencies

STYLES = ("threads", "asyncio")
RECIPES = {
    style: Recipe(
        f"Querator, {style}", "querator", f"querator_steps produce {style}", f"querator_steps work {style}"
    )
    for style in STYLES
} | {
    f"dbos-{style}": Recipe(
        f"DBOS {version('dbos')}, {style}",
        "postgres",
        f"dbos_steps produce {style}",
        f"dbos_steps work {style}",
        f"dbos_steps prepare {style}",
    )
    for style in STYLES
}


def main() -> None:
    options = parse_options("benchmark/run steps", __doc__, RECIPES)
    with started_servers() as servers:
        compare(RECIPES, options, servers)
        report_latencies(servers.querator.url, options.rounds * options.seconds)


if __name__ == "__main__":
    main()
