"""Changes that need no hardware: the automatic fixes, a witness and a domain controller."""

from collections.abc import Iterator, Sequence
from dataclasses import replace
from functools import partial

from planner.core.formatting import join_names
from planner.core.name_series import next_name
from planner.core.paths import names_in, with_value
from planner.core.plan import Plan
from planner.core.subject_labels import subject_label
from planner.recommendation.change import Changed, Option, Purchase, RecommendedChange, Remedy
from planner.rules import Finding
from planner.rules.fixes import FIXES, ChosenFix, Fix, apply_fixes
from planner.schema import DomainController, Witness

WITNESS = FIXES["propose-witness"]
NOT_RECOMMENDED = frozenset(
    (
        # These give up protection or a feature, which is for the client to decide.
        *("bitlocker-off", "ntlm-allowed", "no-virtual-fibre-channel", "no-copy-to-itself"),
        # A VM is usually restricted to a node because of a device or a license.
        "any-owner",
        # These are part of other remedies.
        *(WITNESS.name, "second-path", "usual-mirror"),
    )
)
CAUTIONS = {
    **dict.fromkeys(
        ("basic-disk", "gpt", "ntfs", "refs", "large-allocation-unit"),
        "On an existing volume, this erases the data. Move the VMs to another volume first.",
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
    yield [partial(_fixed, fix, tuple(subjects))]


def _fixed(fix: Fix, subjects: Sequence[str], plan: Plan) -> Changed:
    fixed = apply_fixes(plan, (ChosenFix(fix, subject) for subject in subjects))
    if not fixed.done:
        return None
    items = [subject for subject in subjects if "/" in subject]
    place = f"This applies to {join_names(map(subject_label, items))}." if items else ""
    actions = tuple(filter(None, (place, CAUTIONS.get(fix.name))))
    upgraded = sum(
        fixed.plan.edition_of(new) != plan.edition_of(old)
        for old, new in zip(plan.nodes, fixed.plan.nodes, strict=True)
    )
    licenses = (
        (Purchase(upgraded, "Windows Server Datacenter licenses for one node"),) if upgraded else ()
    )
    parts = tuple(tuple(names_in(item)) for item in items)
    return fixed.plan, RecommendedChange(fix.name, fix.title, actions, licenses, parts)


def _usual_witness(plan: Plan) -> Changed:
    if (new := WITNESS.apply(plan, "quorum")) is None:
        return None
    if volume := new.quorum.witness.volume:
        action = f"Present a small LUN of its own ({volume}) to all nodes, and make it the witness."
        return new, RecommendedChange("witness", "Use a disk witness", (action,))
    action = (
        "It needs an Azure storage account, and HTTPS access from every node. Without those, use a "
        "file share outside the cluster."
    )
    return new, RecommendedChange("witness", "Use a cloud witness", (action,))


def _share_witness(plan: Plan) -> Changed:
    site = next((site.name for site in plan.sites if site.witness_only), None)
    witness = Witness(type="file_share", site=site, on_cluster=False, uses_dfs=False)
    action = "Create the share on a server outside the cluster, and enter its path in the plan."
    change = RecommendedChange("witness", "Use a file share witness", (action,))
    return with_value(plan, "quorum/witness", witness), change


def _outside_controller(plan: Plan) -> Changed:
    controllers = plan.directory.domain_controllers
    if controllers:
        name = next_name(
            controllers[-1].name,
            [domain_controller.name for domain_controller in controllers]
            + [vm.name for vm in plan.vms],
        )
        controllers += (
            DomainController(name=name, site=controllers[0].site, writable=True, on_cluster=False),
        )
    directory = replace(
        plan.directory, domain_controllers=controllers, domain_controllers_outside_cluster=True
    )
    return replace(plan, directory=directory), RecommendedChange(
        "domain-controller",
        "Run a domain controller outside the cluster",
        ("Install DNS on it too, and add it to the nodes' DNS servers.",),
        (
            Purchase(
                1, "Small server with a Windows Server license, unless the client has a spare host"
            ),
        ),
    )


REMEDIES = (
    Remedy(
        (*WITNESS.resolves, "voters.too-few-for-failures"),
        lambda *_: ([_usual_witness], [_share_witness]),
    ),
    *(
        Remedy(fix.resolves, partial(_fix_options, fix))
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
        lambda *_: ([_outside_controller],),
    ),
)
