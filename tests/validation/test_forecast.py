from dataclasses import replace

import pytest

from planner.engine.core.plan import VERSIONS
from planner.engine.rules import check
from planner.engine.schema import Directory, Host, Storage, VirtualSan
from planner.engine.validation.forecast import ExpectedOutcome, forecast
from tests.designs import DESIGNS
from tests.support.builders import a_node, a_plan, an_array, example

SOUND = {name: build() for name, build in DESIGNS.items()}


def lines(plan):
    return {line.test.id: line for line in forecast(plan, check(plan)).lines}


def outcomes(plan, *tests):
    found = lines(plan)
    return tuple(str(found[test].outcome) for test in tests)


@pytest.mark.parametrize("version", VERSIONS)
def test_no_validation_test_is_predicted_to_pass_warn_or_fail_for_empty_plan(version):
    found = forecast(plan := a_plan(windows_server=version), check(plan))

    assert found.counts["pass"] == found.counts["warn"] == found.counts["fail"] == 0
    assert found.counts["undecided"] > 5


@pytest.mark.parametrize("name", sorted(SOUND))
def test_valid_design_has_no_unexpected_predicted_validation_failures_or_warnings(name):
    found = forecast(SOUND[name], check(SOUND[name]))

    said = {(line.test.id, str(line.later or line.outcome)) for line in found.lines}
    complaints = {each for each in said if each[1] in ("fail", "warn", "undecided")}
    assert complaints <= {("STO-14", "warn"), ("HV-02", "undecided")}


def test_predicted_validation_failure_lists_findings_that_cause_it():
    plan = example("broken-everything")

    found = lines(plan)["STO-07"]

    assert found.outcome is ExpectedOutcome.FAIL
    assert [each.rule.id for each in found.findings] == ["host.automount-off"]


def test_validation_result_that_cannot_be_predicted_names_missing_plan_field():
    plan = replace(example("article-fc"), host=Host())

    found = lines(plan)["SYS-08"]

    assert found.outcome is ExpectedOutcome.UNDECIDED
    assert [(each.subject, each.field) for each in found.missing] == [("host", "remote_registry")]


@pytest.mark.parametrize(
    ("kind", "expected"),
    [
        ("fibre_channel", ("live", "warn", "live", "not_run")),
        ("sas", ("live", "live", "live", "not_run")),
        ("smb", ("not_run", "not_run", "live", "not_run")),
        ("storage_spaces_direct", ("not_run", "not_run", "not_run", "undecided")),
        (None, ("undecided",) * 4),
    ],
)
def test_predicted_results_of_storage_validation_tests_depend_on_storage_type(kind, expected):
    plan = a_plan(a_node("HV01"), a_node("HV02"), storage=Storage(type=kind))

    assert outcomes(plan, "STO-05", "STO-14", "STO-04", "S2D-10") == expected


def test_s2d_plan_with_array_also_gets_shared_disk_tests():
    storage = Storage(type="storage_spaces_direct", arrays=(an_array(type="fibre_channel"),))
    plan = a_plan(a_node("HV01"), a_node("HV02"), storage=storage)

    assert outcomes(plan, "STO-05", "STO-14", "S2D-11") == ("live", "warn", "live")


@pytest.mark.parametrize(
    ("mode", "expected"), [("workgroup", "not_run"), ("domain", "undecided"), (None, "undecided")]
)
def test_active_directory_test_is_not_run_in_workgroup(mode, expected):
    plan = a_plan(a_node(), directory=Directory(mode=mode))

    assert outcomes(plan, "SYS-01") == (expected,)


def test_cluster_configuration_test_is_predicted_to_run_only_after_cluster_is_built():
    plan = example("article-fc")
    alone = replace(
        plan,
        quorum=replace(plan.quorum, witness=replace(plan.quorum.witness, type="none")),
    )

    good, bad = lines(plan)["CLU-06"], lines(alone)["CLU-06"]

    assert (good.outcome, good.later) == (ExpectedOutcome.NOT_RUN, ExpectedOutcome.PASS)
    assert (bad.outcome, bad.later) == (ExpectedOutcome.NOT_RUN, ExpectedOutcome.WARN)
    assert [each.rule.id for each in bad.findings] == ["quorum.two-nodes-alone"]


