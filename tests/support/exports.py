"""Builders for RVTools exports with any number of VMs."""

from tests.support.workbooks import workbook

INFO = (
    *("VM", "Powerstate", "Template", "CPUs", "Memory", "Provisioned MiB", "In Use MiB"),
    *("OS according to the VMware Tools", "VM ID"),
)
HOSTS = ("Host", "Cluster", "# CPU", "Cores per CPU", "# Cores", "# Memory", "# VMs", "CPU Model")
NEW, OLD = "Microsoft Windows Server 2019 (64-bit)", "Microsoft Windows Server 2003 (32-bit)"


def vm_row(name, *, vcpus=2, mib=8192, power="poweredOn", template=False, guest=NEW):
    """Return a vInfo row for a VM with 100 GiB of disks, half of which is in use."""
    swap = mib if power == "poweredOn" else 0
    provisioned, used = 102400 + swap, 51200 + swap
    return (name, power, str(template), vcpus, mib, provisioned, used, guest, f"vm-{name}")


def rvtools(rows, hosts=2):
    """Return an RVTools workbook with these VM rows and identical hosts with 2 x 8 cores."""
    listed = [(f"esx{index}", "Old", 2, 8, 16, 262144, None, "Xeon") for index in range(hosts)]
    return workbook({"vInfo": [INFO, *rows], "vHost": [HOSTS, *listed]})
