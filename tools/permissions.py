"""Mutation test of permission checks: ``.venv/bin/python -m tools.permissions [--only TEXT]``.

Removes each permission check from the views and their querysets in turn, and runs the access matrix
(``tests/support/matrix.py``) until a cell gives the wrong response. If none does, it runs the tests
that open the same pages. Exits with status 1 if any removal goes undetected.

No file is changed. Each removal is applied to the loaded code of a separate process, which uses its
own copy of a test database.
"""

from __future__ import annotations

import argparse
import logging
import multiprocessing
import os
import random
import re
import shutil
import subprocess
import sys
import tempfile
import time
from collections.abc import Iterable, Iterator
from functools import partial
from pathlib import Path
from types import CodeType, FunctionType, ModuleType
from typing import Any

from tools.permission_lines import MODELS, Line, permission_lines

ROOT = Path(__file__).resolve().parent.parent
SURVIVED = "nobody misses it"


def main() -> int:
    """Remove each permission check in turn, and print the test that detected the removal."""
    arguments = argparse.ArgumentParser(description="Delete permission lines, each in turn.")
    arguments.add_argument("--only", default="", help="lines with this in their description")
    arguments.add_argument("--processes", type=int, default=os.cpu_count() or 1)
    asked = arguments.parse_args()
    lines = [each for each in permission_lines(ROOT) if asked.only in str(each)]
    began, left = time.monotonic(), 0
    with tempfile.TemporaryDirectory(prefix="clusterwright-permissions-") as name:
        there = build(Path(name))
        processes = multiprocessing.get_context("fork")
        with processes.Pool(asked.processes, maxtasksperchild=1) as pool:
            baseline = pool.apply(detect_removal, [there, None])
            if baseline != SURVIVED:
                print(f"The matrix fails although nothing is deleted: {baseline}")
                return 1
            for line, found in zip(
                lines, pool.imap(partial(detect_removal, there), lines), strict=True
            ):
                left += found == SURVIVED
                print(f"{line}: {found}", flush=True)
    took = f"in {time.monotonic() - began:.0f} s"
    print(f"{len(lines) - left} of {len(lines)} deleted permission lines were noticed, {took}")
    return 1 if left or not lines else 0


def build(folder: Path) -> Any:
    """Create a test database with users in every role, and import all views."""
    (folder / "static").mkdir()
    os.environ |= {
        "DJANGO_SETTINGS_MODULE": "planner.settings",
        "VAR_DIR": str(folder),
        "DATABASE_URL": "",
    }
    import django
    from django.conf import settings

    settings.CACHES = {"default": {"BACKEND": "django.core.cache.backends.locmem.LocMemCache"}}
    plain = {"BACKEND": "django.contrib.staticfiles.storage.StaticFilesStorage"}
    settings.STORAGES = {**settings.STORAGES, "staticfiles": plain}
    django.setup()
    logging.disable()
    from django.core.management import call_command
    from django.db import connection
    from django.test.utils import setup_test_environment
    from django.urls import get_resolver

    from tests.support import guard, world

    setup_test_environment()
    call_command("migrate", verbosity=0)
    there = world.build()
    connection.close()  # each process opens its own
    guard.install()
    get_resolver().reverse_dict  # noqa: B018 - imports all views
    return there


def detect_removal(there: Any, line: Line | None) -> str:
    """Disable the permission check ``line``, and report what detects that it is missing.

    Return the first wrong response in the access matrix (``tests/support/matrix.py``), or else the
    first failing test. Return ``SURVIVED`` if nothing fails. If ``line`` is None, no check is
    disabled.
    """
    from django.db import connection

    copy = Path(f"{connection.settings_dict['NAME']}.{os.getpid()}")
    shutil.copy(connection.settings_dict["NAME"], copy)
    connection.settings_dict["NAME"] = copy
    try:
        if line is not None:
            disable_check(line)
        found = _first_wrong(there, _routes_of(line.module if line else ""), thorough=bool(line))
    finally:
        connection.close()
        copy.unlink()
    return failing_test(line) if line and found == SURVIVED else found


def _first_wrong(there: Any, routes: list[str], *, thorough: bool) -> str:
    from tests.support.matrix import cells, other_rights, other_standing, sample, wrong_among
    from tests.support.policy import ROUTES

    if other_rights():
        return "roles may do otherwise than the policy says"
    try:
        if other_standing(there):
            return f"somebody is something else: {other_standing(there)[0]}"
    except Exception as error:  # noqa: BLE001 - whatever it is, a test fails with it
        return f"{type(error).__name__}: {error}"[:200]
    asked = [cell for turn, route in enumerate(routes) for cell in sample(route, turn)]
    random.Random(7).shuffle(asked)  # noqa: S311 - so that no kind of cell comes last
    if len(routes) == len(ROUTES):  # then one route of each kind is enough
        routes = list(
            {(row.below, row.get, row.post): each for each, row in ROUTES.items()}.values()
        )
    if thorough:
        asked += [cell for route in routes for cell in cells(route)]
    try:
        return next(wrong_among(there, asked), SURVIVED)
    except Exception as error:  # noqa: BLE001 - whatever it is, a test fails with it
        return f"{type(error).__name__}: {error}"[:200]


