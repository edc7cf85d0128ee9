"""Unpacks the release into target/compatibility, and runs programs there."""

import fcntl
import json
import os
import re
import shutil
import subprocess
import tempfile
import time
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path
from zipfile import ZipFile

HERE = Path(__file__).resolve().parent
ROOT = HERE.parents[1]
WORK = ROOT / "target/compatibility"
CURRENT_JAR = ROOT / "node/target/querator.jar"
TSC = ROOT / "sdk/typescript/node_modules/.bin/tsc"
JAVA = [
    f"{os.environ['JAVA_HOME']}/bin/java",
    "-Xmx1g",
    "-XX:TieredStopAtLevel=1",
    "-XX:+UseSerialGC",
    "--sun-misc-unsafe-memory-access=allow",
]
STARTER = "sdk/spring-boot"
SPRING_EXAMPLES = ["examples/spring-boot", "examples/outbox/spring-jpa"]
JAVAC = [*JAVA, "com.sun.tools.javac.Main", "-proc:none", "-parameters"]
COMMAND_SECONDS_MAX = 900

# The developer's own node must not be used. Without bytecode, each Python process would start slowly.
ENVIRONMENT = {
    name: value
    for name, value in os.environ.items()
    if not name.startswith(("QUERATOR_", "PYTHONDONTWRITEBYTECODE"))
}


class CheckFailed(Exception):
    """An incompatibility, or a tool that could not run."""


def run(*command: str | Path, cwd: Path = WORK, env: dict[str, str] | None = None, also_ok: int = 0) -> str:
    """Runs a command that must exit with 0 or with `also_ok`, and returns its standard output."""
    result = subprocess.run(
        command,
        cwd=cwd,
        env=ENVIRONMENT | (env or {}),
        stdin=subprocess.DEVNULL,
        capture_output=True,
        encoding="utf-8",
        errors="replace",
        timeout=COMMAND_SECONDS_MAX,
    )
    if result.returncode not in (0, also_ok):
        raise CheckFailed(f"{result.stdout}{result.stderr}{command[0]} exited with {result.returncode}")
    return result.stdout


def require_none(problems: list[str]) -> None:
    if problems:
        raise CheckFailed("\n".join(sorted(problems)))


def libraries(jar: Path, pattern: str) -> str:
    """The class path of a node's libraries whose names match. Its folder can also hold stale jars."""
    with ZipFile(jar) as archive:
        manifest = archive.read("META-INF/MANIFEST.MF").decode().replace("\r\n ", "")
    return os.pathsep.join(str(jar.parent / name) for name in re.findall(rf"lib/{pattern}\S*\.jar", manifest))


def client_jars(jar: Path) -> str:
    """The jars of a node that make up the published Java client, in the form that japicmp takes."""
    return libraries(jar, "querator-(?:client|protocol)").replace(os.pathsep, ";")


def node_command(jar: Path) -> list[str]:
    cache = jar.with_suffix(".aot")
    return [*JAVA, *([f"-XX:AOTCache={cache}"] if cache.exists() else []), "-jar", str(jar)]


@contextmanager
def running_node(jar: Path, *flags: str) -> Iterator[str]:
    """Runs a node on a free port, and yields its URL."""
    command = [*node_command(jar), "--listen=127.0.0.1:0", *flags]
    with (
        tempfile.TemporaryDirectory() as folder,
        Path(folder, "log").open("w") as log,
        subprocess.Popen(command, cwd=folder, env=ENVIRONMENT, stdout=log, stderr=log) as node,
    ):
        try:
            deadline = time.monotonic() + COMMAND_SECONDS_MAX
            while "Node: ready" not in (output := Path(log.name).read_text(errors="replace")):
                if node.poll() is not None or time.monotonic() > deadline:
                    raise CheckFailed(f"{jar} did not start:\n{output}")
                time.sleep(0.1)
            yield "http://127.0.0.1:" + re.findall(r"Node: listening .*port=(\d+)", output)[0]
        finally:
            node.terminate()


@contextmanager
def _locked(name: str) -> Iterator[None]:
    with (WORK / f"{name}.lock").open("w") as file:
        fcntl.flock(file, fcntl.LOCK_EX)
        yield


def _is_built(package: Path) -> bool:
    """Whether the last file that the TypeScript build writes is newer than all that it reads."""
    last = package / "dist/cjs/package.json"
    inputs = [*package.glob("src/**/*"), *package.glob("tools/*"), *package.glob("*.js*")]
    return (
        (package / "node_modules").exists()
        and last.exists()
        and all(file.stat().st_mtime < last.stat().st_mtime for file in inputs)
    )


