"""Changes the number of NIC ports on the nodes of a hand-made plan."""

from collections.abc import Iterator
from dataclasses import replace

from planner.core.copies import copy_as
from planner.core.name_series import extend_names, next_name
from planner.core.plan import Plan
from planner.schema import Nic, Node
from planner.sizing.answers import Answers
from planner.sizing.answers_in_plan import nic_kind
from planner.sizing.nodes import PORTS_PER_CARD, make_nics


def with_nic_ports(plan: Plan, answers: Answers) -> Plan:
    """Return the plan with the answered NIC ports on every node, keeping those that still fit."""
    nodes = tuple(replace(node, nics=tuple(_nics(node, answers))) for node in plan.nodes)
    return replace(plan, nodes=nodes)


def added_card(number: int) -> str:
    """Return the card for the added port with this zero-based number."""
    return f"Added card {1 + number // PORTS_PER_CARD}"


def _nics(node: Node, answers: Answers) -> Iterator[Nic]:
    if not node.nics:
        yield from make_nics(answers)
        return
    left, new_names = list(node.nics), enumerate(_new_names(node, len(answers.nics)))
    for kind in answers.nics:
        same = [nic for nic in node.nics if nic_kind(nic) == kind]
        spare = [nic for nic in left if nic_kind(nic) not in answers.nics]
        if nic := next((each for each in left if each in same), None) or next(iter(spare), None):
            left.remove(nic)
        else:
            number, name = next(new_names)
            like = copy_as(same[0] if same else Nic(name=name), name)
            nic = replace(like, card=added_card(number), slot=None, port=None, mtu=None)
            nic = replace(nic, team=None, switch=None, direct_cable=None)
        certification = nic.certification if nic.model or nic_kind(nic) == kind else None
        yield replace(nic, speed_gbps=kind[0] or None, rdma=kind[1], certification=certification)


def _new_names(node: Node, number: int) -> list[str]:
    """Return names for added ports. Names that state a role, such as “iSCSI”, are not continued."""
    names = [nic.name for nic in node.nics]
    if len({name.rstrip("0123456789") for name in names}) == 1:
        return extend_names(names, len(names) + number)[len(names) :]
    first = next_name(f"NIC{len(names)}", names)
    return extend_names([first], number, names)
