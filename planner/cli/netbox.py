"""The ``netbox`` command, which exports a plan to NetBox as CSV files or over its REST API."""

import argparse
import os
import sys
from collections.abc import Iterable, Iterator
from dataclasses import replace
from functools import partial
from typing import TYPE_CHECKING

from planner.cli.files import UnusableError, read_plan, write_output
from planner.engine.core.plan import Plan

if TYPE_CHECKING:
    from planner.engine.documents.netbox.rest import NetBox
    from planner.engine.documents.netbox.result import ObjectChange, Result

TOKEN = "NETBOX_TOKEN"  # noqa: S105 - its name in the environment
MAX_LINES, MAX_NAMES = 20, 4  # anything beyond these limits is only counted


def add_netbox_options(command: argparse.ArgumentParser) -> None:
    command.add_argument(
        "file", metavar="FILE", help="plan file to export, or - to read from standard input"
    )
    command.add_argument(
        "-o",
        "--output",
        metavar="OUT.zip",
        help="write a ZIP archive of .csv files that you can import into NetBox",
    )
    command.add_argument(
        "--all",
        action="store_true",
        help=(
            "with -o, also export tenants, racks, clusters and VMs (useful if your NetBox "
            "instance holds data for multiple clients)"
        ),
    )
    command.add_argument(
        "--url",
        help=(
            "URL of the NetBox instance to update. Changes are previewed and then applied after "
            f"you confirm them. The API token is read from ${TOKEN}."
        ),
    )
    command.add_argument(
        "--apply", action="store_true", help="apply the changes without asking for confirmation"
    )
    command.add_argument(
        "--delete",
        action="store_true",
        help="also delete NetBox objects that are no longer in the plan",
    )
    command.add_argument(
        "--former-title",
        metavar="TITLE",
        help="previous title of the plan, if it has been renamed since the last export to NetBox",
    )
    command.add_argument(
        "--base-unit",
        type=int,
        choices=(1000, 1024),
        default=1000,
        help="value of RAM_BASE_UNIT and DISK_BASE_UNIT in your NetBox instance (default: 1000)",
    )
    command.add_argument(
        "--date",
        metavar="YYYY-MM-DD",
        help="has no effect on NetBox exports",
    )


def run_netbox(options: argparse.Namespace) -> int:
    """Export devices, cables, VLANs, IP addresses and VMs to NetBox, directly or as .csv files."""
    if not options.url and not options.output:
        raise UnusableError("specify a NetBox URL with --url or an output file with -o")
    if options.output:
        from planner.engine.documents.netbox.files import netbox_zip  # keeps startup fast

        archive = netbox_zip(
            read_plan(options.file), every=options.all, base_unit=options.base_unit
        )
        write_output(options.output, archive)
    return _write_to_netbox(options) if options.url else 0


def _write_to_netbox(options: argparse.Namespace) -> int:
    """Update NetBox over its REST API. Return exit code 1 if anything cannot be written."""
    from planner.engine.documents.netbox.rest import NetBox, NetBoxError

    token = os.environ.get(TOKEN, "")
    if not token:
        raise UnusableError(
            f"no NetBox API token was provided. Set the {TOKEN} environment variable."
        )
    plan = read_plan(options.file)
    try:
        result = _preview_and_apply(NetBox(options.url, token), plan, options)
    except NetBoxError as error:
        raise UnusableError(str(error)) from None
    return 1 if result.refused else 0


