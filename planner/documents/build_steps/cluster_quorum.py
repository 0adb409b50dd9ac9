"""Build steps for the cluster disks, the quorum witness and the node votes."""

from collections.abc import Iterator

from planner.core.formatting import pluralize
from planner.core.labels import version_name
from planner.core.plan import Plan, at_least
from planner.documents.build_steps.command_line import ON, Code, command, literal, placeholder
from planner.documents.build_steps.data_file import quorum_data
from planner.documents.build_steps.data_values import Entry, texts
from planner.documents.build_steps.model import DESK, Step, once
from planner.documents.build_steps.name_lists import all_names
from planner.documents.build_steps.plan_terms import (
    BLOCK,
    is_2008r2,
    uses_s2d,
    uses_storage_replica,
)
from planner.documents.build_steps.repetition import for_each
from planner.documents.build_steps.storage import share_commands
from planner.documents.build_steps.storage_data import disk_data
from planner.documents.content.steps import Caution, Instruction
from planner.schema.fields import Version

SINCE: dict[str, Version] = {"cloud": "2016", "usb": "2019"}
# The Set-ClusterQuorum parameter for each witness type, before 2012 R2 and from then on.
PARAMETERS = {
    "none": ("NodeMajority", "NoWitness"),
    "disk": ("NodeAndDiskMajority", "DiskWitness"),
    "disk_only": ("DiskOnly", "DiskOnly"),
    "file_share": ("NodeAndFileShareMajority", "FileShareWitness"),
}
INSTRUCTIONS: dict[str, Instruction] = {
    "disk_only": Caution("If the quorum disk fails, the entire cluster stops."),
    "file_share_with_account": "Enter an account from the device that hosts the witness share.",
    "cloud": (
        "Enter the name and an access key of the Azure storage account. Every node must have TLS "
        "1.2 enabled and be able to reach the account over HTTPS (port 443). Record the account "
        "name for the operations team."
    ),
}


def quorum(plan: Plan) -> Iterator[Step]:
    kind = plan.quorum.witness.type
    if plan.has_storage(*BLOCK):
        yield _add_disks(plan)
    if kind is None or (kind in SINCE and not at_least(plan.oldest_version, SINCE[kind])):
        yield once(
            "Select a quorum witness",
            DESK,
            key="select-witness",
            how=f"The planned witness type requires {version_name(SINCE[kind])} or later."
            if kind
            else "Decide which type of witness the cluster will use.",
            expected="The chosen witness type is supported on the nodes' Windows Server version.",
        )
        return
    if kind == "file_share":
        yield _create_share(plan)
    yield _configure(plan, quorum_data(plan))


def _add_disks(plan: Plan) -> Step:
    names = [str(disk["Name"]) for disk in disk_data(plan) if "PassThrough" not in disk]
    # A storage pool has a cluster disk of its own, which must keep its name.
    is_planned = (
        f"{literal(names, 'label')} -contains $volume.VolumeLabel" if uses_s2d(plan) else "$volume"
    )
    return once(
        "Add the disks to the cluster",
        key="add-cluster-disks",
        script="Add-cluster-disks.ps1",
        automatic=not uses_storage_replica(plan),
        commands=(
            f"Get-ClusterAvailableDisk{' -All' * uses_storage_replica(plan)} | Add-ClusterDisk",
            r"$disks = Get-WmiObject -Namespace root\MSCluster -Class MSCluster_Resource "
            "-Filter \"Type='Physical Disk'\"",
            *for_each(
                "disk",
                Code("$disks"),
                "$volume = $disk.GetRelated('MSCluster_Disk') | ForEach-Object "
                "{ $_.GetRelated('MSCluster_DiskPartition') }",
                f"if ({is_planned}) "
                f"{{ (Get-ClusterResource -Name $disk.Name).Name = $volume.VolumeLabel }}",
            ),
        ),
        verify="Get-ClusterResource",
        expected=f"lists {all_names(names) or 'every shared disk'}.",
    )


def _create_share(plan: Plan) -> Step:
    path, name, domain = plan.quorum.witness.path, plan.cluster.name, plan.directory.domain
    has_object = plan.directory.mode not in ("workgroup", "ad_detached")
    if has_object:
        account = f"the {name or 'cluster'} computer object"
    elif plan.directory.mode == "workgroup":
        account = "a local account on the file server"
    else:
        account = "the nodes' computer accounts"
    accounts = [f"{domain}\\{name}$"] if has_object and name and domain else None
    share = path.rstrip("\\").rpartition("\\")[2] if path else None
    commands = tuple(share_commands(plan, share, accounts))
    return once(
        "Create the witness share",
        "the witness file server",
        key="create-witness-share",
        how=(
            f"Create {path or 'a share'} for this cluster only.",
            f"Grant {account} Full Control of both the share and its folder."
            + (" The commands are for a Windows file server." if commands else ""),
        ),
        commands=commands,
        expected=(
            "The share has at least 5 MB of free space, is not replicated and does not use a DFS "
            "path."
        ),
    )


def _configure(plan: Plan, data: Entry) -> Step:
    kind, without_vote = str(data["Witness"]), texts(data["NoVote"])
    hotfix = "Install hotfix KB2494036, which adds node votes." * (
        bool(without_vote) and is_2008r2(plan)
    )
    votes = len(plan.nodes) - len(without_vote)
    state = {"none": "No witness is configured", "disk_only": "The quorum disk is online"}
    voters = f"{pluralize(votes, 'node')} {'has' if votes == 1 else 'have'} an assigned vote"
    return once(
        ("Configure quorum" if kind in state else "Configure the quorum witness")
        + (" and node votes" if without_vote else ""),
        key="configure-quorum",
        script="Set-quorum.ps1",
        automatic=kind != "cloud",
        how=(hotfix, INSTRUCTIONS.get(kind, "")),
        commands=(_witness_command(plan, data), *_vote_commands(data)),
        expected=state.get(kind, "The witness is online")
        + ("." if kind == "disk_only" or not without_vote else f", and {voters}."),
    )


def _witness_command(plan: Plan, data: Entry) -> str:
    kind, cmdlet = str(data["Witness"]), "Set-ClusterQuorum"
    if kind == "cloud":
        name, key = placeholder("storage account"), placeholder("access key")
        return command(cmdlet, CloudWitness=ON, AccountName=name, AccessKey=key)
    if kind == "file_share_with_account":
        return command(cmdlet, FileShareWitness=data["Place"], Credential=Code("(Get-Credential)"))
    parameter = PARAMETERS[kind][at_least(plan.oldest_version, "2012r2")]
    return command(cmdlet, **{parameter: data.get("Place", ON)})


def _vote_commands(data: Entry) -> Iterator[str]:
    nodes = texts(data["NoVote"])
    yield from (f"({command('Get-ClusterNode', Name=name)}).NodeWeight = 0" for name in nodes)
    if "Dynamic" in data:
        yield f"(Get-Cluster).DynamicQuorum = {1 if data['Dynamic'] else 0}"
