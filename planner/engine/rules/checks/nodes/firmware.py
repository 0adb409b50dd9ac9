"""Rules about node firmware security: Secure Boot and the TPM."""

from collections.abc import Iterator

from planner.engine.core.editing.assumptions import is_assumed
from planner.engine.core.paths import path
from planner.engine.core.plan import Plan, at_least
from planner.engine.rules.base import Level, Problem, Unknown, rule, since
from planner.engine.rules.facts import source


def may_use_secure_boot(plan: Plan) -> bool:
    """Return whether any node runs Windows Server 2016 or later, to which these rules apply."""
    return any(at_least(plan.version_of(node), "2016") for node in plan.nodes)


@rule(
    since("2016", Level.ADVICE),
    title="Node without Secure Boot",
    why=(
        "Secure Boot protects the host from rootkits by verifying the signature of each boot "
        "component, and it is part of Microsoft's recommended baseline for all servers."
    ),
    remedy="Enable Secure Boot in UEFI mode before you install Windows.",
    source=source("W-SECCORE"),
    facts=("SEC-06",),
    applies=may_use_secure_boot,
)
def no_secure_boot(plan: Plan) -> Iterator[Problem | Unknown]:
    for node in plan.nodes:
        version = plan.version_of(node)
        subject = path("nodes", node.name)
        if not at_least(version, "2016"):
            continue
        if node.secure_boot is None:
            yield Unknown(subject, "secure_boot")
        elif not node.secure_boot:
            yield Problem(subject, f"Secure Boot is not enabled on {node.name}.", version)


@rule(
    since("2016", Level.ADVICE),
    title="Node without a TPM",
    why=(
        "A TPM provides hardware-backed storage for keys, which BitLocker and attestation use. TPM "
        "2.0 is part of Microsoft's recommended baseline for all servers."
    ),
    remedy="Install a TPM 2.0 module in the node, and enable the TPM in the firmware.",
    source=source("W-SECCORE"),
    facts=("SEC-06",),
    applies=may_use_secure_boot,
)
def no_tpm(plan: Plan) -> Iterator[Problem | Unknown]:
    for node in plan.nodes:
        version = plan.version_of(node)
        subject = path("nodes", node.name)
        if not at_least(version, "2016"):
            continue
        if node.tpm is None:
            yield Unknown(subject, "tpm")
        elif node.tpm == "none":
            yield Problem(subject, f"{node.name} has no TPM.", version)


def _runs_with_secure_boot(plan: Plan) -> bool:
    """Return whether a node of a running cluster is known to use Secure Boot."""
    return plan.is_existing and any(
        node.secure_boot and not is_assumed(plan, "nodes", node.name, "secure_boot")
        for node in plan.nodes
    )


@rule(
    Level.ADVICE,
    title="Secure Boot certificates not updated",
    why=(
        "Microsoft's 2011 certificates began to expire in June 2026, which weakens Secure Boot. "
        "Windows Server does not receive their replacements automatically."
    ),
    remedy="Install the 2023 Secure Boot certificates on the nodes and in generation 2 VMs.",
    source=source("M-SECUREBOOT"),
    facts=("SEC-07",),
    applies=_runs_with_secure_boot,
)
def old_secure_boot_certificates(plan: Plan) -> Iterator[Problem | Unknown]:
    if plan.host.secure_boot_2023 is None:
        yield Unknown("host", "secure_boot_2023")
    elif not plan.host.secure_boot_2023:
        yield Problem("host", "The 2023 Secure Boot certificates are not installed on all nodes.")
