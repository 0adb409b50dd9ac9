import pytest

from planner.engine.rules import RULES
from planner.engine.schema import VirtualSan, VmHba
from tests.support.builders import a_node, a_plan, a_vm, an_hba


def host(name, *, direct):
    """Return a node with the virtual SANs A and B, of which ``direct`` have a direct cable."""
    hbas = tuple(
        an_hba(san, kind="fibre_channel", npiv=True, virtual_san=san, direct_cable=san in direct)
        for san in "AB"
    )
    return a_node(name, hbas=hbas)


@pytest.mark.parametrize(
    ("direct", "san", "owners", "is_found"),
    [
        ("AB", "A", (), True),
        ("AB", None, (), True),
        ("A", "A", (), True),
        ("B", "A", (), False),
        ("A", None, (), False),
        ("AB", "A", ("HV02",), False),
        ("", "A", (), False),
    ],
)
def test_virtual_hba_is_blocked_if_its_ports_on_a_possible_owner_are_all_cabled_directly(
    direct, san, owners, is_found
):
    rule = RULES["virtual_fibre_channel.without-fabric"]
    plan = a_plan(
        host("HV01", direct=direct),
        host("HV02", direct=""),
        virtual_sans=(VirtualSan(name="A"), VirtualSan(name="B")),
        vms=(a_vm(hbas=(VmHba(name="Port 1", virtual_san=san),), owners=owners),),
    )

    assert any(rule.check(plan)) is is_found
    assert rule.worst == "blocker"
