import shutil

import pytest

from tests.build.simulated_cluster import PWSH, Cluster, Simulation


@pytest.fixture(scope="package")
def simulation():
    if not PWSH:
        pytest.skip("there is no PowerShell (pwsh)")
    running = Simulation()
    yield running
    running.close()


@pytest.fixture
def delivered(simulation, tmp_path_factory):
    """Yield a function that takes a plan and returns a simulated ``Cluster`` that is not built yet.

    The function also writes the plan's build scripts. All tests use the same script folder, because
    PowerShell caches compiled scripts by path and content.
    """
    folder = tmp_path_factory.getbasetemp() / "delivered"
    folder.mkdir()
    yield lambda plan, **options: Cluster(simulation, plan, folder, **options)
    shutil.rmtree(folder)
