"""Benchmark of opening a fix on a wizard's step: ``.venv/bin/python -m bench.fixes``.

Makes a mistake in a plan with 4 nodes and 200 VMs, and opens each fix that the step offers. Every
request has other answers, so that no search is served from a cache. Exits with status 1 if the 95th
percentile of a step's slowest fix exceeds the limit. ``bench.wizard`` measures the live checks.
"""

import os
import sys
import time
from collections.abc import Iterator
from itertools import count
from statistics import median, quantiles
from typing import NamedTuple

from lxml import html

from bench.serving import Browser, Service, installation
from bench.wizard import WORKLOADS, Fields, create_plans
from tests.support.pages import form_data

LIMIT_MS = 500
REQUESTS = 10
SERIAL_NUMBERS = count(1)


class Mistake(NamedTuple):
    name: str
    step: str
    text_field: str  # gets another text in each request
    answers: Fields


MIXED_VENDORS = {
    "servers": "known",
    "server_rows": "1 2",
    "server_1_count": 3,
    "server_1_processor": "Intel",
    "server_2_count": 1,
    "server_2_processor": "AMD",
    "server_2_sockets": 2,
    "server_2_cores": 32,
    "server_2_memory": 1536,
}
SMALL_SERVERS = {"servers": "known", "server_1_memory": 768}
MISTAKES = (
    Mistake("Mixed vendors", "nodes", "server_1_product", MIXED_VENDORS),
    Mistake("Too little memory", "nodes", "server_1_product", SMALL_SERVERS),
    Mistake("One switch", "networking", "card_1_name", {"switches": 1}),
    Mistake("iSCSI on the LAN", "networking", "card_1_name", {"port_1_1_storage": "on"}),
    Mistake("Uncertified NIC", "certification", "nic_1_model", {"nic_1_status": "not_certified"}),
)


def measure(browser: Browser, plan_url: str, mistake: Mistake) -> Iterator[list[float]]:
    """Yield the milliseconds that the requests for each of a mistake's fixes take."""
    path = f"{plan_url}wizard/{mistake.step}/"
    answers = form_data(browser.page(path)) | mistake.answers
    checked = html.fromstring(browser.ask(path, answers | {"check": ""}).content)
    tokens = checked.xpath("//button[@name='fix']/@value")
    if not tokens:
        raise SystemExit(f"{mistake.name}: {path} offers no fix")
    htmx = Browser(browser.port, browser.cookies, {"HX-Request": "true"})
    for token in tokens:
        took_ms = []
        for _ in range(REQUESTS):
            fields = {"fix": token, mistake.text_field: f"Type A{next(SERIAL_NUMBERS)}"}
            start = time.perf_counter()
            response = htmx.ask(path, answers | fields)
            took_ms.append(1000 * (time.perf_counter() - start))
            if b'name="apply_fix"' not in response.content:
                raise SystemExit(f"{mistake.name}: {path} did not open the fix")
        yield took_ms
    htmx.close()


def main() -> None:
    workloads = WORKLOADS[:2]
    print(f"Load {os.getloadavg()[0]:.1f} at the start. Times are in milliseconds.\n")
    print(f"{'workload':24}{'mistake':20}{'median':>8}{'p95':>8}{'limit':>8}")
    is_within = True
    with installation():
        cookies, plan_urls = create_plans(workloads)
        service = Service()
        browser = Browser(service.port, cookies)
        service.start()
        try:
            service.wait(browser, plan_urls[0])
            for workload, plan_url in zip(workloads, plan_urls, strict=True):
                for mistake in MISTAKES:
                    took_ms = max(measure(browser, plan_url, mistake), key=median)
                    p95_ms = quantiles(took_ms, n=20, method="inclusive")[-1]
                    is_within &= p95_ms <= LIMIT_MS
                    figures = f"{median(took_ms):8.0f}{p95_ms:8.0f}{LIMIT_MS:8}"
                    print(f"{workload.name:24}{mistake.name:20}{figures}", flush=True)
        finally:
            browser.close()
            service.end()
    sys.exit(not is_within)


if __name__ == "__main__":
    main()
