"""The kinds of purchase that have no piece. A proposal excludes each unless a line supplies it."""

from collections.abc import Callable
from typing import NamedTuple

from planner.engine.core.plan import Plan
from planner.engine.documents.deal import exclusions, interim_licenses
from planner.engine.documents.deal.recovery_host import RECOVERY_HOST
from planner.engine.offers.backup_materials import BACKUP_SERVER, SECOND_BACKUP_SERVER
from planner.engine.offers.clauses import Clause
from planner.engine.offers.licenses import SMALL_PACK
from planner.engine.offers.schema import Group, SidePurchase
from planner.engine.offers.scope_keywords import CONTRADICTED_BY, NO_SERVICE

# The keywords search a line in the form "group: name", such as "services: Install SQL Server".
CABLING = (
    r"(?<!power )\bcabl(e|es|ing)\b(?! management)"
    r"|\boptics\b|transceiver|\b(DAC|AOC)s?\b"
)
MIGRATION_STORAGE = (
    r"(temporary|additional|loan) (storage|capacity|array)|expansion (shelf|enclosure)"
)
MIGRATION_LICENSES = r"windows server.*(for|during) the migration"
DOMAIN_CONTROLLER = r"domain controller"
REPLICATION = (
    r"^(?!services: |.*(backup|veeam|zerto))(?=.*(licen[sc]e|includ))"
    r".*(replication|mirroring|metro ?cluster|peer persistence)"
)
CALS = r"\bCALs?\b|client access"
REMOTE_DESKTOP = r"\bRDS\b|remote desktop"
WINDOWS_SERVER_CALS = rf"^(?!.*({REMOTE_DESKTOP}|SQL|exchange|sharepoint)).*({CALS})"
HARDWARE_SUPPORT = (
    r"(hardware|manufacturer|vendor)('s)? (support|maintenance)"
    r"|warranty extension|extended warranty"
    r"|prosupport|care ?pack|tech ?care|\bNBD\b|next business day"
    r"|^hardware: .*(support|warranty|maintenance)"
)
# This rules out "yearly: SQL Server administration" and "licences: Plug-in for SQL Server".
ONLY_LICENSES = (
    r"^(?!services: |(?!licen.es: )\w+: (?!.*(\bCALs?\b|licen|subscription|standard|enterprise))"
    rf"|\w+: (?!(CAL|licen[sc]e)s? for )((?!SQL|{REMOTE_DESKTOP}).)*\bfor\b)"
)
SQL_CALS = r"\bSQL( Server)?( \d+)?( Standard)?( user| device)? (CAL|client access)"
SECOND_COPY = r"\b(second(ary)?|2nd|off.?site)\b"


class Purchase(NamedTuple):
    """``name`` is that of the price line, and ``phrase`` names the purchase in a sentence.

    ``keywords`` recognize a line that does not say what it ``supplies``. Without such a line, the
    terms have the ``exclusion``, and the first page has the ``note``, which can quote it. A kind
    ``is_entered`` if only a user's figure puts it on the list.
    """

    name: str
    phrase: str
    keywords: str
    unit: str = "piece"
    group: Group = "hardware"
    exclusion: Callable[[Plan], str] = lambda _: ""
    note: str = ""
    is_entered: bool = False


