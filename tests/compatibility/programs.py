"""Runs the release's examples with the SDKs of this checkout, and its workers beside today's."""

import os
import shlex
import shutil
import sys
import tempfile
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path
from xml.etree import ElementTree

from breaks import require_intended
from workspace import (
    CURRENT_JAR,
    HERE,
    JAVA,
    JAVAC,
    ROOT,
    SPRING_EXAMPLES,
    TSC,
    WORK,
    CheckFailed,
    Release,
    node_command,
    require_none,
    run,
    running_node,
)

JAVA_WORKFLOWS = {"Report.java": "/reports/2026.pdf", "Video.java": "holiday: 1000 segments, 0.ts to 999.ts"}


def python_examples(release: Release) -> str:
    """This interpreter has today's SDK installed, and the release's sources are not on its path."""
    mypy = ["-m", "mypy", "--config-file=", "--ignore-missing-imports", "--check-untyped-defs"]
    for example in ("outbox/django", "outbox/sqlalchemy"):
        folder = release.sources / "examples" / example
        run(sys.executable, *mypy, folder, env={"MYPYPATH": str(ROOT / "sdk/python/src")})
    tests = ["tests/test_examples.py", "tests/client/test_push.py", "-k", "test_examples or of_the_guide"]
    return _pytest(release, sys.executable, "python-examples", *tests)


def python_workflows(release: Release) -> str:
    with _node() as env:
        run(sys.executable, HERE / "mixed_workers.py", release.sources / "sdk/python/src", env=env)
    return "workflows survive an upgrade, a rollback, and a queue with both kinds of worker"


def python_names(release: Release) -> str:
    """Each SDK reads the pickles of the other, and today's has all the stored names of the release."""

    def names(root: Path, action: str) -> set[str]:
        sources = str(root / "sdk/python/src")
        command = [sys.executable, str(HERE / "stored_names.py"), action, "stored.pickle"]
        sdk, *found = run(*command, env={"PYTHONPATH": sources}).splitlines()
        if not sdk.startswith(sources):
            raise CheckFailed(f"stored_names.py should use {sources}, but uses {sdk}")
        return set(found)

    old = names(release.sources, "write")
    new = names(ROOT, "read")
    require_intended("python-names", (f"{name} is missing in _stored_names.py" for name in old - new))
    names(ROOT, "write")
    names(release.sources, "read")
    return f"{len(old)} classes and functions keep their stored names, and pickles load in both directions"


def python_hosts(release: Release) -> str:
    """Runs the examples with Django, gunicorn, uWSGI and uvicorn, on an installed copy of the SDK."""
    venv, constraints = WORK / "hosts", "constraints/dev.txt"
    run(sys.executable, "-m", "venv", "--without-pip", venv)
    run(
        *(sys.executable, "-m", "pip", "--python", venv, "install", "--quiet", "--no-compile"),
        *(".[django,otel]", "psycopg[binary]", "sqlalchemy", "--requirement", "tests/hosts/requirements.txt"),
        cwd=ROOT / "sdk/python",
        env={"PIP_CONSTRAINT": constraints, "PIP_BUILD_CONSTRAINT": constraints},
    )
    for example in ("django-signup", "fastapi-mail"):
        shutil.copytree(release.sources / "examples" / example, release.sources / "sdk/python" / example)
    tests = ["tests/hosts", "tests/django_tasks/test_effects.py"]
    return ", ".join(_pytest(release, venv / "bin/python", "python-hosts", each) for each in tests)


def typescript_hosts(release: Release) -> str:
    """Runs the CommonJS example, which installs the packed SDK and a compiler of its own."""
    return _node_tests(release.typescript_package(), "typescript-hosts", Path("test/commonjs-example.js"))


