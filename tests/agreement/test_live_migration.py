"""Tests that no output stops or restores the VMs that the build plan live migrates."""

import io

import openpyxl
import pytest
from django.urls import reverse

import clusterwright
from planner.services.plans.saving import create_plan
from tests.agreement.phrases import html, text_of

CLAIMS = ("No copy stays behind", "Restore from backup", "start the source VMs")


def claims_in(text):
    return {claim for claim in CLAIMS if claim in text}


@pytest.mark.slow
@pytest.mark.django_db
def test_outputs_agree_on_standalone_hosts_without_any_settings(team, alice, sign_in):
    plan = clusterwright.quick_start({"scenario": "hyper_v_migration", "vms": "30 x 2/8/200"})
    row, web = create_plan(team=team, plan=plan, by=alice), sign_in(alice)

    printed, page, download = (
        web.get(reverse(name, args=[row.code]))
        for name in ("plan-documents-print", "plan-waves", "plan-waves-workbook")
    )

    book = openpyxl.load_workbook(io.BytesIO(download.content))
    texts = {
        "build plan": text_of(html(printed)),
        "Migration page": text_of(html(page)),
        "workbook": str([list(sheet.values) for sheet in book]),
    }
    claims = {name: claims_in(text) for name, text in texts.items()}
    assert claims == dict.fromkeys(texts, claims["build plan"])
    assert claims["build plan"] == {"No copy stays behind"}
