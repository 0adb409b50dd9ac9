"""Finds the permission checks in the source code and produces the source without each one."""

from __future__ import annotations

import ast
from collections.abc import Iterator
from dataclasses import dataclass
from pathlib import Path

MODELS = ("planner/models/access.py", "planner/models/plans.py", "planner/models/teams.py")
ROLES = ("OWNER", "EDITOR", "REVIEWER", "VIEWER")
SIGNED_IN = {"plan_page", "recoverable_form_page", "login_required"}  # decorators
SCOPES = {"allowed", "visible_to", "in_bin", "of", "owned_by"}  # of querysets
WHOSE = {"team", "team_id", "plan", "user", "user_id", "reviewer", "role", "role__in", "deleted_at"}
STANDING = {"editable", "is_guest", "manages"}
PARENTS = {"row", "team"}  # conditions of a lookup
NO_PARTS = {"counts", "open_comments"}  # columns of a plan


@dataclass(frozen=True)
class Line:
    """One permission check in the source code, and the edit that disables it.

    ``was`` is the check's code, and ``now`` is the code that replaces it. ``source`` is the text of
    the whole module after that replacement.
    """

    path: str
    line: int
    was: str
    now: str
    source: str

    def __str__(self) -> str:
        return f"{self.path}:{self.line}: {self.was!r} became {self.now!r}"

    @property
    def module(self) -> str:
        """Return the dotted name of the module that contains the check."""
        return self.path.removesuffix(".py").replace("/", ".")


def permission_lines(root: Path) -> Iterator[Line]:
    """Yield every permission check in the views and in the querysets that they use."""
    views = sorted(str(each.relative_to(root)) for each in (root / "planner/web").rglob("*.py"))
    for path in (*MODELS, *views):
        source = (root / path).read_text()
        starts = [0]
        for line in source.encode().splitlines(keepends=True):
            starts.append(starts[-1] + len(line))
        found = {}
        for node in ast.walk(ast.parse(source)):
            parts = [*_find_checks(node, source), *(_in_dict(node) if path in MODELS else ())]
            for part, now in parts:
                start = starts[part.lineno - 1] + part.col_offset
                end = starts[part.end_lineno - 1] + part.end_col_offset
                found[start, end, now] = part.lineno
        for (start, end, now), line in sorted(found.items()):
            raw = source.encode()
            text = (raw[:start] + now.encode() + raw[end:]).decode()
            yield Line(path, line, raw[start:end].decode(), now, text)


def _find_checks(node: ast.AST, source: str) -> Iterator[tuple[ast.expr, str]]:
    """Yield each permission check in an AST node, with replacement code that disables it."""
    if isinstance(node, ast.FunctionDef):
        for each in node.decorator_list:
            if isinstance(each, ast.Name) and each.id in SIGNED_IN:
                yield each, "(lambda view: view)"
    elif isinstance(node, ast.If) and isinstance(node.body[-1], (ast.Return, ast.Raise)):
        named = {getattr(each, "attr", getattr(each, "id", "")) for each in ast.walk(node.test)}
        if STANDING & named:
            yield node.test, "False"
    elif isinstance(node, ast.Call):
        yield from _in_call(node, source)
    elif isinstance(node, ast.Attribute) and _is_part(node):
        text = ast.get_source_segment(source, node)
        yield node, f"{text}.model._default_manager"
    elif isinstance(node, ast.AnnAssign) and getattr(node.target, "id", "") == "ALLOWED":
        yield from _other_roles(node.value)


def _in_call(node: ast.Call, source: str) -> Iterator[tuple[ast.expr, str]]:
    name = getattr(node.func, "attr", getattr(node.func, "id", ""))
    if name in SCOPES and "user" in (ast.get_source_segment(source, node.args[0]) or ""):
        yield node, f"{ast.get_source_segment(source, node.func.value)}.all()"
    if name in {"open_plan", "_row_or_404", *SCOPES}:
        for each in ast.walk(node):
            if getattr(getattr(each, "value", None), "id", "") == "Action" and each.attr != "READ":
                yield each, "Action.READ"
    if name in {"filter", "get_object_or_404"}:
        for each in node.keywords:
            if each.arg in WHOSE:
                yield each, "**{}"  # valid in place of any keyword argument


def _in_dict(node: ast.AST) -> Iterator[tuple[ast.expr, str]]:
    """Yield each permission filter in a dict literal, with replacement code that drops it."""
    for key, value in (
        zip(node.keys, node.values, strict=True) if isinstance(node, ast.Dict) else ()
    ):
        if isinstance(key, ast.Constant) and key.value in WHOSE:
            place = {"lineno": key.lineno, "col_offset": key.col_offset}
            end = {"end_lineno": value.end_lineno, "end_col_offset": value.end_col_offset}
            yield ast.Constant(None, **place, **end), "**{}"


def _is_part(node: ast.Attribute) -> bool:
    parent = getattr(node.value, "attr", getattr(node.value, "id", ""))
    return parent in PARENTS and node.attr.endswith("s") and node.attr not in NO_PARTS


def _other_roles(table: ast.Dict) -> Iterator[tuple[ast.expr, str]]:
    """Yield edits to the permission table that each grant or revoke one role's access.

    Each edit is a pair of the AST node of a set of roles and the source code that replaces it.
    """
    for able in table.values:
        roles = {each.attr for each in able.args[0].elts}
        for role in ROLES:
            wanted = sorted(roles ^ {role})
            yield able, f"frozenset({{{', '.join(f'Role.{each}' for each in wanted)}}})"
