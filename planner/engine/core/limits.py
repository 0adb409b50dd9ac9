"""The largest plan that Clusterwright designs. Larger stored plans still open and export."""

MAX_VMS = 50_000  # A cluster runs 8,000 (LIM-02), but a plan may yet be split into several.
MAX_VOLUMES = 1_000  # for VMs, which makes about 10 PiB at the suggested size

# View and print runs in a web process, so larger build plans are left to the background worker.
MAX_PRINT_VIEW_VMS = 10_000
MAX_PRINT_VIEW_VOLUMES = 500
