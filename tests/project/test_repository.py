import ast
import re
import subprocess
import sys
import tomllib
from importlib.metadata import packages_distributions, requires

import pytest
from packaging.requirements import Requirement
from packaging.utils import canonicalize_name

from tests.support.commands import ROOT

TEMPLATES = sorted((ROOT / "templates").rglob("*.html"))
INLINE = r"<script(?![^>]*\bsrc=)[^>]*>|<style|\sstyle=|\son\w+=|hx-on|js:|\|safe|autoescape off"
LOCKS = ("requirements.txt", "requirements-dev.txt")


@pytest.mark.parametrize("lock", LOCKS)
def test_lock_file_has_hashes_but_no_urls_or_paths(lock):
    text = (ROOT / lock).read_text()

    assert "://" not in text
    assert "file:" not in text
    assert not re.search(r"^-", text, re.MULTILINE)
    assert "--hash=sha256:" in text


def pins(lock):
    """Return the versions that a lock file pins for this platform, by package name."""
    lines = re.findall(r"^[\w.\-]+==[^\\\n]+", (ROOT / lock).read_text(), re.MULTILINE)
    pinned = [Requirement(line) for line in lines]
    return {
        canonicalize_name(each.name): str(each.specifier).removeprefix("==")
        for each in pinned
        if each.marker is None or each.marker.evaluate()
    }


def declared_requirements(extras):
    """Yield what ``pyproject.toml`` requires with these extras, and the extras they include."""
    project = tomllib.loads((ROOT / "pyproject.toml").read_text())["project"]
    optional = [each for extra in extras for each in project["optional-dependencies"][extra]]
    for requirement in map(Requirement, [*project["dependencies"], *optional]):
        if requirement.name == project["name"]:
            yield from declared_requirements(requirement.extras)
        else:
            yield requirement


def test_development_lock_contains_every_production_pin():
    assert pins("requirements.txt").items() <= pins("requirements-dev.txt").items()


@pytest.mark.parametrize(
    ("lock", "extras"),
    [("requirements.txt", ("postgres", "s3")), ("requirements-dev.txt", ("dev",))],
)
def test_lock_file_matches_pyproject_dependencies_exactly(lock, extras):
    pinned, found = pins(lock), set()
    waiting = list(declared_requirements(extras))
    while waiting:
        asked = waiting.pop()
        name = canonicalize_name(asked.name)
        assert asked.specifier.contains(pinned.get(name, "")), f"{lock} lacks {asked}"
        for extra in {"", *asked.extras}:
            if (name, extra) not in found:
                found.add((name, extra))
                parts = [Requirement(each) for each in requires(name) or ()]
                waiting += [
                    part
                    for part in parts
                    if part.marker is None or part.marker.evaluate({"extra": extra})
                ]

    assert {name for name, _ in found} == set(pinned)


def test_templates_have_no_inline_code_and_escape_everything():
    inline = re.compile(
        r"<script(?![^>]*\bsrc=)[^>]*>|<style|\sstyle=|\son\w+=|hx-on|js:|\|safe|autoescape off"
    )
    found = {}
    for template in TEMPLATES:
        text = template.read_text()
        if template.parent.name == "documents":
            text = re.sub(r"<style>\{\{ css \}\}</style>", "", text)
        found[str(template.relative_to(ROOT))] = inline.findall(text)

    assert len(found) > 200
    assert {name: each for name, each in found.items() if each} == {}


def git(*arguments):
    return subprocess.check_output(["git", *arguments], cwd=ROOT, text=True)  # noqa: S607


def file_modes():
    lines = git("ls-files", "--stage").splitlines()
    return {line.partition("\t")[2]: line.split()[0] for line in lines}


def test_command_scripts_are_executable_in_git():
    modes = file_modes()

    for command in ("bin/serve", "bin/test", "bin/plan", ".ci/run"):
        assert modes[command] == "100755"


def test_repository_has_no_symbolic_links():
    """Git for Windows checks out a link as a text file that contains the target's path."""
    assert [name for name, mode in file_modes().items() if mode == "120000"] == []


def test_no_module_imports_from_a_test_module():
    """Shared helpers belong in ``tests/support/``, or in a module beside their users."""
    from_test_module = re.compile(r"^ *from tests\S*(\.| import )test_", re.MULTILINE)
    files = [file for name in ("tests", "bench", "tools") for file in (ROOT / name).rglob("*.py")]

    assert [file for file in files if from_test_module.search(file.read_text())] == []


def test_checkout_with_windows_defaults_keeps_unix_line_endings(tmp_path):
    names = ["bin/serve", "bin/_environment", "manage.py", "contrib/nginx.conf"]

    git("-c", "core.autocrlf=true", "checkout-index", f"--prefix={tmp_path}/", *names)

    assert [name for name in names if b"\r" in (tmp_path / name).read_bytes()] == []


def imported_packages():
    """Return the names of the third-party packages that the ``planner`` code imports."""
    names = set()
    for file in (ROOT / "planner").rglob("*.py"):
        for node in ast.walk(ast.parse(file.read_text())):
            if isinstance(node, ast.Import):
                names |= {each.name.partition(".")[0] for each in node.names}
            elif isinstance(node, ast.ImportFrom) and not node.level:
                names.add((node.module or "").partition(".")[0])
    return names - set(sys.stdlib_module_names) - {"clusterwright", "planner"}


@pytest.mark.slow
def test_every_imported_package_is_declared():
    declared = {canonicalize_name(each.name) for each in declared_requirements(["postgres", "s3"])}
    homes = packages_distributions()

    missing = [
        name
        for name in sorted(imported_packages())
        if declared.isdisjoint(map(canonicalize_name, homes[name]))
    ]

    assert missing == []


@pytest.mark.slow
def test_every_benchmark_and_tool_can_be_imported():
    """Most have no other test. A separate process keeps their settings out of ours."""
    files = [*ROOT.glob("bench/**/*.py"), *ROOT.glob("tools/*.py")]
    names = sorted(".".join(file.relative_to(ROOT).with_suffix("").parts) for file in files)
    program = f"import django; django.setup(); import {', '.join(names)}"

    subprocess.run([sys.executable, "-c", program], cwd=ROOT, check=True)
