"""Changes that need no hardware: the automatic fixes, a witness and a domain controller."""

from collections.abc import Iterator, Sequence
from dataclasses import replace
from functools import partial

from planner.engine.analysis.connections.multipath import has_paths_without_mpio
from planner.engine.analysis.failures.room_conditions import assumes_internet_lines
from planner.engine.core.hardware.rooms import rooms_of, site_noun
from planner.engine.core.paths import names_in, with_value
from planner.engine.core.plan import Plan
from planner.engine.core.text.formatting import join_names
from planner.engine.core.text.name_series import next_name
from planner.engine.core.text.subject_labels import subject_label
from planner.engine.designer.stages.rooms import with_witness_outside
from planner.engine.recommendation.change import Option, Outcome, RecommendedChange, Remedy
from planner.engine.rules import Finding
from planner.engine.rules.fixes import FIXES, ChosenFix, Fix, apply_fixes
from planner.engine.schema import DomainController, Witness

WITNESS_FIX = FIXES["propose-witness"]
NOT_RECOMMENDED = frozenset(
    (
        # These give up protection or a feature, which is for the client to decide.
        "bitlocker-off",
        "ntlm-allowed",
        "no-virtual-fibre-channel",
        "no-copy-to-itself",
        # A VM is usually restricted to a node because of a device or a license.
        "any-owner",
        # The model may be what is wrong, and correcting a description buys no processors.
        "cores-of-model",
        # These are part of other remedies.
        WITNESS_FIX.name,
        "second-path",
        "usual-mirror",
    )
)
# These can uncover a fault, such as a single NIC, so they are judged with the changes that follow.
UNCOVERING = frozenset(("join-the-network", "second-cluster-network"))
SET_CAUTION = (
    "A SET team is switch independent. Remove any port channels of its switch ports and create the "
    "virtual switch again, on one drained node at a time. Otherwise, the node can lose its network."
)
NEW_SET_CAUTION = "A SET team is switch independent, so its switch ports need no port channels."
CAUTIONS = {
    **dict.fromkeys(
        ("basic-disk", "gpt", "ntfs", "refs", "large-allocation-unit"),
        "Formatting erases a volume, so its data must move to a new one in the right format.",
    ),
    **dict.fromkeys(
        ("generation-1", "generation-2"),
        "An existing VM cannot change its generation, so it must be created again.",
    ),
    **dict.fromkeys(
        ("vhd", "vhdx", "vhdx-for-this-disk", "file-on-the-volume", "processor-compatibility-on"),
        "An existing VM must be shut down for this.",
    ),
}


def _fix_options(fix: Fix, _: Plan, faults: Sequence[Finding]) -> Iterator[Option]:
    subjects = dict.fromkeys(
        finding.subject for finding in faults if finding.rule.id in fix.resolves
    )
    yield [partial(_apply_fix, fix, tuple(subjects))]


def _apply_fix(fix: Fix, subjects: Sequence[str], plan: Plan) -> Outcome | None:
    fixed = apply_fixes(plan, (ChosenFix(fix, subject) for subject in subjects))
    if not fixed.done:
        return None
    # A whole section, such as "quorum", is not worth naming.
    part_paths = [subject for subject in subjects if len(names_in(subject)) > 1]
    actions = []
    if part_paths:
        actions.append(f"This applies to {join_names(map(subject_label, part_paths))}.")
    if fix.name in CAUTIONS and plan.is_existing:
        actions.append(CAUTIONS[fix.name])
    title = fix.title
    set_teams = {team.name for team in fixed.plan.teams if team.kind == "set"}
    if old_teams := [team for team in plan.teams if team.kind != "set" and team.name in set_teams]:
        title = f"Change {join_names(team.name for team in old_teams)} to a SET team"
        actions = [SET_CAUTION if plan.is_existing else NEW_SET_CAUTION]
    return fixed.plan, RecommendedChange(
        key=fix.name,
        title=title,
        actions=tuple(actions),
        parts=tuple(tuple(names_in(part_path)) for part_path in part_paths),
    )


def _witness_options(plan: Plan, _: Sequence[Finding]) -> Iterator[Option]:
    steps = [_use_usual_witness, _use_share_witness]
    if _disk_must_wait(plan):
        steps.reverse()
    yield from ([step] for step in steps)


def _disk_must_wait(plan: Plan) -> bool:
    """Return whether a new LUN could only follow the restarts for MPIO, which need a witness."""
    return plan.is_existing and has_paths_without_mpio(plan.baseline or plan)


def _use_usual_witness(plan: Plan) -> Outcome | None:
    if (new := WITNESS_FIX.apply(plan, "quorum")) is None:
        return None
    if volume := new.quorum.witness.volume:
        action = f"Present a small LUN of its own ({volume}) to all nodes, and make it the witness."
        return new, RecommendedChange("witness", "Use a disk witness", (action,))
    action = (
        "It needs an Azure storage account, and HTTPS access from every node. Without those, use a "
        "file share outside the cluster."
    )
    change = RecommendedChange("witness", "Use a cloud witness", (action,))
    if assumes_internet_lines(new):
        condition = (
            f"Each {site_noun(plan)} needs its own internet line. With only one line, use a file "
            "share in a third location instead."
        )
        change = replace(change, actions=(action, condition))
    return new, change


def _use_share_witness(plan: Plan) -> Outcome | None:
    site = next((site.name for site in plan.sites if site.witness_only), None)
    witness = Witness(type="file_share", site=site, on_cluster=False, uses_dfs=False)
    action = "Create the share on a server outside the cluster, and enter its path in the plan."
    change = RecommendedChange("witness", "Use a file share witness", (action,))
    if _disk_must_wait(plan):
        reason = "Unlike a new LUN, it can protect quorum while the nodes restart to get MPIO."
        change = replace(change, actions=(action, reason))
    plan = with_value(plan, "quorum/witness", witness)
    if rooms_of(plan):
        condition = "Each room needs its own connection to that server."
        change = replace(change, actions=(*change.actions, condition))
        return with_witness_outside(plan), replace(change, title=f"{change.title} at a third site")
    return plan, change


def _domain_controller_options(*_: object) -> Iterator[Option]:
    yield [_add_domain_controller]


def _add_domain_controller(plan: Plan) -> Outcome:
    """Add a domain controller outside the cluster. It is listed only if the others are."""
    controllers = plan.directory.domain_controllers
    if controllers:
        taken_names = [controller.name for controller in controllers] + [vm.name for vm in plan.vms]
        name = next_name(controllers[-1].name, taken_names)
        site = controllers[0].site
        controllers += (DomainController(name=name, site=site, writable=True, on_cluster=False),)
    directory = replace(
        plan.directory, domain_controllers=controllers, domain_controllers_outside_cluster=True
    )
    return replace(plan, directory=directory), RecommendedChange(
        key="domain-controller",
        title="Run a domain controller outside the cluster",
        actions=("Install DNS on it too, and add it to the nodes' DNS servers.",),
    )


REMEDIES = (
    Remedy((*WITNESS_FIX.resolves, "voters.too-few-for-failures"), _witness_options),
    *(
        Remedy(
            fix.resolves, partial(_fix_options, fix), has_competing_options=fix.name in UNCOVERING
        )
        for fix in FIXES.values()
        if fix.name not in NOT_RECOMMENDED
    ),
    Remedy(
        (
            "directory.cold-start-without-domain-controller",
            "directory.no-domain-controller-outside",
            "directory.domain-controllers-on-one-node",
            "domain_controllers.on-the-share-they-open",
        ),
        _domain_controller_options,
    ),
)
