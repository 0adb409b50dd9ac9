"""Schemathesis test that checks every API operation against the OpenAPI schema."""

import hypothesis
import pytest
import schemathesis
from django.core.signals import request_finished, request_started
from django.core.wsgi import get_wsgi_application
from django.db import close_old_connections
from schemathesis.core.failures import FailureGroup
from schemathesis.specs.openapi.checks import (
    content_type_conformance,
    response_headers_conformance,
    response_schema_conformance,
    status_code_conformance,
)

from planner.engine import plan_json
from planner.services.accounts.api_tokens import create_token
from planner.services.plans.saving import create_plan
from tests.support.builders import a_node, a_plan

CHECKS = (
    schemathesis.checks.not_a_server_error,
    status_code_conformance,
    content_type_conformance,
    response_headers_conformance,
    response_schema_conformance,
)


@pytest.fixture
def _one_connection():
    """Keep the test's database connection open between requests, as Django's test client does."""
    request_started.disconnect(close_old_connections)
    request_finished.disconnect(close_old_connections)
    yield
    request_started.connect(close_old_connections)
    request_finished.connect(close_old_connections)


@pytest.mark.very_slow
@pytest.mark.django_db
@pytest.mark.usefixtures("_one_connection", "cluster_reports_here")
def test_responses_to_generated_requests_conform_to_openapi_schema(alice, team):
    row = create_plan(team=team, plan=a_plan(a_node()), by=alice)
    _, token = create_token(user=alice, name="Test", scope="write", days=1)
    headers = {"Authorization": f"Bearer {token}", "If-Match": '"1"', "Accept-Encoding": "identity"}
    # With constants from our source code, an unrelated edit would change the requests.
    config = schemathesis.Config.from_dict({"analysis": {"constants": {"enabled": False}}})
    application = get_wsgi_application()
    schema = schemathesis.openapi.from_wsgi("/api/openapi.json", application, config=config)
    assert plan_json.FORMAT in str(schema.raw_schema["components"]["schemas"]["Plan"])
    wrong, asked = [], 0
    operations = [found.ok() for found in schema.get_all_operations()]
    for operation in sorted(operations, key=lambda each: each.method == "delete"):

        @hypothesis.settings(
            max_examples=4,
            suppress_health_check=list(hypothesis.HealthCheck),
        )
        @hypothesis.given(case=operation.as_strategy())
        def ask(case):
            nonlocal asked
            if "code" in case.path_parameters:
                case.path_parameters["code"] = str(row.code)
            if "team" in case.query:
                case.query["team"] = team.pk
            response = case.call(headers=headers)
            asked += 1
            case.validate_response(response, checks=CHECKS)

        try:
            ask()
        except FailureGroup as error:
            wrong.append(f"{operation.label}: {error}")

    assert "\n".join(wrong) == ""
    assert asked > 40
