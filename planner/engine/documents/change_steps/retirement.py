"""Steps that destroy an emptied cluster, and dispose of what the new one does not use."""

from collections.abc import Iterator

from planner.engine.analysis.failures.volume_state import array_of_volume
from planner.engine.change_plan.work import RetireCluster
from planner.engine.core.plan import Plan
from planner.engine.core.text.formatting import and_list, gib, join_names
from planner.engine.documents.build_steps.command_line import block, literal
from planner.engine.documents.build_steps.migration.hyper_v_migration import (
    OUTSIDE_CONTROLLER,
    RETIRE_HOSTS,
    keeps_controller_outside,
)
from planner.engine.documents.build_steps.migration.waves.access import remove_delegation
from planner.engine.documents.build_steps.migration.waves.methods import uses_move_vm
from planner.engine.documents.build_steps.migration.waves.route import RECORD_FILES
from planner.engine.documents.build_steps.model import DESK, Step, as_unit, once, run
from planner.engine.documents.build_steps.networks.temporary_vlans import remove_temporary_vlans
from planner.engine.documents.build_steps.nodes.erasure import erasure_caution
from planner.engine.documents.build_steps.nodes.processor_mode import after_version_update
from planner.engine.documents.build_steps.nodes.vmm import remove_from_vmm
from planner.engine.documents.build_steps.plan_terms import is_2008r2
from planner.engine.documents.change_steps.replication import replica_version_warning, retire_broker
from planner.engine.documents.change_steps.retired_vms import retire_vms
from planner.engine.documents.change_steps.transition import (
    ALL_VMS,
    RACK,
    STORAGE_TEAM,
    Transition,
    on,
)
from planner.engine.documents.content.steps import Caution

READ_ALL_RECORDS = (
    "$waves = Get-ChildItem -LiteralPath <migration share> | Where-Object { $_.PSIsContainer }",
    *block("$records = foreach ($wave in $waves.FullName)", [f"{RECORD_FILES} | Import-Clixml"]),
    "if (-not $records) { throw 'The migration share has no records.' }",
)


def retire_cluster(change: Transition, work: RetireCluster) -> Iterator[Step]:
    old, new = change.before, change.after
    waves = change.overview.vm_moves
    has_originals = not all(map(uses_move_vm, waves))
    yield from retire_vms(change, work.vms)
    yield _confirm_empty(old, new, has_originals=has_originals)
    if work.arrays:
        yield _list_array_data(work)
    if any(map(uses_move_vm, waves)):
        yield remove_delegation(new)
    yield from retire_broker(change)
    yield from remove_from_vmm(old)
    yield _destroy(old, new, has_originals=has_originals)
    yield _power_off(old, work)
    yield from remove_temporary_vlans(change.overview.temporary_vlans)
    yield once(
        "Remove what the old cluster used",
        "with the client's teams",
        key="clean-up",
        how=_cleanup_actions(old, work, new),
        expected="Every volume of the new cluster is Online with all paths, and so is its witness.",
    )
    yield _erase(work, new, keeps_versions=not all(wave.recreates for wave in waves))


def _confirm_empty(old: Plan, new: Plan, *, has_originals: bool) -> Step:
    listing = "" if is_2008r2(old) else f"{ALL_VMS} | Format-Table ComputerName, Name, State"
    return on(
        old.nodes[0],
        "Confirm that the old cluster is no longer needed",
        "Get the client's written acceptance, and restore a VM from the new cluster's backup.",
        run(listing, "Get-ClusterGroup | Format-Table", lead="List what remains."),
        "Move any VM or role that was missed. Have the client move or give up all other files on "
        "the old volumes, such as templates and ISO files. Look for guests and backup servers that "
        "connect to the old storage themselves.",
        OUTSIDE_CONTROLLER if keeps_controller_outside(new) else "",
        key="confirm-empty",
        expected="Nothing runs there. Any VM that is still listed has its successor on the new "
        "cluster. Do not delete it, because the two may share files."
        if has_originals
        else "Every VM has been moved or deleted.",
    )


def _list_array_data(work: RetireCluster) -> Step:
    arrays = and_list(array.name for array in work.arrays)
    cautions = [
        Caution(f"{name} holds about {gib(amount_gib)} of other data, which no task copies.")
        for name, amount_gib in work.other_data_gib
    ]
    return once(
        "List what remains on the old storage",
        STORAGE_TEAM,
        key="list-array-data",
        how=(
            *cautions,
            f"List all LUNs, shares and snapshots on {arrays}, including unmapped ones.",
            "Have the client move everything that is not a volume of the old cluster, or confirm "
            "in writing that it can be erased.",
        ),
        expected="The list accounts for all used space, and nothing on it is still needed.",
    )


