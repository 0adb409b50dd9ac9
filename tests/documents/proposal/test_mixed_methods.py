"""A proposal claims for all waves or switches only what is true of all of them."""

import pytest

from tests.agreement.extras import design
from tests.support.purchases import answered
from tests.support.requests import plan_text, proposal_text, request_for, with_origins

pytestmark = pytest.mark.slow


def test_live_waves_beside_a_physical_server_keep_their_own_hours_and_rollback():
    text = proposal_text(with_origins(design("hyper_v_migration"), Files="physical"))

    assert "The cutovers start outside business hours" not in text
    assert "Tasks that stop VMs start outside business hours" in text
    assert "For the others, a rollback starts the physical server" in text


@pytest.mark.parametrize(("cabling", "needs_dcb"), [("direct", False), ("switched", True)])
def test_switches_need_dcb_only_if_they_carry_the_storage(cabling, needs_dcb):
    plan = request_for("new_cluster", storage="S2D", nics="4 x 25 RoCE")
    plan = answered(plan, storage_cabling=cabling)

    assert ("lossless Ethernet" in proposal_text(plan)) == needs_dcb
    assert ("(DCB) is enabled on every switch port" in plan_text(plan)) == needs_dcb
