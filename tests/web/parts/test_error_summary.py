"""The list of errors above a form."""

from django import forms
from django.template.loader import render_to_string
from lxml import html

from planner.web.parts.forms.fields import ParsedField


def refuse(text):
    raise ValueError("must be a number")


class SizeForm(forms.Form):
    vcpus = ParsedField(read=refuse, label="vCPUs")
    rate = ParsedField(read=refuse, label="Day rate")
    name = forms.CharField(error_messages={"required": "Names cannot be empty."})


def test_each_error_names_its_field_once():
    form = SizeForm({"vcpus": "many", "rate": "high"})

    summary = html.fromstring(render_to_string("parts/_error_summary.html", {"form": form}))

    assert summary.xpath("//a/text()") == [
        "vCPUs must be a number.",
        "Day rate must be a number.",
        "Name: Names cannot be empty.",
    ]
