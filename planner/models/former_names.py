"""The attributes that ``Plan`` had in version 1.1.0, for programs that still read them."""

from operator import attrgetter


class FormerPlanAttributes:
    """Read-only aliases. Clusterwright itself uses none of them."""

    grounds = property(attrgetter("verdict_rules"))
    judged_anew = property(attrgetter("verdict_change"))
    decided = property(attrgetter("chosen_option"))
    first_of_deal = property(attrgetter("proposal_plan"))
    owner = property(attrgetter("project.owner"))
    owner_id = property(attrgetter("project.owner_id"))
    accepted = property(attrgetter("project.accepted"))
    accepted_id = property(attrgetter("project.accepted_id"))
    accepted_at = property(attrgetter("project.accepted_at"))
    ordered_at = property(attrgetter("project.ordered_at"))
    in_operation_at = property(attrgetter("project.in_operation_at"))
    last_save = property(lambda plan: plan.revisions.get(number=plan.version))
    offers = property(lambda plan: plan.project.offers.filter(project__first_plan=plan))
    options = property(lambda plan: plan.other_plans.filter(project__first_plan=plan))
    option_of = property(lambda plan: None if plan.is_first else plan.project.first_plan)
    option_of_id = property(lambda plan: None if plan.is_first else plan.project.first_plan_id)
