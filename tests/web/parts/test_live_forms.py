"""Tests that browsers do not restore input next to results that were computed without it."""

import re

from tests.support.commands import ROOT

TEMPLATES = ROOT / "templates"
FORM = re.compile(r"(<form\b[^>]*>).*?</form>", re.DOTALL)
LIVE_TRIGGER = re.compile(r'hx-trigger="[^"]*\b(?:input|change)\b')


def test_forms_with_live_results_turn_off_restoring():
    live_forms = [
        (template.name, form[1])
        for template in TEMPLATES.rglob("*.html")
        for form in FORM.finditer(template.read_text(encoding="utf-8"))
        if LIVE_TRIGGER.search(form[0])
    ]

    assert "step.html" in dict(live_forms)
    assert [name for name, tag in live_forms if 'autocomplete="off"' not in tag] == []