def _require_migrated(*, has_originals: bool) -> Iterator[str]:
    """Stop at a VM that no wave took. A wave leaves any originals off and without a role."""
    if has_originals:
        yield from READ_ALL_RECORDS
        yield from block(
            f"$missed = {ALL_VMS} | Where-Object",
            [
                "$isStarted = $_.State -in 'Running', 'Paused', 'Saved'",
                "$isStarted -or $_.IsClustered -or $_.Id -notin $records.Id",
            ],
        )
    else:
        yield f"$missed = {ALL_VMS}"
    yield 'if ($missed) { throw "Not migrated: $($missed.Name)" }'


def _destroy(old: Plan, new: Plan, *, has_originals: bool) -> Step:
    has_domain = old.directory.mode != "workgroup"
    new_node = literal(new.nodes[0].name, "a new node")
    return on(
        old.nodes[0],
        "Destroy the old cluster",
        Caution("From here on, no VM can move back."),
        "Remove its backup jobs and monitoring, but keep the backups and any virtual TPM "
        "certificates. Remove the roles that are not VMs, such as Cluster-Aware Updating.",
        "In Active Directory, clear “Protect object from accidental deletion” on its computer "
        "object."
        if has_domain
        else "",
        as_unit(
            "$members = Get-ClusterNode | ForEach-Object { $_.Name }",
            f"if ($members -contains {new_node}) {{ throw 'This is the new cluster.' }}",
            *(() if is_2008r2(old) else _require_migrated(has_originals=has_originals)),
            "Disable-ClusterStorageSpacesDirect"
            if old.has_storage("storage_spaces_direct")
            else "",
            "Remove-Cluster -CleanupAD -Force" if has_domain else "Remove-Cluster -Force",
            lead="Destroy it. The commands refuse to run on the new cluster.",
        ),
        key="destroy-cluster",
        expected="Get-Cluster finds no cluster on the old nodes.",
    )


def _power_off(old: Plan, work: RetireCluster) -> Step:
    how = [f"Shut down {join_names(node.name for node in old.nodes)}."]
    if arrays := and_list(array.name for array in work.arrays):
        how.append(f"Check that no host is still connected to {arrays}, and then power off.")
    if switches := and_list(switch.name for switch in work.switches):
        how.append(
            f"Check that no other device and no uplink depends on {switches}, and then power off."
        )
    return once(
        "Turn off the old equipment",
        RACK,
        key=RETIRE_HOSTS,
        how=(*how, "Leave everything cabled until the next backup has run."),
        expected="The VMs, the new cluster's witness and the backups all work without it.",
    )


def _cleanup_actions(old: Plan, work: RetireCluster, new: Plan) -> Iterator[str | Caution]:
    accounts = "" if old.directory.mode == "workgroup" else "computer accounts and "
    yield f"Delete the old nodes' {accounts}DNS records, and the old cluster's DNS record."
    yield "Free their addresses and switch ports. Keep the VLANs that the new cluster uses."
    if old.quorum.witness.type in ("file_share", "cloud"):
        yield (
            "Delete the old cluster's witness data, but no share or storage account that is still "
            "in use."
        )
    if old.has_storage("fibre_channel"):
        yield "Remove the zones of the old nodes, one fabric at a time."
    for key, array in old.array_by_name.items():
        if key not in new.array_by_name or array.runs_on_nodes:
            continue
        names = and_list(
            volume.name for volume in work.volumes if array_of_volume(old, volume) == key
        )
        if old.type_of(array) == "smb":
            yield f"On {array.name}, remove the old computer accounts from the shares' permissions."
            continue
        if names:
            yield Caution(
                f"{array.name} also holds the new cluster's data. Identify the old LUNs by the old "
                "nodes' host group, and never by name alone."
            )
            yield (
                f"Take the LUNs that are still in that group offline ({names}), and delete them "
                "only after another backup has succeeded."
            )
        yield f"Delete the old nodes' host group on {array.name}."


def _erase(work: RetireCluster, new: Plan, *, keeps_versions: bool) -> Step:
    arrays = and_list(array.name for array in work.arrays)
    switches = and_list(switch.name for switch in work.switches)
    return once(
        "Erase the old equipment",
        DESK,
        key="erase-equipment",
        how=(
            erasure_caution("It cannot be undone."),
            "Unplug the old nodes' network and storage cables. Then erase their drives, and reset "
            "their BMCs.",
            f"Erase {arrays} as the vendor describes, once the client has released every listed "
            "LUN and share."
            if arrays
            else "",
            f"Reset {switches} to the factory settings." if switches else "",
            "Record the serial numbers for the disposal.",
            *(replica_version_warning(new) if keeps_versions else ()),
            "Tell the operations team that Update-VMVersion may now be run at each VM's next "
            "shutdown."
            if keeps_versions
            else "",
            after_version_update(new) if keeps_versions else "",
        ),
        expected="The client has a list of the erased devices.",
    )