def test_virtual_fibre_channel_test_is_predicted_to_pass_only_if_every_node_has_virtual_san():
    plan = example("fc-8node-2025")
    using = replace(plan, vms=(replace(plan.vms[0], virtual_fibre_channel=True),))
    with_sans = replace(
        using,
        virtual_sans=(VirtualSan(name="SAN A"),),
        nodes=tuple(
            replace(node, hbas=tuple(replace(hba, virtual_san="san a") for hba in node.hbas))
            for node in plan.nodes
        ),
    )
    one_open = replace(with_sans, nodes=(*with_sans.nodes[1:], plan.nodes[0]))
    one_without = replace(with_sans, nodes=(*with_sans.nodes[1:], replace(plan.nodes[0], hbas=())))

    assert outcomes(using, "HV-02") == ("undecided",)
    assert outcomes(with_sans, "HV-02") == ("pass",)
    assert outcomes(one_open, "HV-02") == ("undecided",)
    assert outcomes(one_without, "HV-02") == ("fail",)


def test_mixed_os_versions_fail_unless_cluster_is_being_upgraded():
    plan = example("iscsi-6node-2022")
    old = replace(plan.nodes[0], windows_server="2019")
    mixed = replace(plan, nodes=(old, *plan.nodes[1:]))
    declared = replace(mixed, cluster=replace(plan.cluster, upgrade_from="2019"))

    assert outcomes(plan, "SYS-07") == ("pass",)
    assert outcomes(mixed, "SYS-07") == ("fail",)
    assert outcomes(declared, "SYS-07") == ("live",)


def test_hyper_v_tests_are_absent_before_2012():
    old = forecast(plan := a_plan(a_node(), windows_server="2008r2"), check(plan))
    new = forecast(plan := a_plan(a_node(), windows_server="2012"), check(plan))

    assert old.absent == ("Hyper-V Configuration", "Storage Spaces Direct")
    assert new.absent == ("Storage Spaces Direct",)


def test_predicted_validation_results_as_json_list_every_test_with_reason():
    plan = example("s2d-4node-2022")
    found = forecast(plan, check(plan))

    told = found.as_json()

    assert told["format"] == "cluster-plan-forecast/1"
    assert told["inferred"] is True
    assert sum(told["counts"].values()) == len(told["tests"]) == len(found.lines)
    assert all(row["reasons"] or row["findings"] or row["missing"] for row in told["tests"])


def without(plan, place):
    """Return a copy of the plan with the field at the path ``place`` unset.

    A ``*`` in the path stands for every item of a list, as in ``nodes/*/processor/x64``.
    """
    name, _, rest = place.partition("/")
    value = getattr(plan, name)
    if rest.startswith("*/"):
        return replace(plan, **{name: tuple(without(each, rest[2:]) for each in value)})
    if rest:
        return replace(plan, **{name: without(value, rest)})
    return replace(plan, **{name: () if isinstance(value, tuple) else None})


@pytest.mark.sampled(1)
@pytest.mark.parametrize(
    ("test", "example_name", "place"),
    [
        ("NET-02", "iscsi-6node-2022", "nodes/*/interfaces"),
        ("NET-02", "iscsi-6node-2022", "nodes/*/interfaces/*/address"),
        ("NET-02", "iscsi-6node-2022", "networks/*/dhcp"),
        ("NET-02", "iscsi-6node-2022", "networks/*/subnet"),
        ("NET-03", "iscsi-6node-2022", "nodes/*/interfaces"),
        ("NET-03", "iscsi-6node-2022", "nodes/*/interfaces/*/address"),
        ("HV-02", "fc-8node-2025", "vms/*/virtual_fibre_channel"),
        ("HV-04", "iscsi-6node-2022", "virtual_switches"),
        ("HV-08", "iscsi-6node-2022", "nodes/*/processor/vendor"),
        ("STO-03", "iscsi-6node-2022", "host/smb_bindings"),
        ("STO-08", "iscsi-6node-2022", "storage/volumes"),
        ("STO-08", "iscsi-6node-2022", "storage/volumes/*/file_system"),
        ("S2D-09", "s2d-4node-2022", "edition"),
        ("S2D-09", "s2d-4node-2022", "host/domain_controller_role"),
        ("SYS-04", "iscsi-6node-2022", "host/memory_dump"),
        ("SYS-06", "iscsi-6node-2022", "installation"),
        ("SYS-09", "iscsi-6node-2022", "nodes/*/processor/x64"),
        ("SYS-10", "article-fc", "nodes/*/update_level"),
        ("SYS-12", "iscsi-6node-2022", "host/system_drive"),
    ],
)
def test_unsetting_plan_field_changes_predicted_test_result_from_pass_to_undecided(
    test, example_name, place
):
    plan = example(example_name)

    assert outcomes(plan, test) == ("pass",)
    assert outcomes(without(plan, place), test) == ("undecided",)
