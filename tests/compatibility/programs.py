"""Runs the release's SDK tests and examples against the SDKs and the node of this checkout."""

import os
import re
import shlex
import shutil
import sys
import tempfile
import tomllib
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager
from functools import partial
from pathlib import Path
from xml.etree import ElementTree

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

EXCLUDED: dict[str, dict[str, str]] = tomllib.loads((HERE / "excluded-tests.toml").read_text("utf-8"))
JAVA_WORKFLOWS = {"Report.java": "/reports/2026.pdf", "Video.java": "holiday: 1000 segments, 0.ts to 999.ts"}
# A test that runs examples, pages or shared cases has different input in each version.
READS_OTHER_FILES = re.compile(r'examples|programs|\.md|\.json"')
# The private TypeScript modules that the release's tests import, and their paths in today's package.
MOVED_TYPESCRIPT_MODULES: dict[str, str] = {}

# The SDKs' tests mostly wait. The tests of one file can share a queue's name, so they run in order.
PARALLEL_FILES = 3


def python_tests(release: Release) -> str:
    """This interpreter has today's SDK installed, and the release's sources are not on its path."""
    variables = {
        "PYTHONPATH": str(ROOT / "sdk/python/tests/plugins"),
        # Some tests fork beside threads on purpose, and compare an output that would have Python's warning.
        "PYTHONWARNINGS": "ignore:This process:DeprecationWarning",
    }
    parallel = ["-p", "parallel", f"--numprocesses={PARALLEL_FILES}", "--dist=loadfile"]
    files = release.sources.glob("sdk/python/tests/**/test_*.py")
    repeated = [f"--ignore={file}" for file in files if _is_left_out(release, file, "sdk/python/tests")]
    with _node() as env:
        return _pytest(release, sys.executable, env | variables, "tests", *parallel, *repeated)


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
    require_none([f"{name} is missing in _stored_names.py" for name in old - new])
    names(ROOT, "write")
    names(release.sources, "read")
    return f"{len(old)} classes and functions keep their stored names, and pickles load in both directions"


def python_hosts(release: Release) -> str:
    """Runs the tests with Django 6, gunicorn, uWSGI and uvicorn, on an installed copy of the SDK."""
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
    folders = ("tests/hosts", "tests/django_tasks")
    with _node() as env, ThreadPoolExecutor() as pool:
        summaries = pool.map(partial(_pytest, release, venv / "bin/python", env), folders)
        return ", ".join(f"{summary} in {tests}" for summary, tests in zip(summaries, folders, strict=True))


def typescript_hosts(release: Release) -> str:
    """Runs the CommonJS example, which installs the packed SDK and a compiler of its own."""
    return _node_tests(release.typescript_package(), "typescript-hosts", Path("test/commonjs-example.js"))


def typescript_tests(release: Release) -> str:
    package = release.typescript_package()
    for name in EXCLUDED["typescript"]:
        path, _, title = name.partition("::")
        # `false &&` disables the call that registers the test.
        _exclude(package / path, title and rf'\w+\(\s*["`]{re.escape(title)}["`]', r"false && \g<0>")
    # These run workers of the released SDK and of today's SDK on one queue.
    mixed = ROOT.glob("sdk/typescript/test/released-*.js")
    files = [file for file in package.glob("test/**/*.test.js") if file.parent.name != "long"]
    for file in files:
        text = file.read_text("utf-8")
        for old, new in MOVED_TYPESCRIPT_MODULES.items():
            text = text.replace(f'/dist/{old}.js"', f'/dist/{new}.js"')
        file.write_text(text, "utf-8")
    needed = [file for file in files if not _is_left_out(release, file, "sdk/typescript/test")]
    return _node_tests(package, "typescript", *needed, *mixed)


def java_tests(release: Release) -> str:
    module = release.sources / "client"
    for name in EXCLUDED["java"]:
        file, _, method = name.partition("::")
        # JUnit does not run a method that is private.
        _exclude(
            module / "src/test/java/io/querator/client" / file,
            method and rf"void {method}\(",
            r"private \g<0>",
        )
    return _junit(module, _compile(release, "client", "src/test/java"))


