"""Puts a mark into every name and free text of a plan, to see where they end up."""

import re
from dataclasses import is_dataclass, replace
from typing import Literal, get_args, get_origin

from planner.engine import plan_json
from planner.engine.core.hardware.far_ends import map_far_ends
from planner.engine.core.paths import names_in
from planner.engine.core.plan import Plan
from planner.engine.core.structure import field_annotations, is_part_list

MARK = "qzx"
PRODUCTS = {"vendor", "model", "driver", "firmware", "policy", "catalog_url"}
# These texts have a format that leaves no room for a mark.
FORMAL = {
    *("address", "subnet", "gateway", "dns_servers", "management_address", "starts", "holidays"),
    *("wwpn", "wwnn", "wwpn_a", "wwpn_b", "checked_on", "health_checked_on", "on", "until"),
    *("said_on", "first_day", "last_day", "not_before", "vmware_ends_on", "subject", "rule"),
}


def marked(plan):
    """Return a valid plan in which every name and free text has the mark, even if it was empty."""
    result = _marked(plan)
    result = map_far_ends(result, lambda text: " ".join(map(_with_mark, text.split())))
    return plan_json.loads(plan_json.dumps(result))


def lines_with_mark(text):
    """Ignore a form's CSRF token, which is random and so can contain the mark."""
    lines = re.sub(r'name="csrfmiddlewaretoken" value="\w+"', "", text).splitlines()
    return [line.strip() for line in lines if MARK in line.casefold()]


def _with_mark(text):
    return text if text.startswith(MARK) else f"{MARK}{text}"


def _is_choice(annotation):
    return get_origin(annotation) is Literal or any(map(_is_choice, get_args(annotation)))


def _marked(part):
    values = {}
    for name, annotation in field_annotations(type(part)).items():
        value = getattr(part, name)
        if name in PRODUCTS or name in FORMAL or name == "assumed":
            continue
        if is_dataclass(value):
            values[name] = _marked(value)
        elif is_part_list(value):
            values[name] = tuple(map(_marked, value))
        elif _is_choice(annotation):
            continue
        elif isinstance(value, str):
            values[name] = _with_mark(value)
        elif isinstance(value, tuple) and value and isinstance(value[0], str):
            values[name] = tuple(map(_with_mark, value))
        elif value is None and name in EMPTY_TEXTS:
            values[name] = MARK
    if isinstance(part, Plan):
        values["assumed"] = tuple(map(_marked_assumption, part.assumed))
    return replace(part, **values)


EMPTY_TEXTS = {
    *("contact", "reference", "notes", "note", "rack", "serial", "slot", "port", "update_level"),
    *("time_zone", "locale", "update_source", "backup_product", "monitoring", "mount_point"),
}


def _marked_assumption(assumption):
    is_item_name = [step == "*" for step in names_in(assumption.field)]
    settled = []
    for subject in assumption.settled:
        steps = zip(subject.split("/"), is_item_name, strict=True)
        settled.append("/".join(_with_mark(step) if is_name else step for step, is_name in steps))
    return replace(assumption, reason=MARK, settled=tuple(settled))
