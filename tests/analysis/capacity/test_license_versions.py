from dataclasses import replace

import pytest

from planner.engine.documents.chapters.reasoning.licenses import by_failures
from planner.engine.offers.licenses import license_pieces
from planner.engine.rules.checks.nodes.licensing import guests_newer_than_license
from planner.engine.schema import Processor
from tests.support.builders import a_node, a_plan, a_vm

DATACENTER = "Windows Server Datacenter"


def hosting(guest_os, version="2019", edition="datacenter", **values):
    """Return a plan with one VM and two nodes of 32 cores each."""
    processor = Processor(sockets=2, cores_per_socket=16)
    nodes = (a_node(name, processor=processor) for name in ("HV01", "HV02"))
    plan = a_plan(*nodes, vms=(a_vm("APP", guest_os=guest_os, **values),))
    return replace(plan, windows_server=version, edition=edition)


@pytest.mark.parametrize(
    ("plan", "expected"),
    [
        (hosting("Windows Server 2022"), {(DATACENTER, "2022"): 4}),
        (
            hosting("Windows Server 2025", owners=("HV02",)),
            {(DATACENTER, "2019"): 2, (DATACENTER, "2025"): 2},
        ),
        (hosting("Windows Server 2016", "2012r2"), {(DATACENTER, "2016"): 4}),
        (
            hosting("Windows Server 2016", "2008r2", "enterprise"),
            {("Windows Server Standard", "2016"): 4},
        ),
    ],
    ids=["newer guest", "possible owner", "per core instead of processor", "no Enterprise"],
)
def test_nodes_are_priced_for_the_newest_guest_that_they_may_run(plan, expected):
    assert {(each.model, each.type): n for each, n in license_pieces(plan).items()} == expected
    assert len(list(guests_newer_than_license(plan))) == 1
    assert by_failures(plan).caption.startswith("Core licenses")


@pytest.mark.parametrize(
    "guest_os",
    ["Windows Server 2019", "Windows 11", "Ubuntu 24.04", "Windows Server 2016 or later"],
)
def test_other_guests_need_no_newer_license(guest_os):
    plan = hosting(guest_os)

    assert list(guests_newer_than_license(plan)) == []
    assert {each.type for each in license_pieces(plan)} <= {"2019", ""}


def test_newer_guest_is_reported_only_for_its_possible_owners():
    (found,) = guests_newer_than_license(hosting("Windows Server 2022", owners=("HV02",)))

    assert found.message == (
        "HV02 runs Windows Server 2019 but must be licensed for Windows Server 2022, which is the "
        "guest OS of APP."
    )