def failing_test(line: Line) -> str:
    """Return the first related test that fails when the permission check is removed.

    Return ``SURVIVED`` if no test fails. Raise ``RuntimeError`` if the test also fails with the
    check in place.
    """
    pages = [each for each in _patterns() if each.callback.__module__ == line.module]
    parts = {part for each in pages for part in _as_written(each)}
    name = Path(line.path).stem
    files = [
        each
        for each in (ROOT / "tests").rglob("test_*.py")
        if name in each.name or any(part in each.read_text() for part in parts)
    ]
    if not files:
        return SURVIVED
    files.sort(key=lambda each: (name not in each.name, each))  # most closely related first
    failed = re.search(r"^FAILED (\S+)", _run(map(str, files), str(line)), re.MULTILINE)
    if failed is None:
        return SURVIVED
    if "FAILED" in _run([failed[1]], ""):
        raise RuntimeError(f"{failed[1]} fails although nothing is deleted")
    return failed[1]


def _as_written(pattern: Any) -> Iterator[str]:
    """Yield the strings to search for to find the tests that use a URL pattern.

    These are the pattern's quoted name and, unless it is very short, the part of its path after the
    last parameter.
    """
    yield f'"{pattern.name}"'
    end = str(pattern.pattern).rpartition(">")[2]
    if len(end) > len("/x/"):
        yield end


def _run(tests: Iterable[str], deleted: str) -> str:
    options = ["-q", "-x", "-m", "not very_slow", "-p", "tools.deleted", "-p", "no:cacheprovider"]
    ran = subprocess.run(  # noqa: S603 - our own tests
        [sys.executable, "-m", "pytest", *options, *tests],
        cwd=ROOT,
        env={**os.environ, "DELETED": deleted},
        capture_output=True,
        text=True,
        check=False,
    )
    if ran.returncode not in (0, 1):
        raise RuntimeError(ran.stdout[-2000:] + ran.stderr[-2000:])
    return ran.stdout


def disable_check(line: Line) -> None:
    """Patch the code loaded in this process so that it runs without the permission check."""
    code = compile(line.source, str(ROOT / line.path), "exec", dont_inherit=True)
    module = sys.modules[line.module]
    if line.path == "planner/models/access.py":
        other: dict[str, Any] = {"__name__": line.module}
        exec(code, other)  # noqa: S102 - our own source
        table = {str(action): set(map(str, able)) for action, able in other["ALLOWED"].items()}
        for action in module.ALLOWED:
            roles = (role for role in module.Role if str(role) in table[str(action)])
            module.ALLOWED[action] = frozenset(roles)
    elif line.path in MODELS:  # a model cannot be defined twice
        _replace_methods(module, code)
    else:
        _replace_module(module, code)


def _replace_methods(module: ModuleType, code: CodeType) -> None:
    fresh = {each.co_qualname: each for each in _codes(code)}
    for kind in vars(module).values():
        if isinstance(kind, type) and kind.__module__ == module.__name__:
            for method in vars(kind).values():
                if isinstance(method, FunctionType) and method.__qualname__ in fresh:
                    method.__code__ = fresh[method.__qualname__]


def _codes(code: CodeType) -> Iterator[CodeType]:
    for each in code.co_consts:
        if isinstance(each, CodeType):
            yield each
            yield from _codes(each)


def _replace_module(module: ModuleType, code: CodeType) -> None:
    """Execute a module's new code, and replace every reference to its old functions."""
    fresh = {**{name: vars(module)[name] for name in ("__name__", "__package__", "__spec__")}}
    exec(code, fresh)  # noqa: S102 - our own source
    others = {
        id(value): fresh[name]
        for name, value in vars(module).items()
        if getattr(value, "__module__", "") == module.__name__ and name in fresh
    }
    for each in [each for name, each in sys.modules.items() if name.startswith("planner.")]:
        for name, value in list(vars(each).items()):
            if id(value) in others:
                setattr(each, name, others[id(value)])
    for pattern in _patterns():
        pattern.callback = others.get(id(pattern.callback), pattern.callback)


def _routes_of(module: str) -> list[str]:
    """Return the URL names of the views in ``module``, or all URL names if it has no views."""
    from tests.support.policy import ROUTES

    found = [each.name for each in _patterns() if each.callback.__module__ == module]
    return found or list(ROUTES)


def _patterns(patterns: list[Any] | None = None) -> Iterator[Any]:
    from django.urls import get_resolver

    for each in get_resolver().url_patterns if patterns is None else patterns:
        if hasattr(each, "url_patterns"):
            yield from _patterns(each.url_patterns)
        else:
            yield each


if __name__ == "__main__":
    sys.exit(main())
