import pytest

from planner.engine.rules import Problem, Unknown
from planner.engine.rules.checks.nodes.certification import (
    certified_for_another_version,
    no_proof,
    not_certified,
    not_looked_up,
)
from planner.engine.schema import Certification
from tests.support.builders import a_nic, a_node, a_plan, an_array, an_hba, certified, storage

NODE = "nodes/HV01"
NIC = "nodes/HV01/nics/NIC1"
HBA = "nodes/HV01/hbas/HBA1"
ARRAY = "storage/arrays/SAN01"


def refused(windows_server=None):
    return Certification(status="not_certified", windows_server=windows_server)


def a_certified_plan(*, node=None, nic=None, hba=None, array=None, **values):
    """Return a plan with one server, NIC, HBA and array, all certified for Windows Server 2019.

    Pass a certification as ``node``, ``nic``, ``hba`` or ``array`` to override that default.
    """
    good = certified("2019")
    server = a_node(
        certification=node or good,
        nics=(a_nic(certification=nic or good),),
        hbas=(an_hba(certification=hba or good),),
    )
    return storage(a_plan(server, **values), arrays=(an_array(certification=array or good),))


PARTS = pytest.mark.parametrize(
    ("part", "subject", "name"),
    [
        ("node", NODE, "Server HV01"),
        ("nic", NIC, "NIC1 on HV01"),
        ("hba", HBA, "HBA1 on HV01"),
        ("array", ARRAY, "Storage array SAN01"),
    ],
    ids=["node", "NIC", "HBA", "array"],
)


def findings(plan):
    """Return the findings of the three certification rules, as one list per rule."""
    return (
        list(not_certified(plan)),
        list(certified_for_another_version(plan)),
        list(not_looked_up(plan)),
    )


@PARTS
def test_uncertified_server_nic_hba_or_array_is_reported(part, subject, name):
    plan = a_certified_plan(**{part: refused("2019")})

    expected = [Problem(subject, f"{name} is not certified for Windows Server 2019.")]
    assert findings(plan) == (expected, [], [])


def test_nic_marked_not_certified_is_reported_even_if_no_windows_version_is_given():
    plan = a_certified_plan(nic=refused())

    expected = [Problem(NIC, "NIC1 on HV01 is not certified for Windows Server 2019.")]
    assert findings(plan) == (expected, [], [])


def test_certification_is_open_question_if_not_certified_status_is_for_other_windows_version():
    plan = a_certified_plan(node=refused("2016"))

    assert findings(plan) == ([], [], [Unknown(NODE, "certification")])


def test_array_must_be_certified_for_every_windows_version_in_use():
    nodes = (a_node("HV01"), a_node("HV02", windows_server="2022"))
    plan = storage(a_plan(*nodes), arrays=(an_array(certification=certified("2019")),))

    assert list(certified_for_another_version(plan)) == [Unknown(ARRAY, "certification")]


@PARTS
@pytest.mark.parametrize("version", ["2016", "2025"])
def test_certification_for_another_version_is_an_open_question(part, subject, name, version):
    plan = a_certified_plan(**{part: certified(version)})

    assert findings(plan) == ([], [Unknown(subject, "certification")], [])


@pytest.mark.parametrize(
    ("name", "shown"), [("nic 2", "nic 2"), ("SMB1", "NIC SMB1"), ("Nickel", "NIC Nickel")]
)
def test_nic_is_called_a_nic_unless_its_name_already_says_so(name, shown):
    plan = a_plan(a_node(nics=(a_nic(name=name, certification=refused()),)))

    (problem,) = not_certified(plan)

    assert problem.message.startswith(f"{shown} on HV01 is not certified")


@pytest.mark.parametrize(("version", "count"), [("2019", 1), ("2016", 0)])
def test_evidence_is_requested_only_for_the_version_in_use(version, count):
    plan = a_plan(a_node(certification=certified(version)), windows_server="2019")

    assert len(list(no_proof(plan))) == count
