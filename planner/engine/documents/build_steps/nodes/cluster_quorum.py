"""Build steps for the cluster disks, the quorum witness and the node votes."""

from collections.abc import Iterator

from planner.engine.core.plan import Plan, at_least
from planner.engine.core.text.formatting import pluralize
from planner.engine.core.text.labels import version_name
from planner.engine.documents.build_steps.command_line import (
    ON,
    Code,
    command,
    literal,
    placeholder,
)
from planner.engine.documents.build_steps.data_file import quorum_data
from planner.engine.documents.build_steps.data_values import Entry, texts
from planner.engine.documents.build_steps.guesses import Guess
from planner.engine.documents.build_steps.model import DESK, Step, once
from planner.engine.documents.build_steps.name_lists import all_names, every_node
from planner.engine.documents.build_steps.plan_terms import (
    BLOCK,
    is_2008r2,
    uses_s2d,
    uses_storage_replica,
)
from planner.engine.documents.build_steps.repetition import for_each
from planner.engine.documents.build_steps.storage.arrays import share_commands
from planner.engine.documents.build_steps.storage.storage_data import disk_data
from planner.engine.documents.content.steps import Caution, Instruction
from planner.engine.schema.fields import Version

MIN_VERSIONS: dict[str, Version] = {"cloud": "2016", "usb": "2019"}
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
}


def quorum(plan: Plan) -> Iterator[Step]:
    if plan.has_storage(*BLOCK):
        yield _add_disks(plan)
    yield from witness(plan)


def witness(plan: Plan) -> Iterator[Step]:
    kind = plan.quorum.witness.type
    if kind is None:
        yield _select_witness("Decide which type of witness the cluster will use.")
        return
    min_version = MIN_VERSIONS.get(kind)
    if min_version and not at_least(plan.oldest_version, min_version):
        yield _select_witness(
            f"The planned witness type requires {version_name(min_version)} or later."
        )
        return
    if kind == "file_share":
        yield create_witness_share(plan)
    yield configure_quorum(plan, quorum_data(plan))


def move_core_group(node: str) -> str:
    """Return the command that moves the core group off a node, given code for the node's name."""
    return (
        f"Get-ClusterNode -Name {node} | Get-ClusterGroup | Where-Object "
        "{ $_.GroupType -eq 'Cluster' } | Move-ClusterGroup"
    )


def _select_witness(how: str) -> Step:
    return once(
        "Select a quorum witness",
        DESK,
        key="select-witness",
        how=how,
        expected="The chosen witness type is supported on the nodes' Windows Server version.",
    )


def _add_disks(plan: Plan) -> Step:
    names = [str(disk["Name"]) for disk in disk_data(plan) if "PassThrough" not in disk]
    # A storage pool has a cluster disk of its own, which must keep its name.
    rename_condition = (
        f"{literal(names, 'label')} -contains $volume.VolumeLabel" if uses_s2d(plan) else "$volume"
    )
    list_disks = "Get-ClusterAvailableDisk"
    if uses_storage_replica(plan):
        list_disks += " -All"
    return once(
        "Add the disks to the cluster",
        key="add-cluster-disks",
        script="Add-cluster-disks.ps1",
        automatic=not uses_storage_replica(plan),
        commands=(
            f"{list_disks} | Add-ClusterDisk",
            r"$disks = Get-WmiObject -Namespace root\MSCluster -Class MSCluster_Resource "
            "-Filter \"Type='Physical Disk'\"",
            *for_each(
                "disk",
                Code("$disks"),
                "$volume = $disk.GetRelated('MSCluster_Disk') | ForEach-Object "
                "{ $_.GetRelated('MSCluster_DiskPartition') }",
                f"if ({rename_condition}) "
                f"{{ (Get-ClusterResource -Name $disk.Name).Name = $volume.VolumeLabel }}",
            ),
        ),
        verify="Get-ClusterResource",
        expected=f"lists {all_names(names) or 'every shared disk'}.",
    )


def create_witness_share(plan: Plan) -> Step:
    path = plan.quorum.witness.path
    name = plan.cluster.name
    domain = plan.directory.domain
    has_computer_object = plan.directory.mode not in ("workgroup", "ad_detached")
    if has_computer_object:
        account = f"the {name or 'cluster'} computer object"
    elif plan.directory.mode == "workgroup":
        account = "a local account on the file server"
    else:
        account = "the nodes' computer accounts"
    is_known = name and domain and not any(isinstance(part, Guess) for part in (name, domain))
    accounts = [f"{domain}\\{name}$"] if has_computer_object and is_known else None
    share = path.rstrip("\\").rpartition("\\")[2] if path else None
    commands = tuple(share_commands(plan, share, accounts))
    grant = f"Grant {account} Full Control of both the share and its folder."
    if commands:
        grant += " The commands are for a Windows file server."
    return once(
        "Create the witness share",
        "the witness file server",
        key="create-witness-share",
        how=(f"Create {path or 'a share'} for this cluster only.", grant),
        commands=commands,
        expected=(
            "The share has at least 5 MB of free space, is not replicated and does not use a DFS "
            "path."
        ),
    )


def configure_quorum(plan: Plan, settings: Entry) -> Step:
    kind = str(settings["Witness"])
    title = "Configure quorum"
    if kind == "none":
        expected = "No witness is configured"
    elif kind == "disk_only":
        expected = "The quorum disk is online"
    else:
        title = "Configure the quorum witness"
        expected = "The witness is online"
    hotfix = ""
    if nodes_without_vote := texts(settings["NoVote"]):
        title += " and node votes"
        if is_2008r2(plan):
            hotfix = "Install hotfix KB2494036, which adds node votes."
        if kind != "disk_only":
            votes = len(plan.nodes) - len(nodes_without_vote)
            expected += f", and {pluralize(votes, 'node has', 'nodes have')} an assigned vote"
    return once(
        title,
        key="configure-quorum",
        script="Set-quorum.ps1",
        automatic=kind != "cloud",
        how=(hotfix, _cloud_note(plan) if kind == "cloud" else INSTRUCTIONS.get(kind, "")),
        commands=(_witness_command(plan, settings), *_vote_commands(settings)),
        expected=f"{expected}.",
    )


def _cloud_note(plan: Plan) -> str:
    return (
        "Enter the name and an access key of the Azure storage account. "
        f"{every_node(plan, 'Every node')} must have TLS 1.2 enabled and be able to reach the "
        "account over HTTPS (port 443). Record the account name for the operations team."
    )


def _witness_command(plan: Plan, settings: Entry) -> str:
    kind = str(settings["Witness"])
    cmdlet = "Set-ClusterQuorum"
    if kind == "cloud":
        name = placeholder("storage account")
        key = placeholder("access key")
        return command(cmdlet, CloudWitness=ON, AccountName=name, AccessKey=key)
    if kind == "file_share_with_account":
        return command(
            cmdlet, FileShareWitness=settings["Place"], Credential=Code("(Get-Credential)")
        )
    old_parameter, new_parameter = PARAMETERS[kind]
    parameter = new_parameter if at_least(plan.oldest_version, "2012r2") else old_parameter
    if kind == "none":
        return command(cmdlet, **{parameter: ON})
    disk_or_share = settings["Place"]
    return command(cmdlet, **{parameter: disk_or_share})


def _vote_commands(settings: Entry) -> Iterator[str]:
    nodes = texts(settings["NoVote"])
    yield from (f"({command('Get-ClusterNode', Name=name)}).NodeWeight = 0" for name in nodes)
    if "Dynamic" in settings:
        yield f"(Get-Cluster).DynamicQuorum = {1 if settings['Dynamic'] else 0}"
