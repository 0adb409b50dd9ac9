"""A migration that cannot be carried out is offered neither on the web nor by the command."""

from functools import cache

import pytest
from django.urls import reverse

from planner import cli
from planner.engine import plan_json
from planner.engine.change_plan.build_obstacle import build_obstacle
from planner.engine.offers import offer_json
from planner.services.offers.drafts import draft
from planner.services.offers.options import options_of
from planner.services.offers.storing import create_offer
from planner.services.plans.saving import create_plan
from tests.agreement.phrases import html, plain, text_of
from tests.support.kept_hosts import three_esxi_hosts
from tests.support.offers import offer_for

pytestmark = pytest.mark.everyday


@cache
def refused():
    return three_esxi_hosts(array_free="3 TB")


def test_send_page_gives_the_reason(web, team, alice):
    row = create_plan(team=team, plan=refused(), by=alice)
    offer = offer_for({"A": refused()}, options=options_of(row))
    create_offer(row=row, offer=offer, by=alice)

    page = html(web.get(reverse("plan-proposal-send", args=[row.code])))

    assert plain(build_obstacle(refused())) in text_of(page)
    assert not draft(row, offer, alice).is_complete


def test_command_gives_the_reason_and_no_file(tmp_path, capsys):
    offer_file, plan_file, output = (tmp_path / name for name in ("o.json", "p.json", "p.docx"))
    offer_file.write_text(offer_json.dumps(offer_for({"A": refused()})))
    plan_file.write_text(plan_json.dumps(refused()))

    assert cli.main(["proposal", str(plan_file), "--offer", str(offer_file), "-o", str(output)])

    assert plain(build_obstacle(refused())) in plain(capsys.readouterr().err)
    assert not output.exists()
