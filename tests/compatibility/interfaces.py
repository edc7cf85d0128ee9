"""Compares the declared interfaces of the release with those of this checkout. Additions are allowed."""

import json
import re
from collections.abc import Iterator
from pathlib import Path
from xml.etree import ElementTree

import griffe

from breaks import require_intended
from workspace import CURRENT_JAR, HERE, JAVA, ROOT, WORK, CheckFailed, Release, client_jars, run

BUF = "@bufbuild/buf@1.76.0"
BUF_FOUND_BREAKS = 100

# Users generate code from the API's schema. Between nodes, only the encoding matters.
BUF_RULES = {"protocol": "FILE", "node": "WIRE"}

# With these words, the comment of a public Java class or of a package says that programs must not use it.
DECLARED_INTERNAL = re.compile("not part of the API|may change in any release", re.IGNORECASE)


def java_api(release: Release) -> str:
    report = WORK / "japicmp.xml"
    run(
        *(*JAVA, "-cp", release.dependencies("."), "japicmp.JApiCmp"),
        *("--old", f"{client_jars(release.jar)};{release.starter(release.jar)}"),
        *("--old-classpath", release.starter_class_path(release.jar)),
        *("--new", f"{client_jars(CURRENT_JAR)};{release.starter(CURRENT_JAR)}"),
        *("--new-classpath", release.starter_class_path(CURRENT_JAR)),
        # Each new Protobuf field adds methods to these interfaces, which only generated classes implement.
        *("--exclude", "io.querator.client.message.*OrBuilder"),
        *("--xml-file", report),
    )
    internal = set(_java_internals(release))
    classes = ElementTree.parse(report).findall("classes/class")
    if not classes:
        raise CheckFailed(f"{report} has no classes")
    breaks: list[str] = []
    for each in classes:
        name = each.attrib["fullyQualifiedName"]
        if internal.isdisjoint({name.partition("$")[0], name.rpartition(".")[0]}):
            breaks += _java_breaks(name, each)
    require_intended("java-api", breaks)
    return f"{len(classes)} classes"


def _java_internals(release: Release) -> Iterator[str]:
    """The names of the packages and top-level classes that the release declares to be internal."""
    for module in ("protocol", "sdk/java"):
        sources = release.module(module) / "src/main/java"
        for file in sources.rglob("*.java"):
            comment = " ".join(re.findall(r"(?m)^/// (.*)", file.read_text("utf-8")))
            if DECLARED_INTERNAL.search(comment):
                yield ".".join(file.relative_to(sources).with_suffix("").parts).removesuffix(".package-info")


def _java_breaks(name: str, element: ElementTree.Element) -> Iterator[str]:
    """Describes the incompatible changes to a class or a member. A removed class counts as one change."""
    for change in element.iterfind("compatibilityChanges/compatibilityChange"):
        if "false" in (change.attrib["binaryCompatible"], change.attrib["sourceCompatible"]):
            yield f"{name}: {change.attrib['type']}"
    if element.get("changeStatus") == "REMOVED":
        return
    for part in element:
        if part.tag in ("methods", "constructors", "fields"):
            for member in part:
                types = ", ".join(each.attrib["type"] for each in member.iterfind("parameters/parameter"))
                parameters = "" if part.tag == "fields" else f"({types})"
                yield from _java_breaks(f"{name}#{member.attrib['name']}{parameters}", member)
        elif part.tag != "compatibilityChanges":
            yield from _java_breaks(name, part)


def python_api(release: Release) -> str:
    old, new = (
        griffe.load("querator", search_paths=[root / "sdk/python/src"], try_relative_path=False)
        for root in (release.sources, ROOT)
    )
    breaks = [each.explain() for each in griffe.find_breaking_changes(old, new) if not _is_moved_base(each)]
    require_intended("python-api", (re.sub(r"\x1b\[\d+m", "", colored) for colored in breaks))
    return "no unintended break"


def _is_moved_base(breakage: griffe.Breakage) -> bool:
    """Griffe identifies a base class by its private module, and so reports one that has moved as removed."""
    today = breakage.obj
    if isinstance(breakage, griffe.ClassRemovedBaseBreakage) and isinstance(today, griffe.Class):
        return {base.name for base in breakage.old_value} <= {base.name for base in today.mro()}
    return False


def typescript_api(release: Release) -> str:
    package = release.typescript_package()
    old, new = (
        json.loads((package / name).read_text())["exports"]
        for name in ("released-package.json", "package.json")
    )
    breaks = [f"the entry point {entry} was removed" for entry in old.keys() - new.keys()]
    files = []
    for entry in old.keys() & new.keys():
        files += [f"released/{Path(old[entry]['types']).name}", new[entry]["types"]]
    tool = ROOT / "sdk/typescript/tools/compare-declarations.js"
    require_intended("typescript-api", breaks + run("node", tool, *files, cwd=package).splitlines())
    return "no unintended break"


def protobuf(release: Release) -> str:
    breaks = []
    for module, rules in BUF_RULES.items():
        config = json.dumps({"version": "v1", "breaking": {"use": [rules]}})
        folder, against = (each / "src/main/proto" for each in (ROOT / module, release.module(module)))
        command: list[str | Path] = ["npx", "--yes", BUF, "breaking", folder, "--against", against]
        breaks += run(*command, "--config", config, also_ok=BUF_FOUND_BREAKS).splitlines()
    require_intended("protobuf", breaks)
    return "no unintended break in the API or between nodes"


def commands(release: Release) -> str:
    old, new = _describe_commands(release.jar), _describe_commands(CURRENT_JAR)
    removed = [f"removed or changed: {line}" for line in old - new if " requires " not in line]
    required = [f"new: {line}" for line in new - old if line.partition(" requires ")[0] in old]
    require_intended("commands", removed + required)
    return f"{len(old)} commands, flags and arguments"


def _describe_commands(jar: Path) -> set[str]:
    # The server does not use picocli. RecordedSettingsTest covers the flags that stand for settings.
    server_flags = re.findall(r"--[a-z][a-z0-9-]*", run(*JAVA, "-jar", jar, "--help"))
    lines = run(*JAVA, "-cp", jar, HERE / "DescribeCommands.java").splitlines()
    return {*lines, *(f"querator {flag}" for flag in server_flags)}
