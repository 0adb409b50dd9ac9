"""Property test that a build plan names no part, feature or command that its plan lacks."""

import re
from dataclasses import replace

import pytest

from planner.engine.core.plan import at_least
from planner.engine.core.running.kept_hosts import kept_hosts
from planner.engine.designer.quick_start import quick_start
from planner.engine.documents.chapters.design.resilience import is_redundant
from planner.engine.documents.chapters.reasoning.assumptions import assumed_values
from tests.documents.corpus import (
    document_named,
    for_distinct_plans,
    plan_named,
    random_answers,
    texts_of,
)

# These chapters report findings and recommend changes, which means naming what is missing.
ADVISORY = ("Summary", "Design decisions", "Findings", "Scope")
# A sentence may also say that something is absent.
DENIAL = re.compile(r"\b(?:no|not|without|never|neither|instead of)\b", re.IGNORECASE)


def since(version):
    return lambda plan: at_least(plan.node_versions[-1], version)


def storage(*types):
    return lambda plan: plan.has_storage(*types) or plan.storage.type is None


def witness(*kinds):
    return lambda plan: plan.quorum.witness is not None and plan.quorum.witness.type in kinds


def nics(plan):
    return [nic for node in plan.nodes for nic in node.nics]


def drives(plan):
    return [drive for node in plan.nodes for drive in node.drives]


def has_jumbo_frames(plan):
    return any((each.mtu or 0) > 1500 for each in (*plan.networks, *nics(plan)))


def has_cache(plan):
    return len({(e.media, e.role) for e in drives(plan)}) > 1 or not drives(plan)


def is_migration(plan):
    return plan.is_vmware_migration


TERMS = {
    r"Storage Spaces Direct|ClusterS2D|[Ss]torage pool": storage("storage_spaces_direct"),
    r"(?<!guest's )iSCSI|\bIQN|\bCHAP\b": storage("iscsi"),
    r"Fibre Channel|WWPN": storage("fibre_channel"),
    # The plan does not say to which storage a kept host is connected today.
    r"\bzon(?:es|ing)\b": lambda plan: storage("fibre_channel")(plan) or kept_hosts(plan),
    r"MPIO|Multipath|mpclaim": storage("iscsi", "fibre_channel", "sas"),
    # A migration also releases the LUNs of VMware's datastores.
    r"\bLUNs?\b": lambda plan: is_migration(plan) or storage("iscsi", "fibre_channel", "sas")(plan),
    r"storage array|the array": lambda plan: (
        is_migration(plan) or plan.storage_types != ("storage_spaces_direct",)
    ),
    r"[Ww]itness disk|[Dd]isk witness": lambda plan: (
        witness("disk")(plan) or any(each.purpose == "witness" for each in plan.storage.volumes)
    ),
    r"[Cc]loud witness|storage account": witness("cloud"),
    r"[Ff]ile share witness|[Ww]itness share": witness("file_share", "usb"),
    r"cache drive": has_cache,
    r"RDMA": lambda plan: any(nic.rdma != "none" for nic in nics(plan)),
    r"RoCE": lambda plan: any(nic.rdma in ("roce", "roce_v2") for nic in nics(plan)),
    r"iWARP": lambda plan: any(nic.rdma == "iwarp" for nic in nics(plan)),
    r"(?<!such as )[Jj]umbo": has_jumbo_frames,
    r"Switch Embedded|\bSET\b": lambda plan: any(team.kind == "set" for team in plan.teams),
    r"LBFO|NetLbfo": lambda plan: any(team.kind == "lbfo" for team in plan.teams),
    r"NIC team|team member": lambda plan: bool(plan.teams),
    r"Network ATC|NetIntent": lambda plan: plan.network_setup == "network_atc",
    r"Virtual Machine Manager|\bVMM\b": lambda plan: (
        "vmm" in (plan.network_setup, plan.operations.management_tool)
        or is_migration(plan)  # as a conversion tool
    ),
    r"\bCNO\b|[Oo]rganizational unit|\bOU\b": lambda plan: plan.directory.mode != "workgroup",
    r"[Cc]onstrained delegation": lambda plan: (
        since("2012")(plan) and plan.live_migration.authentication == "kerberos"
    ),
    r"Cluster-Aware Updating|\bCAU\b|-Cau[A-Z]": lambda plan: (
        since("2012")(plan) and plan.operations.updating in ("cluster_aware", None)
    ),
    r"Server Core": lambda plan: (
        "server_core" in {plan.installation, *map(plan.installation_of, plan.nodes)}
    ),
    r"BitLocker": lambda plan: (
        plan.is_hyper_v_migration
        or plan.moves_from_hosts
        or any(volume.bitlocker for volume in plan.storage.volumes)
    ),
    r"ReFS": lambda plan: any(e.file_system in ("refs", None) for e in plan.storage.volumes),
    r"VMware|vSphere|ESXi|vCenter": is_migration,
    r"other site|site link|each site|both sites": lambda plan: len(plan.sites) > 1 or plan.recovery,
    r"Smart Paging|VHDX|\.vhdx|Get-Iscsi|-Net[A-Z]\w+|-VM(?:Host|Switch)?\b(?!-)|SMB Multi": since(
        "2012"
    ),
    r"[Gg]eneration 2|[Dd]ynamic witness": since("2012r2"),
    r"vmcompute|vmsp\b|[Aa]ctive memory dump|FaultDomain|ClusterGroupSet": since("2016"),
    r"ClusterAffinityRule": since("2022"),
}

