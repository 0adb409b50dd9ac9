"""The form for a migration's settings."""

import pytest
from django.http import QueryDict

from planner.web.design.tasks.migration_form import MigrationForm
from tests.support.kept_hosts import HOST, one_kept_host


@pytest.mark.parametrize(("is_kept", "days"), [(True, 7), (False, 14)])
def test_form_names_the_rollback_period_that_an_empty_field_gives(is_kept, days):
    plan = one_kept_host(hosts=[HOST | {"becomes_node": is_kept}])

    form = MigrationForm(None, query=QueryDict(), plan=plan)

    assert form["rollback_days"].help_text.endswith(f"for {days} days.")
