"""Gives a new cluster names, addresses and volumes that the running one does not use.

This happens in the edit that makes a new cluster necessary, and is taken back in the edit that
makes it unnecessary. A clash that the user enters in between is left for the rules to report.
"""

import re
from collections.abc import Sequence

from planner.engine.analysis.new_cluster import is_new_cluster
from planner.engine.analysis.several_clusters import names_in_use
from planner.engine.core.editing.assumptions import follow_assumed, is_assumed
from planner.engine.core.paths import find_value, parts_at, with_value
from planner.engine.core.plan import Plan
from planner.engine.core.text.name_series import successor_name
from planner.engine.designer.assumptions import assume_changes, assume_values, with_entered
from planner.engine.designer.changes.cluster_volumes import with_own_volumes, with_volumes_of_today
from planner.engine.designer.changes.move_defaults import with_move_defaults, with_usual_validation
from planner.engine.designer.changes.successors import with_free_addresses, with_own_names
from planner.engine.designer.networks.port_speeds import follow_direct_links
from planner.engine.schema.fields import same_name

MAX_NAME_LENGTH = 15  # of a NetBIOS name
IDENTITY = ("cluster/name", "cluster/addresses/*/address")


def follow_new_cluster(before: Plan, plan: Plan, others: Sequence[Plan] = ()) -> Plan:
    """Return the edited change ``plan`` with the identity of a new cluster, or of today's."""
    today = plan.baseline
    if today is None or not before.is_change:
        return plan
    plan = with_move_defaults(before, follow_direct_links(before, plan))
    plan = with_usual_validation(before, plan)
    if not is_new_cluster(plan):
        if is_new_cluster(before):
            return with_volumes_of_today(_with_identity_of(today, plan))
        return plan
    has_become_new = not is_new_cluster(before)
    if has_become_new or is_assumed(plan, "cluster", "name"):
        plan = _with_own_name(today, plan, others)
    if has_become_new:
        plan = with_own_names(plan, others)
    plan = with_free_addresses(plan, others, keeps_entered=not has_become_new)
    return with_own_volumes(before, plan)


def _with_own_name(today: Plan, plan: Plan, others: Sequence[Plan]) -> Plan:
    old_name = today.cluster.name
    if not old_name or not same_name(old_name, plan.cluster.name or ""):
        return plan
    taken = names_in_use((today, plan, *others))
    name = successor_name(old_name, taken, MAX_NAME_LENGTH)
    renamed = follow_assumed(plan, with_value(plan, "cluster/name", name))
    return assume_changes(plan, _with_witness_share_renamed(plan, renamed))


def _with_identity_of(today: Plan, plan: Plan) -> Plan:
    """Replace the suggested name and addresses with those of the running cluster."""
    values = {
        names: find_value(today, names)
        for pattern in IDENTITY
        for names, _ in parts_at(plan, pattern)
        if is_assumed(plan, *names) and find_value(today, names)
    }
    restored = follow_assumed(plan, with_entered(plan, values))
    restored = assume_values(restored, [names for names in values if is_assumed(today, *names)])
    return _with_witness_share_renamed(plan, restored)


def _with_witness_share_renamed(before: Plan, plan: Plan) -> Plan:
    """Rename a share that is named after the cluster. Any other one can serve two clusters."""
    old_name, name = before.cluster.name, plan.cluster.name
    server, _, share = (before.quorum.witness.path or "").rpartition("\\")
    if not (server and old_name and name):
        return plan
    share = re.sub(re.escape(old_name), lambda _: name, share, count=1, flags=re.IGNORECASE)
    return with_value(plan, "quorum/witness/path", rf"{server}\{share}")
