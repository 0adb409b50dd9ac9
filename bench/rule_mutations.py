"""Mutation test that finds the unit tests that a rule module needs besides its example plans.

    python -m bench.rule_mutations planner.rules.checks.storage.iscsi tests.rules.storage.test_iscsi

Each comparison, condition, number, compared string and ``yield`` in the module is mutated in turn,
within this process. If none of the rules' example plans detects the mutation, the unit tests are
run. Tests that are never needed to detect a mutation can be removed.
"""

from __future__ import annotations

import ast
import copy
import gc
import importlib
import inspect
import itertools
import os
import sys
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from types import CodeType, FunctionType, ModuleType
from typing import Any

import django
from _pytest.mark.structures import ParameterSet

os.environ.setdefault("DJANGO_SETTINGS_MODULE", "planner.settings")

SWAPPED: dict[type[ast.AST], type[ast.AST]] = {
    ast.Lt: ast.LtE,
    ast.LtE: ast.Lt,
    ast.Gt: ast.GtE,
    ast.GtE: ast.Gt,
    ast.Eq: ast.NotEq,
    ast.NotEq: ast.Eq,
    ast.Is: ast.IsNot,
    ast.IsNot: ast.Is,
    ast.In: ast.NotIn,
    ast.NotIn: ast.In,
    ast.And: ast.Or,
    ast.Or: ast.And,
    ast.Add: ast.Sub,
    ast.Sub: ast.Add,
    ast.Mult: ast.FloorDiv,
}
Call = Callable[[], object]


def generate_mutants(source: str) -> Iterator[tuple[int, ast.Module]]:
    """Yield a line number and a mutated AST for each possible mutation of the source."""
    tree = ast.parse(source)
    for index, node in enumerate(ast.walk(tree)):
        for change in _changes(node):
            changed = copy.deepcopy(tree)
            change(next(itertools.islice(ast.walk(changed), index, None)))
            yield getattr(node, "lineno", 0), ast.fix_missing_locations(changed)


def _changes(node: ast.AST) -> Iterator[Callable[[Any], None]]:
    if isinstance(node, ast.Compare):
        for index, operator in enumerate(node.ops):
            if type(operator) in SWAPPED:
                yield lambda e, index=index: e.ops.__setitem__(index, SWAPPED[type(e.ops[index])]())
    elif isinstance(node, ast.BoolOp | ast.BinOp) and type(node.op) in SWAPPED:
        yield lambda e: setattr(e, "op", SWAPPED[type(e.op)]())
    elif isinstance(node, ast.If | ast.IfExp):
        yield lambda e: setattr(e, "test", ast.UnaryOp(ast.Not(), e.test))
    elif isinstance(node, ast.comprehension) and node.ifs:
        yield lambda e: e.ifs.clear()
    elif isinstance(node, ast.Constant) and type(node.value) in (int, float):
        yield lambda e: setattr(e, "value", e.value + 1)
    elif isinstance(node, ast.Expr) and isinstance(node.value, ast.Yield | ast.YieldFrom):
        yield lambda e: setattr(e, "value", ast.Constant(value=None))
    for index, _ in enumerate(_texts(node)):
        yield lambda e, index=index: setattr(_texts(e)[index], "value", "x")


def _texts(node: ast.AST) -> list[ast.Constant]:
    """Return the string literals directly inside a comparison or a collection literal."""
    if not isinstance(node, ast.Compare | ast.Set | ast.Tuple | ast.Dict | ast.List):
        return []
    inner = ast.iter_child_nodes(node)
    return [e for e in inner if isinstance(e, ast.Constant) and isinstance(e.value, str)]


def _codes(code: CodeType) -> Iterator[CodeType]:
    yield code
    for each in code.co_consts:
        if isinstance(each, CodeType):
            yield from _codes(each)


@contextmanager
def patch_functions(functions: list[FunctionType], module: CodeType) -> Iterator[bool]:
    """Temporarily replace the code of ``functions`` with their code in the mutated ``module``.

    Yield whether the mutation changed any of these functions.
    """
    codes = {(each.co_qualname, each.co_firstlineno): each for each in _codes(module)}
    before = [each.__code__ for each in functions]
    after = [codes[each.co_qualname, each.co_firstlineno] for each in before]
    for function, code in zip(functions, after, strict=True):
        function.__code__ = code
    try:
        yield before != after
    finally:
        for function, code in zip(functions, before, strict=True):
            function.__code__ = code