# The assumed values describe only the plan's own parts, so they are held to a stricter list.
ASSUMED_TERMS = TERMS | {
    r"\b[Aa]rrays?\b": storage("iscsi", "fibre_channel", "sas"),
    r"[Ff]ile server|[Ff]ile shares": storage("smb"),
    r"[Gg]eneration": since("2012r2"),
    r"(?:second|both|two) (?:Ethernet )?switch": lambda plan: (
        is_redundant(plan, "switch") and len(plan.switches) > 1
    ),
    r"each type": lambda plan: len({each.kind for each in plan.switches}) > 1,
}


def sentences_of(document):
    for section in document.sections:
        if section.title not in ADVISORY:
            for text in texts_of(section.body):
                for sentence in re.split(r"(?<=[.!?])\s+(?=[A-Z])|\n", text):
                    yield section.title, sentence


def users_words(plan):
    """Return a pattern for the texts that the user entered, which may contain any term."""
    texts = {text for text in texts_of(plan) if len(text) > 2 and not text.islower()}
    return re.compile("|".join(map(re.escape, sorted(texts, key=len, reverse=True))))


def misplaced_terms(plan, document):
    absent = re.compile("|".join(term for term, applies in TERMS.items() if not applies(plan)))
    own = users_words(plan)
    return [
        f"{title}: {found[0]!r} in {sentence!r}"
        for title, sentence in sentences_of(document)
        if absent.search(sentence)
        and not DENIAL.search(sentence)
        and (found := absent.search(own.sub("", sentence)))
    ]


def misplaced_assumptions(plan):
    texts = list(texts_of(assumed_values(plan)))
    own = users_words(replace(plan, assumed=()))
    return [
        text
        for term, applies in ASSUMED_TERMS.items()
        for text in texts
        if re.search(term, own.sub("", text)) and not applies(plan)
    ]


@for_distinct_plans
def test_build_plan_names_nothing_that_the_plan_or_its_windows_version_lacks(name):
    assert misplaced_terms(plan_named(name), document_named(name)) == []


@for_distinct_plans
def test_assumed_values_name_nothing_that_the_plan_lacks(name):
    assert misplaced_assumptions(plan_named(name)) == []


@pytest.mark.slow
@pytest.mark.parametrize(
    ("version", "kind", "nics"),
    [("2008r2", "FC", "3 x 1"), ("2016", "SAS", "4 x 10"), ("2019", "SMB", "4 x 25")],
)
def test_assumed_values_fit_the_plan_whichever_of_them_are_confirmed(version, kind, nics):
    """A subject shows the reason for its first unconfirmed value, so every reason can appear."""
    answers = {"windows_server": version, "storage": f"{kind}, 12 TB", "nics": nics, "nodes": 2}
    plan = quick_start(random_answers(0) | answers)

    alone = (replace(plan, assumed=(each,)) for each in plan.assumed if each.sort != "design")

    assert [text for each in alone for text in misplaced_assumptions(each)] == []


def test_terms_are_found_when_a_document_is_checked_against_another_plan():
    old_iscsi, pool = "example:article-3nic-iscsi", "design:switchless_2022"

    found = " ".join(misplaced_terms(plan_named(old_iscsi), document_named(pool)))

    assert "'Storage Spaces Direct' in" in found
    assert "'-Net" in found