# Most parts are needed only if the client's device lacks them, which a plan does not say.
PARTS: dict[SidePurchase, Purchase] = {
    "chassis": Purchase("Chassis", "server chassis", r"chassis|enclosure"),
    "drives": Purchase(
        "Drive", "additional local drives", r"\b(drive|disk|SSD|HDD|NVMe)s?\b(?! controller)"
    ),
    "power_supplies": Purchase(
        "Power supply", "additional power supplies", r"(?<!uninterruptible )power suppl|\bPSU"
    ),
    "tpm": Purchase("TPM module", "TPM modules", r"\bTPM"),
    "ecc_memory": Purchase("ECC memory kit", "ECC memory kits", r"\bECC\b"),
    "drive_controllers": Purchase(
        "Drive controller", "drive controllers", r"(drive|disk|SAS) controller|pass.?through"
    ),
    "host_ports": Purchase(
        "Host port module", "storage host port modules", r"host port|(port|I/O) module"
    ),
    "memory": Purchase("Memory upgrade", "further memory upgrades", r"memory|\bRAM\b|DIMM"),
    "processors": Purchase("Processor upgrade", "further processor upgrades", r"processor|\bCPU"),
    "gpus": Purchase("GPU", "further GPUs", r"\bGPU"),
    "drive_upgrades": Purchase(
        "Drive upgrade", "further drive upgrades", r"drive upgrade|\b(disk|SSD|HDD|NVMe)"
    ),
    "storage_expansion": Purchase(
        "Storage expansion", "further storage expansions", r"expansion|shelf"
    ),
}
# This rules out lines such as "UPS for the backup server" and "Backup server rail kit".
NO_ACCESSORY = r"(?!.*(server|host) (\w+ )?(kit|upgrade))((?!\bfor\b).)*"
BACKUP_DEVICE = "backup (server|storage|appliance|repository|NAS)"
EQUIPMENT: dict[SidePurchase, Purchase] = {
    "backup_server": Purchase(
        BACKUP_SERVER,
        "the backup server",
        rf"^hardware: (?!.*{SECOND_COPY}){NO_ACCESSORY}{BACKUP_DEVICE}",
        "server",
    ),
    "backup_copy": Purchase(
        SECOND_BACKUP_SERVER,
        "the second backup server",
        r"off.?site.*(backup|cop(y|ies))|backup.*(off.?site|cloud)|cloud backup"
        rf"|^hardware: (?=.*{SECOND_COPY}){NO_ACCESSORY}{BACKUP_DEVICE}",
        "server",
        exclusion=exclusions.off_site_copy,
        is_entered=True,
    ),
    "backup_licenses": Purchase(
        "Backup software",
        "the backup software",
        rf"^(?!hardware: |.*\b[MO]?365\b)(?={CONTRADICTED_BY[Clause.NO_BACKUP]})",
        "VM",
        "licences",
    ),
    "recovery_host": Purchase(
        RECOVERY_HOST,
        "the recovery host",
        rf"^hardware: {NO_ACCESSORY}\b(recovery|replica|DR) (host|server)",
        "server",
    ),
    "recovery_license": Purchase(
        "Windows Server licenses for the recovery host",
        "the recovery host's licenses",
        r"^licen.es: .*\b(recovery|replica|DR) (host|server)",
        "pack",
        "licences",
    ),
}
SOFTWARE: dict[SidePurchase, Purchase] = {
    "windows_cals": Purchase(
        "Windows Server CALs",
        "the Windows Server CALs",
        WINDOWS_SERVER_CALS,
        "CAL",
        "licences",
        exclusions.windows_cals,
        is_entered=True,
    ),
    "rds_cals": Purchase(
        "Remote Desktop CALs",
        "the Remote Desktop CALs",
        rf"{ONLY_LICENSES}.*({REMOTE_DESKTOP})",
        "CAL",
        "licences",
        exclusions.rds_cals,
        is_entered=True,
    ),
    "sql_server": Purchase(
        "SQL Server licenses",
        "the SQL Server licenses",
        rf"{ONLY_LICENSES}.*(?!{SQL_CALS})\bSQL\b",
        "piece",
        "licences",
        exclusions.sql_server,
        is_entered=True,
    ),
    "sql_cals": Purchase(
        "SQL Server CALs",
        "the SQL Server CALs",
        rf"{ONLY_LICENSES}.*\bSQL\b.*({CALS})",
        "CAL",
        "licences",
        exclusions.sql_cals,
        is_entered=True,
    ),
}
WORK: dict[SidePurchase, Purchase] = {
    "recovery_setup": Purchase(
        "Setup of the recovery host, initial replication and failover test",
        "the setup of the replication",
        r"^services: (?!.*(training|workshop))(.*hyper-v replica"
        r"|(?=.*(set.?up|install|implement|configur)).*(disaster recovery|\bDR\b|recovery site))",
        "lump sum",
        "services",
    ),
    "new_vms": Purchase(
        "Creation of new VMs",
        "the creation of the new VMs",
        r"^services: .*(creat|deploy|provision)\w*"
        r"( of| the| an?| one| two| \d+| new)* VMs?\b(?! template)",
        "VM",
        "services",
    ),
}
PURCHASES: dict[SidePurchase, Purchase] = {
    "cables": Purchase(
        "Cables and optical transceivers",
        "cables",
        CABLING,
        "cable",
        exclusion=exclusions.cables,
        note="The price excludes cables and optical transceivers.",
    ),
    "replication_license": Purchase(
        "Array replication license",
        "the array replication license",
        REPLICATION,
        "license",
        "licences",
        exclusions.replication_license,
        "Any license for storage replication costs extra.",
    ),
    "domain_controller": Purchase(
        "Domain controller server and license",
        "a server for the domain controller",
        NO_SERVICE + DOMAIN_CONTROLLER,
        "server",
        exclusion=exclusions.domain_controller,
        note="You also need a server for a domain controller, which is not included.",
    ),
    "migration_storage": Purchase(
        "Additional storage for the migration",
        "additional storage for the migration",
        MIGRATION_STORAGE,
        "lump sum",
        exclusion=exclusions.migration_storage,
        note="Any additional storage for the migration costs extra.",
    ),
    "migration_licenses": Purchase(
        f"{interim_licenses.ITEM}, {SMALL_PACK}",
        "the Windows Server licenses that the first nodes need during the migration",
        MIGRATION_LICENSES,
        "pack",
        "licences",
        exclusions.migration_licenses,
        "You also need to buy {exclusion}.",
    ),
    **EQUIPMENT,
    **SOFTWARE,
    **WORK,
    **PARTS,
    "hardware_support": Purchase(
        "Hardware support",
        "hardware support",
        HARDWARE_SUPPORT,
        exclusion=exclusions.hardware_support,
        is_entered=True,
    ),
}
GOODS = EQUIPMENT | SOFTWARE  # The client provides those that have no price.
ITEMIZED = ("cables", *PARTS)  # One price can cover several lines of the list.
LICENSES: tuple[SidePurchase, ...] = ("recovery_license", *SOFTWARE)
SHARED: tuple[SidePurchase, ...] = (  # by all clusters of a project
    "recovery_host",
    "recovery_license",
    "windows_cals",
    "rds_cals",
    "sql_cals",
)
