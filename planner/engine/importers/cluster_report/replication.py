"""Records the VMs that Hyper-V Replica protects as a recovery group."""

from planner.engine.importers.cluster_report.reading import Reading
from planner.engine.importers.cluster_report.vm_devices import ReportedVm

GROUP_NAME = "Replicated VMs"
PRIMARY = ("primary", "1")


def read_replication(reading: Reading) -> None:
    """Add the primary VMs that no group covers. The report has neither objectives nor a target."""
    groups = reading.plan.get("recovery") or []
    if not all(group.get("vms") for group in groups):  # A group without VMs covers all others.
        return
    primaries = set()
    for answers in reading.report.nodes:
        for values in answers.rows("Get-VM") or ():
            if values.folded("ReplicationMode") in PRIMARY:
                name = ReportedVm(answers, values).name
                primaries.add(reading.vms.get(name.casefold(), name).casefold())
    primaries -= {name.casefold() for group in groups for name in group["vms"]}
    names = [vm["name"] for vm in reading.plan["vms"] if vm["name"].casefold() in primaries]
    if not names:
        return
    for group in groups:
        if group["name"].casefold() == GROUP_NAME.casefold():
            group["vms"] = [*group["vms"], *names]
            return
    new_group = {"name": GROUP_NAME, "vms": names, "method": "hyper_v_replica"}
    reading.plan["recovery"] = [*groups, new_group]
