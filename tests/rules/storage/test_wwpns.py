from planner.engine.rules.checks.storage.wwpns import duplicate
from planner.engine.schema import ArrayPort
from tests.support.builders import a_node, a_plan, an_array, an_hba, storage

ZEROS = ":".join(["00"] * 8)
TWO = "10:00:00:62:0b:00:01:02"


def on_fc(*hbas, port=TWO, **values):
    array = an_array(ports=(ArrayPort(name="A1", wwpn=port),))
    plan = a_plan(a_node(hbas=hbas))
    return storage(plan, **{"type": "fibre_channel", "arrays": (array,), **values})


def test_duplicate_wwpn_rule_ignores_missing_zero_and_sas_wwpns():
    plan = on_fc(
        an_hba(),
        an_hba("HBA2"),
        an_hba("HBA3", wwpn=ZEROS),
        an_hba("HBA4", wwpn=ZEROS),
        an_hba("SAS", kind="sas", wwpn=TWO),
    )

    assert list(duplicate(plan)) == []
