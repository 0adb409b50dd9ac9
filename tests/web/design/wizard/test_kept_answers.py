"""One answer on a step leaves the others as they were entered."""

import pytest

from planner.engine.designer.answering import answers_of
from planner.engine.designer.quick_start import quick_start
from planner.services.plans.stored_plan import snapshot
from tests.support.stored import now
from tests.web.design.pages import example, open_step

pytestmark = pytest.mark.django_db


@pytest.mark.parametrize("storage", ["FC", "SAS"])
def test_more_hba_ports_stay_on_the_one_card_that_was_entered(web, store, storage):
    row = store(quick_start({"nodes": 2, "storage": f"{storage}, 2 HBA ports, 1 HBA card"}))

    plan = snapshot(open_step(web, row, "storage").apply(hba_ports="4").row)

    assert (answers_of(plan).hba_ports, answers_of(plan).hba_cards) == (4, 1)


def test_number_of_controllers_stays_entered_when_direct_cables_add_ports(web, store):
    row = store(quick_start({"nodes": 3, "storage": "iSCSI, 2 controllers"}))

    plan = snapshot(open_step(web, row, "storage").apply(storage_cabling="direct").row)

    assert answers_of(plan).controllers == 2


def test_subnet_moves_entered_addresses_only_after_a_review(web, store):
    row = store(example("iscsi-2node-2025"))

    page = open_step(web, row, "addresses").submit(subnet="172.16.41.0/24")

    assert (page.is_review, page.row.version) == (True, 1)
    assert snapshot(page.submit().row).cluster.addresses[0].address == "172.16.41.20"


def test_uncertified_array_without_a_model_stays_so_until_it_is_removed(web, store):
    row = store(quick_start({"certification": "array not certified"}))

    for storage in ("fibre_channel", "smb", "iscsi"):
        open_step(web, row, "storage").save(storage=storage)

    assert now(row).storage.arrays[0].certification.status == "not_certified"
    review = open_step(web, row, "storage").submit(storage="storage_spaces_direct")
    assert "Discard the certification status that was entered for SAN01." in review.text
