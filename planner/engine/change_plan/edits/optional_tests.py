"""The tests that a consultant can leave out, and what the client then accepts."""

from dataclasses import dataclass

from planner.engine.analysis.spare_lun import is_usual_omission
from planner.engine.change_plan.work import FullValidation, Validate, Work
from planner.engine.core.text.formatting import and_list

SWITCH_TEST = "validate.switches"
STORAGE_TEST = "validate.storage"


@dataclass(frozen=True, slots=True)
class OptionalTest:
    """A whole task or a part of one. It is left out if it has a ``reason``."""

    key: str
    name: str
    consequence: str
    reason: str = ""

    @property
    def statement(self) -> str:
        return f"The {self.name} is left out."

    @property
    def is_usual(self) -> bool:
        return is_usual_omission(self.reason)


def optional_tests(key: str, work: Work) -> tuple[OptionalTest, ...]:
    """Return what can be left out of the task with this key and work."""
    tests = []
    if isinstance(work, FullValidation):
        consequence = (
            "A full validation stops VMs to test the disks that they use. "
            f"Microsoft asks for it after {and_list(work.causes)}, and may require it before "
            "helping with a support case. A fault in those disks may go unnoticed until a failover."
        )
        tests.append(OptionalTest(key, "full validation", consequence))
    if isinstance(work, Validate) and work.tests_storage:
        consequence = "A faulty storage path or reservation may go unnoticed until a failover."
        tests.append(OptionalTest(STORAGE_TEST, "storage test on a spare LUN", consequence))
    if isinstance(work, Validate) and work.tested_switches:
        consequence = "A cabling mistake may go unnoticed until a switch fails, and then stop VMs."
        tests.append(OptionalTest(SWITCH_TEST, "switch failure test", consequence))
    return tuple(tests)
