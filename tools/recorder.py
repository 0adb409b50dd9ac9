"""A pytest plugin that records each test's duration and the source lines that it executes.

    PYTEST_ADDOPTS="-p tools.recorder --record=FOLDER" bin/test --full

Each line reports itself once per test and then runs at full speed, so recording costs far less
than coverage.py's contexts. Lines that only a child process executes are not recorded.
"""

import json
import os
import sys
import time
from array import array
from collections import defaultdict
from collections.abc import Generator, Iterator, Mapping, Sequence
from compression import zstd
from pathlib import Path
from types import CodeType
from typing import NamedTuple

import pytest

SOURCE_FOLDERS = ("planner", "clusterwright")
TOOL_ID = sys.monitoring.COVERAGE_ID
SUFFIX = ".jsonl.zst"
COLLECTION = ""  # stands for the lines that run before the first test


class Record(NamedTuple):
    test: str
    seconds: float
    lines: Mapping[str, Sequence[int]]  # by the module's path in the repository


def read_records(folder: Path) -> Iterator[Record]:
    paths = sorted(folder.glob(f"*{SUFFIX}"))
    if not paths:
        raise SystemExit(f"{folder} has no records. Create them as CONTRIBUTING.md describes.")
    for path in paths:
        with zstd.open(path, "rt") as file:
            for line in file:
                test, seconds, lines = json.loads(line)
                compact = {sys.intern(name): array("H", numbers) for name, numbers in lines.items()}
                yield Record(test, seconds, compact)


def pytest_addoption(parser: pytest.Parser) -> None:
    parser.addoption("--record", type=Path, metavar="FOLDER", help="where to write the records")


@pytest.hookimpl(tryfirst=True)
def pytest_load_initial_conftests(early_config: pytest.Config) -> None:
    """Start before Django loads, so that the lines that run on import are recorded."""
    if folder := early_config.known_args_namespace.record:
        is_worker = "PYTEST_XDIST_WORKER" in os.environ
        if not is_worker and any(folder.glob(f"*{SUFFIX}")):
            raise pytest.UsageError(f"{folder} already has records. Delete them or choose another.")
        early_config.pluginmanager.register(Recorder(early_config.rootpath, folder))


class Recorder:
    def __init__(self, root: Path, folder: Path) -> None:
        self.root = f"{root}/"
        self.sources = tuple(f"{root}/{name}/" for name in SOURCE_FOLDERS)
        self.executed: list[tuple[CodeType, int]] = []
        folder.mkdir(parents=True, exist_ok=True)
        self.path = folder / f"{os.getpid()}{SUFFIX}"
        events = sys.monitoring.events
        sys.monitoring.use_tool_id(TOOL_ID, "recorder")
        sys.monitoring.register_callback(TOOL_ID, events.PY_START, self._watch)
        sys.monitoring.register_callback(TOOL_ID, events.LINE, self._note)
        sys.monitoring.set_events(TOOL_ID, events.PY_START)

    def _watch(self, code: CodeType, _offset: int) -> object:
        if code.co_filename.startswith(self.sources):
            sys.monitoring.set_local_events(TOOL_ID, code, sys.monitoring.events.LINE)
        return sys.monitoring.DISABLE

    def _note(self, code: CodeType, line: int) -> object:
        self.executed.append((code, line))
        return sys.monitoring.DISABLE

    def _write(self, test: str, seconds: float) -> None:
        """Write what has run since the last record, and make those lines report again."""
        executed, self.executed = self.executed, []
        lines = defaultdict(list)
        functions = {}
        for code, line in executed:
            lines[code.co_filename].append(line)
            functions[id(code)] = code
        for code in functions.values():
            sys.monitoring.set_local_events(TOOL_ID, code, 0)
            sys.monitoring.set_local_events(TOOL_ID, code, sys.monitoring.events.LINE)
        by_module = {name.removeprefix(self.root): numbers for name, numbers in lines.items()}
        record = json.dumps(Record(test, seconds, by_module)) + "\n"
        with self.path.open("ab") as file:
            file.write(zstd.compress(record.encode(), level=1))

    def pytest_collection_finish(self) -> None:
        self._write(COLLECTION, 0)

    @pytest.hookimpl(wrapper=True)
    def pytest_runtest_protocol(self, item: pytest.Item) -> Generator[None, object, object]:
        start = time.perf_counter()
        result = yield
        self._write(item.nodeid, time.perf_counter() - start)
        return result
