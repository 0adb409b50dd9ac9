"""Tests the cover of a build plan that was published without a verification URL."""

from dataclasses import replace

from tests.documents.conftest import ISSUED, example, html_of


def test_cover_without_a_url_keeps_its_fingerprint_but_has_no_qr_code():
    info = replace(ISSUED, stamp=ISSUED.stamp._replace(address=""))

    html = html_of(example("iscsi-2node-2025"), info)

    assert f'<span class="code">{ISSUED.stamp.fingerprint}</span>' in html
    assert "QR code" not in html
