"""Lists the source lines that the tests of an earlier checkout executed, and today's do not.

    python -m tools.lost_lines RECORDS --earlier EARLIER_RECORDS CHECKOUT

Both folders of records come from ``tools.recorder``. A line that has changed since is left out.
"""

import argparse
from collections import defaultdict
from collections.abc import Iterable
from difflib import SequenceMatcher
from pathlib import Path

from tools.recorder import Record, read_records

ROOT = Path(__file__).resolve().parent.parent


def executed_lines(records: Iterable[Record]) -> dict[str, set[int]]:
    lines = defaultdict(set)
    for record in records:
        for module, numbers in record.lines.items():
            lines[module].update(numbers)
    return lines


def present_numbers(earlier: list[str], present: list[str]) -> dict[int, int]:
    """Map the number of each earlier line that still exists to its present number."""
    numbers = {}
    for old, new, size in SequenceMatcher(None, earlier, present).get_matching_blocks():
        numbers |= {old + offset: new + offset for offset in range(1, size + 1)}
    return numbers


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("records", type=Path)
    parser.add_argument(
        "--earlier", nargs=2, type=Path, required=True, metavar=("RECORDS", "CHECKOUT")
    )
    options = parser.parse_args()
    earlier_records, checkout = options.earlier
    executed = executed_lines(read_records(options.records))
    total = lost = 0
    for module, numbers in sorted(executed_lines(read_records(earlier_records)).items()):
        if not (ROOT / module).exists():
            continue
        source = (ROOT / module).read_text().split("\n")
        present = present_numbers((checkout / module).read_text().split("\n"), source)
        remaining = {present[number] for number in numbers if number in present}
        total += len(remaining)
        for number in sorted(remaining - executed[module]):
            lost += 1
            print(f"{module}:{number}: {source[number - 1].strip()}")
    print(f"{lost} of {total} lines are no longer executed.")
    return int(lost > 0)


if __name__ == "__main__":
    raise SystemExit(main())
