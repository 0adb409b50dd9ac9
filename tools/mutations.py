"""Mutation test of a seeded sample of conditions, comparisons and arithmetic.

    python -m tools.mutations RECORDS --seed 1 --count 24 planner/engine/offers

It needs the lines that each test executes, as ``tools.recorder`` writes them. Each mutant is
written to a copy of the repository, where the tests that execute its line run until one fails.
The everyday tests come first. All must pass without the mutation. A mutant that makes a test hang
counts as caught.

After deleting tests, add ``--earlier``. The mutants then come from the lines that the deleted tests
executed, and those tests get to try each survivor in the earlier checkout.
"""

import argparse
import ast
import filecmp
import os
import random
import re
import select
import shutil
import signal
import subprocess
import sys
import tempfile
from collections import Counter
from collections.abc import Iterator
from pathlib import Path
from typing import NamedTuple

from tools.lost_lines import executed_lines
from tools.recorder import COLLECTION, Record, read_records

ROOT = Path(__file__).resolve().parent.parent
NOT_COPIED = shutil.ignore_patterns(".*", "var")
TESTS_FAILED = 1  # pytest's exit status
MAX_TEST_SECONDS = 300  # The longest test takes about two minutes.
PYTEST = (sys.executable, "-uB", "-m", "pytest", "-q", "-p", "no:cacheprovider")
SWAPPED: dict[type[ast.AST], type] = {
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
    ast.Div: ast.Mult,
    ast.FloorDiv: ast.Mult,
}


class Mutant(NamedTuple):
    path: Path
    line: int
    position: int  # of the node in ``ast.walk``


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("records", type=Path, help="the folder that tools.recorder wrote")
    parser.add_argument("paths", nargs="+", type=Path, help="modules or folders")
    parser.add_argument("--seed", type=int, default=1)
    parser.add_argument("--count", type=int, default=24)
    parser.add_argument(
        "--since", metavar="COMMIT", help="mutate only lines that this commit lacks"
    )
    parser.add_argument("--max-tests", type=int, help="the limit for everyday and for slow tests")
    parser.add_argument("--only", type=int, nargs="+", help="the numbers of mutants to repeat")
    parser.add_argument("--earlier", nargs=2, type=Path, metavar=("RECORDS", "CHECKOUT"))
    options = parser.parse_args()
    paths = [path.resolve().relative_to(ROOT) for path in options.paths]
    candidates = list(_mutants(paths, _lines_at(options.since) if options.since else set()))
    records, deleted = list(read_records(options.records)), []
    if options.earlier:
        earlier_records, checkout = options.earlier
        tests = {record.test for record in records}
        deleted = [record for record in read_records(earlier_records) if record.test not in tests]
        candidates = _reached_by(deleted, candidates, checkout)
    chance = random.Random(options.seed)  # noqa: S311 - no secret
    mutants = chance.sample(candidates, min(options.count, len(candidates)))
    everyday = _everyday_tests()
    with tempfile.TemporaryDirectory() as folder:
        copy = shutil.copytree(ROOT, Path(folder, "present"), ignore=NOT_COPIED)
        if options.earlier:
            earlier_copy = shutil.copytree(checkout, Path(folder, "earlier"), ignore=NOT_COPIED)
        for number, mutant in enumerate(mutants, start=1):
            if options.only and number not in options.only:
                continue
            tests = _tests_of(mutant, records)
            quick = [test for test in tests if test in everyday][: options.max_tests]
            slow = [test for test in tests if test not in everyday][: options.max_tests]
            gone = _tests_of(mutant, deleted)[: options.max_tests]
            if _is_caught(mutant, quick, copy):
                result = "caught by an everyday test"
            elif _is_caught(mutant, slow, copy):
                result = "caught by a slow test"
            elif gone and _is_caught(mutant, gone, earlier_copy):
                result = "CAUGHT ONLY by a deleted test"
            else:
                result = f"SURVIVED {len(quick) + len(slow) + len(gone)} tests"
            change = _mutate(mutant)[1]
            print(f"{number} {result}: {mutant.path}:{mutant.line}: {change}", flush=True)


def _reached_by(records: list[Record], mutants: list[Mutant], checkout: Path) -> list[Mutant]:
    """Return the mutants on the recorded lines, in modules that are the same in ``checkout``."""
    lines = executed_lines(records)
    reached = [mutant for mutant in mutants if mutant.line in lines[str(mutant.path)]]
    modules = {mutant.path for mutant in reached}
    unchanged = {path for path in modules if filecmp.cmp(ROOT / path, checkout / path)}
    return [mutant for mutant in reached if mutant.path in unchanged]


