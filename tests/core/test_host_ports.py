import pytest

from planner.engine.core.hardware.host_ports import is_direct
from tests.support.builders import an_hba


@pytest.mark.parametrize(
    ("values", "expected"),
    [
        ({"direct_cable": True}, True),
        ({"direct_cable": False, "switch_port": "1"}, False),
        ({"switch_port": "A0"}, True),
        ({"switch": "F", "switch_port": "1"}, False),
        ({}, False),
    ],
)
def test_port_is_directly_cabled_when_marked_so_or_switch_port_is_set_without_switch(
    values, expected
):
    assert is_direct(an_hba(**values)) is expected