def typescript_examples(release: Release) -> str:
    package = release.typescript_package()
    shutil.copy(release.sources / "examples/outbox/node-postgres/main.js", package)
    (package / "pg.d.ts").write_text('declare module "pg";')
    options = ["--ignoreConfig", "--noEmit", "--strict", "--checkJs", "--skipLibCheck"]
    run(TSC, *options, "--module", "nodenext", "main.js", "pg.d.ts", cwd=package)
    return _node_tests(package, "typescript-examples", Path("test/examples.test.js"))


def typescript_workflows(release: Release) -> str:
    """Runs workers of the released SDK and of today's SDK on one queue."""
    files = ROOT.glob("sdk/typescript/test/released-*.js")
    return _node_tests(release.typescript_package(), "typescript-workflows", *files)


def java_examples(release: Release) -> str:
    examples = release.sources / "examples"
    with _node() as env:
        for file, expected in JAVA_WORKFLOWS.items():
            output = run(
                *JAVA, "-cp", release.client_class_path(CURRENT_JAR), examples / "workflows" / file, env=env
            )
            if expected not in output:
                raise CheckFailed(f"{file} should print {expected}, but printed:\n{output}")
    for example in SPRING_EXAMPLES:
        class_path = _compile(release, example)
        if (release.sources / example / "src/test").exists():
            _junit(release.sources / example, class_path)
    return "the workflows run, and the Spring examples compile and pass their tests"


@contextmanager
def _node() -> Iterator[dict[str, str]]:
    """Starts today's node, and yields the variables by which tests and examples find it."""
    script = Path(tempfile.mkdtemp(dir=WORK), "querator")
    script.write_text(f'#!/bin/sh\nexec {shlex.join(node_command(CURRENT_JAR))} "$@"\n')
    script.chmod(0o755)
    with running_node(CURRENT_JAR, "--storage=memory") as url:
        yield {"QUERATOR_COMMAND": str(script), "QUERATOR_TEST_URL": url, "QUERATOR_URL": url}


def _compile(release: Release, example: str) -> str:
    """Compiles against today's client and starter, and returns the class path for running."""
    folder = release.sources / example
    own = ["target/test-classes", "src/test/resources"]
    class_path = os.pathsep.join(
        [
            *own,
            str(release.starter(CURRENT_JAR)),
            release.dependencies("."),
            release.client_class_path(CURRENT_JAR),
            release.dependencies(example),
        ]
    )
    run(*JAVAC, "-cp", class_path, "-d", own[0], *(folder / "src").rglob("*.java"), cwd=folder)
    return class_path


def _pytest(release: Release, python: str | Path, name: str, *tests: str) -> str:
    report = WORK / f"{name}.xml"
    pytest = ["-m", "pytest", "--quiet", "--tb=short", f"--junitxml={report}"]
    with _node() as env:
        run(python, *pytest, *tests, cwd=release.sources / "sdk/python", env=env)
    return _summary(report)


def _node_tests(package: Path, name: str, *files: Path) -> str:
    report = WORK / f"{name}.xml"
    with _node() as env:
        run(
            *("node", "--test"),
            *("--test-reporter=spec", "--test-reporter-destination=stdout"),
            *("--test-reporter=junit", f"--test-reporter-destination={report}"),
            *files,
            cwd=package,
            env=env | {"QUERATOR_RELEASED_SDK": str(package / "released")},
        )
    return _summary(report)


def _junit(folder: Path, class_path: str) -> str:
    launcher = [*JAVA, "-ea", "-cp", class_path, "org.junit.platform.console.ConsoleLauncher", "execute"]
    options = ["--disable-banner", "--details=none", "--reports-dir=target"]
    run(*launcher, "--scan-class-path=target/test-classes", *options, cwd=folder)
    return _summary(folder / "target/TEST-junit-jupiter.xml")


def _summary(report: Path) -> str:
    """Fails if a run that succeeded has skipped a test, or has found none."""
    tests = ElementTree.parse(report)
    require_none([f"skipped: {test.get('name')}" for test in tests.findall(".//testcase[skipped]")])
    count = len(tests.findall(".//testcase"))
    if count == 0:
        raise CheckFailed(f"{report} has no tests")
    return f"{count} tests passed"