def _is_caught(mutant: Mutant, tests: list[str], copy: Path) -> bool:
    if not tests:
        return False
    (copy / mutant.path).write_text(_mutate(mutant)[0])
    is_caught = fails(tests, copy)
    shutil.copy2(ROOT / mutant.path, copy / mutant.path)
    return is_caught


def _lines_at(commit: str) -> set[str]:
    """Return the lines of all modules at a commit, so that a line that only moved is not new."""
    command = ["git", "grep", "-h", "", commit, "--", "*.py"]
    source = subprocess.check_output(command, cwd=ROOT, text=True)  # noqa: S603 - reads our history
    return {line.strip() for line in source.splitlines()}


def _mutants(paths: list[Path], old_lines: set[str]) -> Iterator[Mutant]:
    for path in paths:
        for module in sorted(path.rglob("*.py")) if path.is_dir() else [path]:
            source = module.read_text()
            tree, lines = ast.parse(source), source.split("\n")
            functions = [node for node in ast.walk(tree) if isinstance(node, ast.FunctionDef)]
            executed = {node for function in functions for node in ast.walk(function)}
            for index, node in enumerate(ast.walk(tree)):
                if node not in executed or not isinstance(node, ast.expr):
                    continue
                if lines[node.lineno - 1].strip() not in old_lines and _swap_operator(node):
                    yield Mutant(module, node.lineno, index)


def _swap_operator(node: ast.AST) -> bool:
    """Replace the node's operator with its closest rival, and return whether it has one."""
    if isinstance(node, ast.Compare) and type(node.ops[0]) in SWAPPED:
        node.ops[0] = SWAPPED[type(node.ops[0])]()
        return True
    if isinstance(node, ast.BoolOp | ast.BinOp) and type(node.op) in SWAPPED:
        node.op = SWAPPED[type(node.op)]()
        return True
    return False


def _mutate(mutant: Mutant) -> tuple[str, str]:
    """Return the module's mutated source, and the expression that has changed."""
    tree = ast.parse(mutant.path.read_text())
    node = list(ast.walk(tree))[mutant.position]
    _swap_operator(node)
    return ast.unparse(tree), ast.unparse(node)


def _tests_of(mutant: Mutant, records: list[Record]) -> list[str]:
    """Return the first case of each test that executes the line, then the second, and so on.

    Tests whose names resemble the module's come first, because they are the most likely to fail.
    """
    module = str(mutant.path)
    tests = {record.test for record in records if mutant.line in record.lines.get(module, ())}
    case_counts: Counter[str] = Counter()
    case_numbers = {}
    for test in sorted(tests - {COLLECTION}):
        function = test.partition("[")[0]
        case_counts[function] += 1
        case_numbers[test] = case_counts[function]
    words = set(re.findall("[a-z]+", str(mutant.path.with_suffix(""))))

    def rank(test: str) -> tuple[int, int]:
        return case_numbers[test], -len(words.intersection(re.findall("[a-z]+", test)))

    return sorted(case_numbers, key=rank)


def _everyday_tests() -> set[str]:
    command = [*PYTEST, "--collect-only"]
    listing = subprocess.check_output(command, cwd=ROOT, text=True)  # noqa: S603 - our own tests
    return set(listing.splitlines())


def fails(tests: list[str], folder: Path, max_seconds: float = MAX_TEST_SECONDS) -> bool:
    """Return whether one of the tests fails, or pytest reports no progress for too long."""
    with subprocess.Popen(  # noqa: S603 - our own tests
        [*PYTEST, "-x", *tests],
        cwd=folder,
        stdout=subprocess.PIPE,
        stderr=subprocess.STDOUT,
        start_new_session=True,
    ) as run:
        assert run.stdout
        output = b""
        try:
            while select.select([run.stdout], [], [], max_seconds)[0]:
                if not (chunk := os.read(run.stdout.fileno(), 65_536)):
                    run.wait()
                    break
                output += chunk
            else:
                return True
        finally:
            if run.returncode is None:  # It hangs, or the user has pressed Ctrl+C.
                os.killpg(run.pid, signal.SIGKILL)
    if run.returncode > TESTS_FAILED:
        raise SystemExit(output.decode(errors="replace"))
    return run.returncode == TESTS_FAILED


if __name__ == "__main__":
    main()
