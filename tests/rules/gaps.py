"""Removes values from a valid plan."""

from dataclasses import is_dataclass, replace
from typing import get_args

from planner.engine.core.structure import field_annotations

# Fields where null is a valid answer: no team, no gateway, no recorded evidence, a separate port,
# the default memory reserve and so on.
NONE_IS_AN_ANSWER = {
    *(
        "Cluster.upgrade_from",
        "Network.gateway",
        "Network.site",
        "StorageArray.replicates_to",
        "Volume.array",
    ),
    *("Nic.team", "Nic.port", "Hba.port", "VmHba.wwpn_a", "VmHba.wwpn_b"),
    *("Certification.catalog_url", "Certification.checked_on"),
    *("CapacityPolicy.host_reserve_gib", "ClusterProperties.csv_cache_mib"),
}


def answers(part, place=()):
    """Yield the path of every optional value that is set in ``part``, a plan or plan object.

    A path is a tuple of field names and list indexes. Fields for which ``None`` is a real answer
    rather than a missing value are skipped.
    """
    for key, annotation in field_annotations(type(part)).items():
        value = getattr(part, key)
        if is_dataclass(value):
            yield from answers(value, (*place, key))
        elif isinstance(value, tuple) and value and is_dataclass(value[0]):
            for index, each in enumerate(value):
                yield from answers(each, (*place, key, index))
        elif (
            value is not None
            and type(None) in get_args(annotation)
            and f"{type(part).__name__}.{key}" not in NONE_IS_AN_ANSWER
        ):
            yield (*place, key)


def answered(part, place, value):
    """Return a copy of the plan or plan object ``part`` with one nested field set to ``value``.

    ``place`` is the path to that field, as a tuple of field names and list indexes.
    """
    step, *rest = place
    if isinstance(step, int):
        return (*part[:step], answered(part[step], rest, value), *part[step + 1 :])
    return replace(part, **{step: answered(getattr(part, step), rest, value) if rest else value})


def with_gaps(plan, chance):
    """Return the plan with up to 60 random values removed, and the paths of those values.

    Each kind of field is equally likely to be chosen.
    """
    kinds = {}
    for place in answers(plan):
        kinds.setdefault((len(place), place[-1]), []).append(place)
    chosen = chance.choices(list(kinds.values()), k=chance.choice((1, 3, 10, 60)))
    gaps = sorted({chance.choice(places) for places in chosen}, key=str)
    for place in gaps:
        plan = answered(plan, place, None)
    return plan, gaps
