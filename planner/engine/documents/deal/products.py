"""Names the product that a kind of purchase stands for, and says whether a price is for it.

A backup server of another size is another product, and so is a license for another edition.
"""

from collections.abc import Collection, Iterable
from itertools import zip_longest

from planner.engine.analysis.backup_storage import backup_tb, second_copy_tb
from planner.engine.analysis.capacity.licenses import MIN_CORES
from planner.engine.core.plan import Plan
from planner.engine.core.text.formatting import (
    NARROW,
    and_list,
    format_rounded,
    number,
    storage_size,
)
from planner.engine.documents.deal.kinds import LICENSES, PURCHASES
from planner.engine.documents.deal.needs import needed_lines
from planner.engine.documents.deal.recovery_host import RECOVERY_HOST, recovery_host
from planner.engine.offers.backup_materials import BACKUP_SERVER
from planner.engine.offers.clusters import clusters_of
from planner.engine.offers.other_servers import SERVER_ROLES, other_server
from planner.engine.offers.schema import Price, SidePurchase

PRODUCT_KINDS = (*SERVER_ROLES, *LICENSES)
# Up to version 1.9.0, only the name said what a price was for, unless somebody had changed it.
SIZED_NAMES = (
    f"{BACKUP_SERVER} with at least ",
    f"{BACKUP_SERVER}s with at least ",
    f"{RECOVERY_HOST} for VMs with ",
)


def product_name(kind: SidePurchase, plans: Collection[Plan]) -> str:
    """Return the name of a price line. A server gets a size that suffices for all ``plans``."""
    if kind in LICENSES:
        lines = (line for plan in plans for line in needed_lines(plan)[kind])
        return and_list(dict.fromkeys(line.item for line in lines))
    if kind not in SERVER_ROLES:
        return PURCHASES[kind].name
    sizes = [_size(kind, plan) for plan in plans]
    if kind == "recovery_host":
        name = _host_name(*map(max, zip(*sizes, strict=True)))
    else:
        terabytes = max(sizes, key=sum)
        servers = PURCHASES[kind].name + ("s" if len(terabytes) > 1 else "")
        name = f"{servers} with at least {and_list(map(number, terabytes))} TB usable"
    models = dict.fromkeys(filter(None, (other_server(plan, kind).model for plan in plans)))
    return f"{name} ({' or '.join(models)})" if models else name


def _size(kind: SidePurchase, plan: Plan) -> tuple[float, ...]:
    if kind == "recovery_host":
        return recovery_host(plan) or ()
    terabytes = backup_tb if kind == "backup_server" else second_copy_tb
    return tuple(filter(None, (terabytes(cluster) for _, cluster in clusters_of(plan))))


def _host_name(cores: float, memory_gib: float, disks_gib: float) -> str:
    name = RECOVERY_HOST
    if memory_gib and disks_gib:
        disks = storage_size(disks_gib).replace(NARROW, " ")
        name += f" for VMs with {format_rounded(memory_gib)} GiB of memory and {disks} of disks"
    return name if cores == MIN_CORES else f"{name}, {number(cores)} cores"


def products_of(kind: SidePurchase, plans: Iterable[Plan]) -> tuple[str, ...] | None:
    """Return the value for ``Price.priced_for``, which is None if a kind has only one product."""
    if kind not in PRODUCT_KINDS:
        return None
    return tuple(dict.fromkeys(product_name(kind, [plan]) for plan in plans))


def is_priced_for(line: Price, kind: SidePurchase, plans: Collection[Plan]) -> bool:
    """Return whether a suggested line is still for what the ``plans`` need."""
    products = products_of(kind, plans)
    if products is None:
        return True
    name = product_name(kind, plans)
    if line.priced_for is None:
        return name.startswith(line.name) or not line.name.startswith(SIZED_NAMES)
    return is_same_product(line.name, name) or all(
        any(is_same_product(former, product) for former in line.priced_for) for product in products
    )


def is_same_product(former_name: str, name: str) -> bool:
    """Return whether a name has at most gained a model."""
    return name == former_name or name.startswith(f"{former_name} (")


def is_outgrown(line: Price, kind: SidePurchase, ordered: Plan, current: Plan) -> bool:
    """Return whether an accepted line no longer does. A server that is too large still does."""
    if kind not in needed_lines(current) or is_priced_for(line, kind, [current]):
        return False
    if kind not in SERVER_ROLES:
        return True
    before, after = _size(kind, ordered), _size(kind, current)
    if before == after:  # It has another model, or version 1.9.0 sold it for a former size.
        return line.priced_for is not None or len(line.quantity) == 1
    return any(new > old for old, new in zip_longest(before, after, fillvalue=0))
