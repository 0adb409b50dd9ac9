"""Build steps for the certificates that a node needs in order to run VMs with a virtual TPM."""

from collections.abc import Iterable, Iterator

from planner.engine.core.plan import Plan, at_least
from planner.engine.documents.build_steps.command_line import block, literal
from planner.engine.documents.build_steps.model import Step, each_node, run
from planner.engine.documents.build_steps.name_lists import awaits_nodes
from planner.engine.documents.build_steps.workload.vm_data import shares_tpm_certificates
from planner.engine.documents.content.steps import Caution, Commands

STORE_NAME = "Shielded VM Local Certificates"
SAME_ON_ALL_NODES = f"The {STORE_NAME} store has the same certificates on all nodes."
ASK_PASSWORD = run(
    "$password = Read-Host -AsSecureString -Prompt Password",
    lead="Enter the same password on every node.",
)
ASK_SHARE_PASSWORD = run(*ASK_PASSWORD.lines, lead="Enter the certificates' password.")
SELECT_STORE = f"$store = 'Cert:\\LocalMachine\\{STORE_NAME}'"
# The store does not exist on a node that has never created a virtual TPM.
CREATE_STORE = "if (-not (Test-Path -Path $store)) { New-Item -Path $store }"
# A reinstalled node cannot read a CSV until it has rejoined, and by then it can be given VMs.
SELECT_SHARE = "$folder = <certificate share>"
EXPORT = tuple(
    block(
        "foreach ($certificate in Get-ChildItem -Path $store)",
        (
            '$file = "$folder\\$($certificate.Thumbprint).pfx"',
            "if (Test-Path -Path $file) { continue }",
            "Export-PfxCertificate -Cert $certificate -FilePath $file -Password $password",
        ),
    )
)
IMPORT = tuple(
    block(
        "foreach ($file in Get-ChildItem -Path $folder -Filter '*.pfx')",
        (
            "Import-PfxCertificate -FilePath $file.FullName -CertStoreLocation $store "
            "-Password $password -Exportable",
        ),
    )
)
EXPORT_TO_SHARE = run(
    SELECT_SHARE, SELECT_STORE, CREATE_STORE, *EXPORT, lead="Export the certificates."
)
IMPORT_FROM_SHARE = run(
    SELECT_SHARE, SELECT_STORE, CREATE_STORE, *IMPORT, lead="Import the exported certificates."
)
BEFORE_INSTALLATION = Caution(
    "Reinstalling a node destroys its certificates. Without them, a VM with a virtual TPM cannot "
    "start, even from a backup."
)
BEFORE_DRAIN = (
    Caution("A drain can move a VM with a virtual TPM only to a node that has its certificates."),
    f"Skip this step and the next if no VM has a virtual TPM, or if the {STORE_NAME} store has "
    "the same certificates, with their private keys, on all nodes.",
)


def ask_password(plan: Plan) -> Commands:
    return ASK_SHARE_PASSWORD if awaits_nodes(plan) else ASK_PASSWORD


def share_certificates(plan: Plan) -> Iterator[Step]:
    """Yield the steps that give newly installed nodes each other's certificates, if needed."""
    if not shares_tpm_certificates(plan):
        return
    folder = f"{plan.host.vm_path}\\vTPM certificates" if plan.host.vm_path else None
    select_folder = f"$folder = {literal(folder, 'Path')}"
    yield each_node(
        plan,
        "Share the virtual TPM certificates",
        key="share-tpm-certificates",
        script="Share-TPM-certificates.ps1",
        automatic=True,
        how=(
            Caution("A VM with a virtual TPM starts only on nodes that have its certificates."),
            ask_password(plan),
            "Generate the node's certificates with a temporary VM, and export them.",
        ),
        commands=(
            "New-VM -Name vTPM -Generation 2 -NoVHD",
            "Set-VMKeyProtector -VMName vTPM -NewLocalKeyProtector; Remove-VM -Name vTPM -Force",
            select_folder,
            "New-Item -ItemType Directory -Force -Path $folder",
            SELECT_STORE,
            *EXPORT,
        ),
        expected="The folder contains a .pfx file for each certificate on this node.",
    )
    yield each_node(
        plan,
        "Import certificates from the other nodes",
        key="import-tpm-certificates",
        script="Share-TPM-certificates.ps1",
        how=(
            ask_password(plan),
            run(select_folder, SELECT_STORE, *IMPORT, lead="Import the certificates."),
            "When all nodes have them, back up the folder, store the password securely and "
            "delete the original folder.",
        ),
        expected=SAME_ON_ALL_NODES,
        together=True,
    )


def may_have_certificates(plan: Plan) -> bool:
    """Return whether the plan leaves it possible that VMs have a virtual TPM before the upgrade."""
    old_version = plan.cluster.upgrade_from
    if old_version is None or not at_least(old_version, "2016"):
        return False
    is_tpm_ruled_out = bool(plan.vms) and all(vm.virtual_tpm is False for vm in plan.vms)
    return not is_tpm_ruled_out


def back_up_certificates(plan: Plan) -> Iterator[Step]:
    """Yield the steps that secure the certificates before an upgrade erases the first node."""
    if may_have_certificates(plan):
        yield from secure_certificates(plan)


def secure_certificates(plan: Plan, *, only_drains: bool = False) -> Iterator[Step]:
    yield each_node(
        plan,
        "Back up the virtual TPM certificates",
        key="back-up-tpm-certificates",
        how=(
            *(BEFORE_DRAIN if only_drains else (BEFORE_INSTALLATION,)),
            "Choose a file share outside this cluster that only administrators can read. Keep "
            "its files and their password for as long as you keep the VMs or their backups.",
            ASK_PASSWORD,
            EXPORT_TO_SHARE,
        ),
        verify="Get-ChildItem -Path $store",
        expected="lists the node's certificates, if any. Each has a .pfx file on the share.",
    )
    yield each_node(
        plan,
        "Copy the virtual TPM certificates to every node",
        key="distribute-tpm-certificates",
        how=(ASK_PASSWORD, IMPORT_FROM_SHARE),
        expected=f"Every file is imported without an error. {SAME_ON_ALL_NODES}",
        together=True,
    )


def restore_certificates(plan: Plan, nodes: Iterable[str]) -> Iterator[Step]:
    """Yield the step that returns the certificates to reinstalled nodes before they rejoin."""
    if may_have_certificates(plan):
        yield import_certificates(plan, nodes)


def import_certificates(plan: Plan, nodes: Iterable[str]) -> Step:
    return each_node(
        plan,
        "Restore the virtual TPM certificates",
        key="restore-tpm-certificates",
        nodes=nodes,
        how=(ask_password(plan), IMPORT_FROM_SHARE),
        verify="Get-ChildItem -Path $store",
        expected="lists a certificate for each .pfx file on the share.",
    )
