import pytest

from planner.engine.rules import RULES, Problem
from planner.engine.rules.checks.storage.sas import raid_controller, too_few_ports, unconnected_hbas
from planner.engine.schema import ArrayPort
from tests.support.builders import a_node, a_plan, an_array, an_hba, storage


def on_sas(*ports, nodes=2, hbas=1, switch=None):
    """Return a SAS plan with one array per port count in ``ports`` and ``hbas`` HBAs per node."""
    fitted = tuple(an_hba(f"H{index}", kind="sas") for index in range(hbas))
    arrays = tuple(
        an_array(
            f"SAN0{index}",
            ports=tuple(ArrayPort(name=f"P{port}", switch=switch) for port in range(number)),
        )
        for index, number in enumerate(ports)
    )
    plan = a_plan(*(a_node(f"HV0{index}", hbas=fitted) for index in range(nodes)))
    return storage(plan, type="sas", arrays=arrays)


def test_replicated_sas_array_needs_ports_only_for_nodes_in_its_site():
    port = (ArrayPort(name="P"),)
    east = an_array("EAST", site="East", ports=port, replicates_to="WEST")
    west = an_array("WEST", site="West", ports=port)
    nodes = (a_node("HV01", site="East"), a_node("HV02", site="West"))
    plan = storage(a_plan(*nodes), type="sas", arrays=(east, west))

    assert list(too_few_ports(plan)) == []


@pytest.mark.parametrize(
    ("plan", "expected"),
    [
        (on_sas(4, hbas=2), []),
        (on_sas(2, 2, hbas=2), []),
        (
            on_sas(3, hbas=2),
            [
                (
                    "The nodes have 4 SAS ports in total, but the storage has only 3 ports to "
                    "connect them to."
                )
            ],
        ),
        (on_sas(1, hbas=2), []),
        (on_sas(3, 0, hbas=2), []),
        (on_sas(3, hbas=2, switch="S"), []),
        (on_sas(hbas=2), []),
    ],
    ids=[
        "one array",
        "two arrays",
        "one too few",
        "fewer than nodes",
        "ports of one array open",
        "behind a switch",
        "no array",
    ],
)
def test_more_sas_ports_on_nodes_than_on_arrays_are_reported(plan, expected):
    assert list(unconnected_hbas(plan)) == [Problem("storage", m) for m in expected]


@pytest.mark.parametrize("rule_id", ["sas.too-few-ports", "sas.unconnected-hbas"])
def test_sas_rules_apply_only_to_sas_storage_with_nodes(rule_id):
    assert RULES[rule_id].applies(on_sas()) is True
    assert RULES[rule_id].applies(on_sas(nodes=0)) is False
    assert RULES[rule_id].applies(storage(on_sas(), type="iscsi")) is False


@pytest.mark.parametrize(
    ("model", "private"),
    [
        ("Dell PERC H840", True),
        ("LSI MegaRAID SAS 9286-8e", True),
        ("HPE Smart Array P408e-p", True),
        ("HPE Smart Array E208e-p", False),
        ("LSI Syncro CS MegaRAID 9286-8e", False),
        ("Dell Shared PERC 8", False),
        ("Dell 12Gbps SAS HBA", False),
        (None, False),
    ],
)
def test_non_shared_raid_controller_is_recognized_by_model_name(model, private):
    hba = an_hba("SAS1", kind="sas", model=model)
    plan = storage(a_plan(a_node(hbas=(hba,))), type="sas")

    found = [problem.message for problem in raid_controller(plan)]

    assert found == (
        [f"SAS1 on HV01 appears to be a RAID controller, based on its model name ({model})."]
        if private
        else []
    )
