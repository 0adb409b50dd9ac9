"""Names each of a design's risks for a buyer, and words the common ones as consequences."""

from planner.engine.core.text.formatting import and_list
from planner.engine.documents.proposal.english.change_effects import CHANGES
from planner.engine.documents.proposal.english.words import count_with_noun, sentence
from planner.engine.documents.proposal.facts import Facts
from planner.engine.rules import Level

SLOWER = "VMs may run more slowly while a server is down"
# What a risk means for the client, and the IDs of the rules that report it.
CONSEQUENCES = {
    "some components are single points of failure": (
        "storage.single-controller",
        "survival.one-feed",
        "survival.team-on-one-switch",
        "paths.single-path",
        "paths.one-card",
        "paths.one-switch",
        "single_points.single-nic",
        "single_points.single-switch",
        "network.single-nic",
        "redundancy.shared-card",
        "redundancy.shared-switch",
        "redundancy.one-port",
        "backbone.single-nic",
        "hardware.single-power-feed",
        "reach.array-on-one-switch",
        "smb.single-server",
        "smb.single-nic",
        "iscsi.windows-target",
        "hosted.on-one-node",
    ),
    "there is no second server to take over": ("nodes.too-few-nodes", "nodes.nobody-to-take-over"),
    "there may not be enough capacity for all VMs after a failure": (
        "capacity.vm-fits-lost-nodes-only",
        "capacity.too-little-memory-after-failures",
        "capacity.too-many-vms-per-host-after-failures",
        "fitting.no-place-after-failures",
        "reserve.no-node-may-fail",
        "reserve.no-node-left",
        "reserve.none-for-a-site",
    ),
    SLOWER: ("processors.too-many-vcpus-after-failures",),
    "the storage may run out of space": (
        "storage.array-too-small",
        "pool.too-small",
        "space.volume-overfull",
        "space.no-room-for-unplaced-disks",
        "space.no-room-for-snapshots",
        "space.volume-nearly-full",
    ),
    "your storage does not have enough free space for the planned volumes": (
        "space.array-lacks-free-space",
    ),
    "damage to the only cable route between the two locations would stop the VMs in one of them": (
        "sites.single-route",
    ),
    "all VMs may stop if the location with the only internet line fails": (
        "witness_place.single-internet-line",
    ),
    "Microsoft no longer supports this Windows Server version": ("lifecycle.out-of-support",),
    "support for this Windows Server version ends within a year": ("lifecycle.support-ends-soon",),
    "recovery from an outage may be slow without a domain controller outside the cluster": (
        "directory.no-domain-controller-outside",
    ),
    "the backup arrangements have not been defined": ("operations.no-backup",),
    "the patching process has not been defined": ("operations.no-update-source",),
}
CONSEQUENCE_OF = {rule: text for text, rules in CONSEQUENCES.items() for rule in rules}


def risks(facts: Facts) -> str:
    """Return plain sentences about a design's risks, or "" if it has none."""
    rules = facts.rules(Level.RISK)
    reported = {CONSEQUENCE_OF.get(rule.id) for rule in rules}
    texts = [
        _describe(consequence, facts) for consequence in CONSEQUENCES if consequence in reported
    ]
    other_rules = [rule for rule in rules if rule.id not in CONSEQUENCE_OF]
    if other_rules:
        titles = and_list(f"“{rule.title}”" for rule in other_rules)
        noun = "other technical risk" if texts else "technical risk"
        count = count_with_noun(len(other_rules), noun)
        document = "the as-built documentation" if facts.plan.is_existing else "the build plan"
        if facts.plan.is_change:
            document = f"“{CHANGES}”"
        texts.append(f"We found {count}: {titles}. See {document} for details.")
    return " ".join(texts)


def _describe(consequence: str, facts: Facts) -> str:
    if consequence == SLOWER:
        load = facts.load_with(servers_down=1)
        if load and load.is_only_slower and load.is_enough_today:
            return f"After the planned growth, {consequence}."
    return f"{sentence(consequence)}."
