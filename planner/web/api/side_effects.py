"""``Warning`` headers that tell a program about effects of a request that it may not expect."""

from dataclasses import fields, is_dataclass

from django.http import HttpResponse

from planner.engine.core.plan import Plan
from planner.engine.core.text.formatting import and_list, pluralize
from planner.engine.schema import OwnWork
from planner.models import Plan as PlanRow


def warn(response: HttpResponse, text: str) -> None:
    """Add a warning to any earlier ones. ``text`` is not escaped, so it must have no user input."""
    warning = f'299 - "{text}"'
    earlier = response.get("Warning")
    response["Warning"] = f"{earlier}, {warning}" if earlier else warning


def warn_about_role(response: HttpResponse, row: PlanRow, *, was_today: bool) -> None:
    """Warn if a new scenario has made a plan Today, or an ordinary plan again."""
    if row.is_today and not was_today:
        warn(response, f"Plan {row.code} is now Today.")
    elif was_today and not row.is_today:
        warn(response, f"Plan {row.code} is no longer Today and has become an ordinary plan.")


def warn_about_removed_work(
    response: HttpResponse, stored: OwnWork, sent: OwnWork, revision: int
) -> None:
    """Warn if the work that a program ``sent`` lacks items or settings of the stored revision."""
    removed = []
    for field in fields(stored):
        old, new = getattr(stored, field.name), getattr(sent, field.name)
        if not old:
            continue
        if isinstance(old, tuple) and is_dataclass(old[0]):
            names = {item.name.casefold() for item in new}
            if count := sum(item.name.casefold() not in names for item in old):
                removed.append(f"{pluralize(count, 'item')} of work.{field.name}")
        elif not new:
            removed.append(f"work.{field.name}")
    if removed:
        warn(
            response,
            f"This request removed {and_list(removed)}. To undo this, copy the work field from "
            f"revision {revision}.",
        )


def warn_about_removed_facts(
    response: HttpResponse, stored: Plan, sent: Plan, revision: int
) -> None:
    """Warn if a plan lacks stored fields that a program for an earlier version would not send."""
    removed = [
        name
        for name in ("migration", "licenses", "software", "other_servers")
        if getattr(stored, name) and not getattr(sent, name)
    ]
    imported_names = {vm.name for vm in stored.vms if vm.source}
    if any(vm.name in imported_names and not vm.source for vm in sent.vms):
        removed.append("vms[].source")
    if removed:
        warn(
            response,
            f"This request removed {and_list(removed)}. To undo this, copy the values from "
            f"revision {revision}.",
        )