def calls_of_tests(module: ModuleType) -> Iterator[tuple[str, Call]]:
    """Yield a (test name, callable) pair for each case of each test in ``module``.

    Tests that need a fixture are skipped.
    """
    for name, function in vars(module).items():
        if name.startswith("test_"):
            sets = [_parameters(mark) for mark in getattr(function, "pytestmark", ())]
            rows = [dict(itertools.chain(*each)) for each in itertools.product(*sets)]
            if set(inspect.signature(function).parameters) == set(rows[0]):
                yield from ((name, lambda f=function, row=row: f(**row)) for row in rows)


def _parameters(mark: Any) -> list[list[tuple[str, object]]]:
    if mark.name != "parametrize":
        return [[]]
    names = mark.args[0].split(",") if isinstance(mark.args[0], str) else list(mark.args[0])
    rows = [
        row.values if isinstance(row, ParameterSet) else row if len(names) > 1 else (row,)
        for row in mark.args[1]
    ]
    return [list(zip(map(str.strip, names), row, strict=True)) for row in rows]


def findings_of_examples(checked: ModuleType) -> Callable[[], Iterator[object]]:
    """Return a generator function that checks the rules of the module ``checked``.

    It runs each rule on the example plans written for that rule, and yields the results.
    """
    from planner.rules import RULES, Problem
    from planner.web.rules.examples import examples
    from tests.rules import test_examples

    shown = [
        (rule, each)
        for rule in RULES.values()
        if inspect.getmodule(rule.check) is checked
        for each in examples()[rule.id]
    ]
    plans = [(rule, each.inapplicable_plan()) for rule, each in shown] + [
        (rule, each.plan(edits, version))
        for rule, each in shown
        for version in each.versions
        for edits in (each.passes, each.fails, each.unknown)
        if isinstance(edits, dict)
    ]

    def evaluate_examples() -> Iterator[object]:
        for rule, plan in plans:
            yield sorted(test_examples.checked(rule, plan))
            applies = rule.applies(plan) is True
            yield applies and [e for e in rule.findings(plan) if isinstance(e, Problem)]

    return evaluate_examples


def select_minimal_tests(needed: dict[str, set[int]]) -> list[str]:
    """Greedily select a few tests that together detect every mutation that any test detects.

    ``needed`` maps each test name to the mutations that the test detects.
    """
    left, kept = set().union(*needed.values()), []
    while left:
        kept.append(max(sorted(needed), key=lambda name: len(needed[name] & left)))
        left -= needed[kept[-1]]
    return kept


def main() -> None:
    """Print the undetected mutations, the tests that are needed and those that are not."""
    django.setup()
    from planner.core.plan import Plan

    checked, tested = map(importlib.import_module, sys.argv[1:3])
    found = findings_of_examples(checked)
    tests = list(calls_of_tests(tested))
    plans = [each for each in gc.get_objects() if type(each) is Plan]
    functions = [
        each
        for each in gc.get_objects()
        if type(each) is FunctionType and each.__code__.co_filename == checked.__file__
    ]

    def outcome(call: Call) -> object:
        for plan in plans:  # clear the results that rule functions cached on the plans
            for key in [key for key in vars(plan) if key.startswith("planner.rules")]:
                del vars(plan)[key]
        try:
            return call()
        except Exception as error:  # noqa: BLE001 - whatever a fault raises is noticed
            return type(error)

    right = list(found())
    tests = [each for each in tests if outcome(each[1]) is None]
    needed: dict[str, set[int]] = {}
    unnoticed, count = [], 0
    for line, tree in generate_mutants(inspect.getsource(checked)):
        with patch_functions(functions, compile(tree, str(checked.__file__), "exec")) as differs:
            count += differs
            if (
                not differs
                or outcome(lambda: all(map(lambda a, b: a == b, found(), right))) is not True
            ):
                continue
            noticed = {name for name, call in tests if outcome(call) is not None}
        for name in noticed:
            needed.setdefault(name, set()).add(count)
        unnoticed += [] if noticed else [line]
    kept = select_minimal_tests(needed)
    print(f"{checked.__name__}: {count} changes, unnoticed in lines {sorted(unnoticed)}")
    print("needed:", *kept)
    print("not needed:", *sorted({name for name, _ in tests} - set(kept)))


if __name__ == "__main__":
    main()