def _remove_querator(pom: Path) -> None:
    """Leaves only the dependencies that Maven can download. An example gets spring-tx through the starter."""
    starter = (
        r"io\.querator(</groupId>\s*<artifactId>)querator-spring-boot-starter(</artifactId>)\s*<version>.*"
    )
    text = re.sub(starter, r"org.springframework\1spring-tx\2", pom.read_text())
    pom.write_text(re.sub(r"(?s)<dependency>\s*<groupId>io\.querator<.*?</dependency>", "", text))


class Release:
    """The release's node and sources. Slow preparations happen on first use, from any process."""

    def __init__(self, commit: str) -> None:
        if WORK.exists():
            shutil.rmtree(WORK)
        self.sources = WORK / "release"
        self.sources.mkdir(parents=True)
        if run("git", "rev-parse", "--revs-only", f"{commit}^{{commit}}", cwd=ROOT) == "":
            raise CheckFailed(f"this clone has no commit {commit}; run git fetch --unshallow")
        run("git", "archive", "--output", WORK / "release.tar", commit, cwd=ROOT)
        run("tar", "-xf", WORK / "release.tar", cwd=self.sources)

    @property
    def jar(self) -> Path:
        # Two Maven processes cannot safely fill the same repository.
        with _locked("maven"):
            return Path(run(ROOT / "bin/released-jar").strip())

    def module(self, name: str) -> Path:
        """The release's folder of one of today's modules."""
        # Previous release: it has both in one module, which tools.xml names too.
        return self.sources / ("client" if name in ("protocol", "sdk/java") else name)

    def dependencies(self, module: str) -> str:
        """The test class path of a module in tools.xml, without Querator. The tools are the module `.`."""
        file = self.module(module) / "dependencies.txt"
        with _locked("maven"):
            if not file.exists():
                for name in (STARTER, *SPRING_EXAMPLES):
                    _remove_querator(self.sources / name / "pom.xml")
                shutil.copy(HERE / "tools.xml", self.sources)
                goal = "org.apache.maven.plugins:maven-dependency-plugin:3.11.0:build-classpath"
                run(
                    "mvn",
                    "-B",
                    "-q",
                    "-f",
                    "tools.xml",
                    goal,
                    f"-Dmdep.outputFile={file.name}",
                    cwd=self.sources,
                )
        return file.read_text()

    def client_class_path(self, jar: Path) -> str:
        """The Java client of a node, with the libraries that it was built with."""
        names = "(?:querator-client|querator-protocol|protobuf-java|httpcore5|commons-io)"
        return libraries(jar, names) + os.pathsep + self.dependencies("sdk/java")

    def starter_class_path(self, jar: Path) -> str:
        """What the Spring Boot starter needs, with the Java client of a node."""
        return self.client_class_path(jar) + os.pathsep + self.dependencies(STARTER)

    def starter(self, jar: Path) -> Path:
        """Builds the Spring Boot starter of a node's version, because building a node leaves it out."""
        name, root = ("current-starter", ROOT) if jar == CURRENT_JAR else ("released-starter", self.sources)
        sources, classes, archive = root / STARTER / "src/main", WORK / name, WORK / f"{name}.jar"
        with _locked(name):
            if not archive.exists():
                shutil.copytree(sources / "resources", classes)
                run(*JAVAC, "-cp", self.starter_class_path(jar), "-d", classes, *sources.rglob("*.java"))
                run(f"{os.environ['JAVA_HOME']}/bin/jar", "--create", "--file", archive, "-C", classes, ".")
        return archive

    def typescript_package(self) -> Path:
        """The release's package folder, with today's build in `dist` and the release's own in `released`."""
        current, package = ROOT / "sdk/typescript", self.sources / "sdk/typescript"
        with _locked("typescript"):
            if not (package / "dist").exists():
                if not _is_built(current):
                    run(current / "check", "install")
                shutil.copytree(current / "dist", package / "dist")
                (package / "node_modules").symlink_to(current / "node_modules")
                (package / "package.json").rename(package / "released-package.json")
                # Without scripts, npm cannot build the release's sources when it packs this folder.
                manifest = json.loads((current / "package.json").read_text()) | {"scripts": {}}
                (package / "package.json").write_text(json.dumps(manifest))
                run(TSC, "--noCheck", "--outDir", "released", cwd=package)
        return package