def other_examples(release: Release) -> str:
    """Covers the examples that the SDKs' tests do not run."""
    examples = release.sources / "examples"
    with _node() as env:
        for file, expected in JAVA_WORKFLOWS.items():
            output = run(
                *JAVA, "-cp", release.client_class_path(CURRENT_JAR), examples / "workflows" / file, env=env
            )
            if expected not in output:
                raise CheckFailed(f"{file} should print {expected}, but printed:\n{output}")
    for example in SPRING_EXAMPLES:
        class_path = _compile(release, example, "src", str(release.starter(CURRENT_JAR)))
        if (release.sources / example / "src/test").exists():
            _junit(release.sources / example, class_path)
    for example in ("outbox/django", "outbox/sqlalchemy"):
        mypy = [
            sys.executable,
            "-m",
            "mypy",
            "--config-file=",
            "--ignore-missing-imports",
            "--check-untyped-defs",
        ]
        run(*mypy, examples / example, env={"MYPYPATH": str(ROOT / "sdk/python/src")})
    package = release.typescript_package()
    shutil.copy(examples / "outbox/node-postgres/main.js", package)
    (package / "pg.d.ts").write_text('declare module "pg";')
    options = [
        "--ignoreConfig",
        "--noEmit",
        "--strict",
        "--checkJs",
        "--skipLibCheck",
        "--module",
        "nodenext",
    ]
    run(TSC, *options, "main.js", "pg.d.ts", cwd=package)
    return "the Java workflows run, and the Spring and outbox examples compile"


@contextmanager
def _node() -> Iterator[dict[str, str]]:
    """Starts today's node, and yields the variables by which tests and examples find it."""
    script = Path(tempfile.mkdtemp(dir=WORK), "querator")
    script.write_text(f'#!/bin/sh\nexec {shlex.join(node_command(CURRENT_JAR))} "$@"\n')
    script.chmod(0o755)
    with running_node(CURRENT_JAR, "--storage=memory") as url:
        yield {"QUERATOR_COMMAND": str(script), "QUERATOR_TEST_URL": url, "QUERATOR_URL": url}


def _is_left_out(release: Release, file: Path, folder: str) -> bool:
    """A quick run does not repeat a file that today's SDK still has, unchanged, in any folder of tests."""
    text = _test_text(file)
    is_unchanged = any(_test_text(current) == text for current in (ROOT / folder).rglob(file.name))
    return release.quick and is_unchanged and not READS_OTHER_FILES.search(text)


def _test_text(file: Path) -> str:
    """Leaves out the imports in Python, and their `./` and `../` in JavaScript, which change in a move."""
    text = re.sub(r"(?m)^from [\w.]+ import .*\n", "", file.read_text("utf-8"))
    return re.sub(r'from "(\.\.?/)+', 'from "', text)


def _exclude(file: Path, pattern: str, replacement: str) -> None:
    """Disables the test that matches `pattern`, or the whole file if the pattern is empty."""
    if not pattern:
        file.unlink()
        return
    text, count = re.subn(pattern, replacement, file.read_text("utf-8"))
    if count != 1:
        raise CheckFailed(f"excluded-tests.toml must name one test, but {pattern} matches {count} in {file}")
    file.write_text(text, "utf-8")


def _compile(release: Release, module: str, sources: str, *libraries: str) -> str:
    """Compiles against today's client and its libraries, and returns the class path for running."""
    folder = release.sources / module
    own = ["target/test-classes", "src/test/resources"]
    class_path = os.pathsep.join(
        [
            *own,
            *libraries,
            release.dependencies("."),
            release.client_class_path(CURRENT_JAR),
            release.dependencies(module),
        ]
    )
    run(*JAVAC, "-cp", class_path, "-d", own[0], *(folder / sources).rglob("*.java"), cwd=folder)
    return class_path


def _pytest(release: Release, python: str | Path, env: dict[str, str], tests: str, *flags: str) -> str:
    report = WORK / f"python-{Path(tests).name}.xml"
    options = [f"--deselect={name}" if "::" in name else f"--ignore={name}" for name in EXCLUDED["python"]]
    pytest = ["-m", "pytest", "--quiet", "--tb=short", f"--junitxml={report}", *flags]
    run(python, *pytest, *options, tests, cwd=release.sources / "sdk/python", env=env)
    return _summary(report)


def _node_tests(package: Path, name: str, *files: Path) -> str:
    report = WORK / f"{name}.xml"
    with _node() as env:
        run(
            *("node", "--test", f"--test-concurrency={PARALLEL_FILES}"),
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
