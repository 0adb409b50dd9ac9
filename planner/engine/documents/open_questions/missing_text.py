"""Names the values that a plan lacks, and the objects that lack them."""

from collections.abc import Iterable

from planner.engine.core.grouping import by_key
from planner.engine.core.hardware.like_parts import like_subjects
from planner.engine.core.paths import names_in, path
from planner.engine.core.plan import Plan
from planner.engine.core.text.formatting import and_list
from planner.engine.core.text.labels import label, lower_first
from planner.engine.core.text.name_ranges import natural_sorted
from planner.engine.core.text.subject_labels import field_at, subject_label
from planner.engine.documents.prerequisites.model import names_in_sentence

Place = tuple[str, str]  # an object's path and one of its fields

PART_DEPTH = 4  # steps in the path of a device's part, such as nodes/HV01/nics/NIC1

# Classes that occur only once in a plan, so naming the object adds nothing.
SINGLETON_CLASSES = frozenset(
    (
        *("CapacityPolicy", "Cluster", "Directory", "Host", "LiveMigration", "Mpio"),
        *("Operations", "Plan", "Quorum", "Storage", "Witness"),
    )
)
# What to ask for, where a field's label does not work in a sentence.
FIELD_PHRASES = {
    "Node.model": "server model",
    "Node.firmware": "system firmware version",
    "Node.certification": "certification status",
    "Nic.certification": "certification status",
    "Hba.certification": "certification status",
    "StorageArray.certification": "certification status",
    "StorageArray.free_gib": "free capacity",
    "StorageArray.automatic_failover": "failover mode (automatic or manual)",
    "Processor.hardware_virtualization": "hardware virtualization",
    "Processor.dep": "DEP",
    "Network.dhcp": "DHCP use",
    "Network.dns_registration": "DNS registration",
    "Host.domain_controller_role": "domain controller role",
    "Host.remote_registry": "Remote Registry service",
    "Host.automount": "automount",
    "Host.ntlm_blocked": "NTLM policy",
    "Host.antivirus_exclusions": "antivirus exclusions",
    "Mpio.enabled": "use of MPIO",
}


def describe_missing(plan: Plan, places: Iterable[Place]) -> str:
    """List the values with a phrase for each set of objects, such as "memory and NICs for HV03"."""
    subjects_by_phrase: dict[str, set[str]] = {}
    for subject, missing in places:
        class_name, field = field_at(subject, missing)
        phrase = FIELD_PHRASES.get(f"{class_name}.{field}") or lower_first(label(class_name, field))
        subjects = subjects_by_phrase.setdefault(phrase, set())
        if class_name not in SINGLETON_CLASSES and subject not in subjects:
            # A rule may ask about only the first of several identical components.
            subjects.update(filter(None, like_subjects(plan, subject, missing)))

    phrases_by_objects = by_key(
        (_name_objects(sorted(subjects)), phrase) for phrase, subjects in subjects_by_phrase.items()
    )
    return "; ".join(
        f"{and_list(phrases)} for {objects}" if objects else and_list(phrases)
        for objects, phrases in phrases_by_objects.items()
    )


def _name_objects(subjects: list[str]) -> str:
    """Name plan objects in a sentence, such as "HV01 and HV02, and for the NICs on HV03".

    The rules ask about only some of a device's parts, so these are neither named nor counted.
    """
    devices = []
    owners_by_kind: dict[str, list[str]] = {}
    for subject in subjects:
        steps = names_in(subject)
        if len(steps) < PART_DEPTH:
            devices.append(subject_label(subject))
            continue
        *parents, owner, field, _ = steps  # such as "nodes", "HV03", "nics", "NIC1"
        owner_path = path(*parents, owner)
        kind = "interfaces" if field == "interfaces" else label(*field_at(owner_path, field))
        owners_by_kind.setdefault(lower_first(kind), []).append(owner)

    kinds_by_owners = by_key(
        (names_in_sentence(natural_sorted(owners)), kind) for kind, owners in owners_by_kind.items()
    )
    phrases = [f"the {and_list(kinds)} on {owners}" for owners, kinds in kinds_by_owners.items()]
    if devices:
        phrases.insert(0, names_in_sentence(natural_sorted(devices)))
    return ", and for ".join(phrases)