def _preview_and_apply(netbox: NetBox, plan: Plan, options: argparse.Namespace) -> Result:
    """Print the changes to NetBox, and write them if the user confirms."""
    from planner.engine.documents.netbox.mapping import netbox_objects
    from planner.engine.documents.netbox.removal import remove
    from planner.engine.documents.netbox.renaming import rename
    from planner.engine.documents.netbox.sync import Sync

    # NetBox knows a renamed plan by its former title, so the preview has to use that title.
    former_plan = replace(plan, title=options.former_title) if options.former_title else plan
    objects_of = partial(netbox_objects, base_unit=options.base_unit)
    _print_status(f"NetBox {netbox.version()}, tag {objects_of(plan).tag}")
    preview = Sync(netbox, objects_of(former_plan)).run()
    _print(_lines(preview, deletes=options.delete))

    has_deletions = options.delete and any(preview.obsolete.values())
    has_updates = preview.created or preview.changed or preview.shared
    if not (has_updates or has_deletions or options.former_title):
        _print(["There are no changes to apply."])
        return preview
    if not options.apply and not _is_confirmed():
        _print(["No changes were made. To apply the changes, run the command again with --apply."])
        return preview

    if options.former_title:
        rename(netbox, objects_of(former_plan), objects_of(plan))
    sync = Sync(netbox, objects_of(plan), writes=True, on_progress=_print_status)
    result = sync.run()
    if has_deletions:
        undeleted = remove(netbox, sync.tag, result.obsolete)
        if result.refused:  # Try again, because the deleted objects may have been in the way.
            result = Sync(netbox, objects_of(plan), writes=True, on_progress=_print_status).run()
        result.refused += [f"not deleted: {reason}" for reason in undeleted]
    _print(["Changes applied.", *_section("Not applied", result.refused)])
    return result


def _is_confirmed() -> bool:
    if not (sys.stdin.isatty() and sys.stdout.isatty()):
        return False
    return input("Apply these changes to NetBox? [y/N] ").strip().casefold() in ("y", "yes")


def _print_status(text: str) -> None:
    sys.stderr.write(f"{text}\n")


def _print(lines: Iterable[str]) -> None:
    sys.stdout.writelines(f"{line}\n" for line in lines)
    sys.stdout.flush()  # so that this appears before the messages on standard error


def _lines(result: Result, *, deletes: bool) -> Iterator[str]:
    """Yield lines that preview what the export would create, change or skip in NetBox.

    ``deletes`` says whether objects that are no longer in the plan would be deleted.
    """
    from planner.engine.documents.netbox.objects import format_object_count

    new = [
        f"{format_object_count(kind, len(names))}: {_names(names)}"
        for kind, names in result.created.items()
    ]
    yield from _section("To be created", new)
    yield from _section("To be updated", map(_change, result.changed))
    others = (
        "Objects that differ in NetBox but will not be changed because they do not belong "
        "exclusively to this plan"
    )
    yield from _section(others, map(_change, result.others))
    yield from _section("Cannot be applied", result.refused)
    obsolete = {
        kind: [row["display"] for row in rows] for kind, rows in result.obsolete.items() if rows
    }
    outcome = (
        "will be deleted unless another plan uses them"
        if deletes
        else "kept unless you specify --delete"
    )
    old = [
        f"{format_object_count(kind, len(names))}: {_names(names)}"
        for kind, names in obsolete.items()
    ]
    yield from _section(f"Objects no longer in the plan ({outcome})", old)
    yield f"Unchanged: {result.unchanged}"
    if result.shared:
        yield f"Objects from other plans that will be shared with this plan: {result.shared}"


def _section(title: str, lines: Iterable[str]) -> Iterator[str]:
    lines = list(lines)
    if lines:
        yield f"{title}:"
        yield from (f"  {line}" for line in lines[:MAX_LINES])
        if len(lines) > MAX_LINES:
            yield f"  and {len(lines) - MAX_LINES} more"


def _names(names: Iterable[str]) -> str:
    from planner.engine.core.text.name_ranges import abbreviate_names

    return abbreviate_names(names, MAX_NAMES)


def _change(change: ObjectChange) -> str:
    from planner.engine.documents.netbox.objects import KINDS

    fields = (
        f"{_field(name)} {old or 'not set'} → {new or 'not set'}"
        for name, (old, new) in change.fields.items()
    )
    return f"{KINDS[change.kind].one} {change.name}: {', '.join(fields)}"


def _field(name: str) -> str:
    """Return the label that NetBox's web interface uses for the API field ``name``."""
    return name.replace("terminations", "side").replace("_", " ")
