"""Workbooks and lists of VMs, as tools and people write them."""

import csv
import io

from django.http import QueryDict

from planner.cli.vms import NO_PLAN
from planner.engine.importers.vms.merge import merge_inventory
from planner.engine.vmware.existing_vms import CountRules
from planner.web.design.workload.import_forms import ImportChoicesForm
from tests.importers.vms.reading import VINFO, read, table
from tests.support.workbooks import packed, workbook

VOLUME = r"C:\ClusterStorage\Volume1"
HEADERS = ["Name", "vCPUs", "Memory (GB)"]
VMS = [HEADERS, ["WEB01", 2, 8], ["ERP01", 8, 48], ["PRINT01", 1, 4]]
OLD = [HEADERS, ["web01", 2, 8], ["ERP01", 8, 16], ["PRINT01", 1, 4], ["FAX01", 1, 2]]
LIST = "Name,vCPUs,Memory (GB)\nWEB01,2,8\n"
HOSTS = [["Name", "Cores", "Memory (GB)", "Local SSD (GB)"], ["NODE1", 24, 384, 480]]
DISKS = [["VM", "Disk size (GB)"], ["WEB01", 50], ["erp01", 100], ["erp01", 100]]
WITH_DISKS = {"WEB01": (2, 8, [50]), "ERP01": (8, 48, [100, 100]), "PRINT01": (1, 4, [])}


SHEETS = {
    "My tab": table("Name,Cores", "not a VM,4"),
    "vInfo": table(
        "Name,VM Id,Host Name,Cluster Name,State,Dynamic Memory Enabled,Memory Maximum (GB),"
        "Memory Startup (GB),Processor Count,Generation,Is Clustered",
        "sql,11-22,hv1,HVC,Running,False,1048576.00,4.00,4,2,True",
        "web,33-44,hv2,HVC,Saved,True,16.00,0.50,2,1,True",
        "old,55-66,hv2,HVC,Off,False,1048576.00,2.00,1,1,False",
    ),
    "vDisk": table(
        "Vm Name,Host Name,Path,Disk Number,Controller Type,Name",
        rf"sql,hv1,{VOLUME}\sql.vhdx,,SCSI,Hard Drive",
        rf"sql,hv1,{VOLUME}\quorum.vhds,,SCSI,Hard Drive",
        rf"web,hv2,{VOLUME}\quorum.vhds,,SCSI,Hard Drive",
        "old,hv2,Disk 3,3,IDE,Hard Drive",
    ),
    "vVHD": table(
        "Host Name,Path,Vhd Format,Vhd Type,File Size (GB),Size (GB),Parent Path",
        rf"hv1,{VOLUME}\sql.vhdx,VHDX,Dynamic,40.5,100.00,",
        rf"hv1,{VOLUME}\quorum.vhds,VHDSet,Fixed,1,1.00,",
    ),
    "vNetwork": table(
        "Vm Name,Host Name,Name,Switch Name,Mac Address,IPv4 Addresses",
        "sql,hv1,Network Adapter,LAN,00155D,10.0.0.5",
    ),
    "vVLAN": table(
        "Vm Name,Adapter Name,Operation Mode,Access Vlan Id", "sql,Network Adapter,Access,20"
    ),
    "vCheckpoint": table("Vm Name,Host Name,VM Id,Parent Checkpoint Id", "web,hv2,33-44,"),
    "vHost": table(
        "Host Name,Cluster Name,Logical Processor Count,Virtual Machine Count,"
        "Total Memory Bytes (GB),Used Memory Bytes (GB)",
        "hv1,HVC,64,1,511.50,300",
    ),
}


def as_csv(rows, delimiter=","):
    text = io.StringIO()
    csv.writer(text, delimiter=delimiter).writerows(rows)
    return text.getvalue()


def as_rvtools(rows):
    vms = [
        [name, "poweredOn", "False", vcpus, memory * 1024, 1, "PROD", name.lower(), "A"]
        for name, vcpus, memory in rows[1:]
    ]
    return workbook({"vInfo": [VINFO[0], *vms]})


UPLOADS = {
    "sheets": [workbook({"May": OLD, "July": VMS})],
    "archive": [packed({"may/vms.csv": as_csv(OLD), "july/vms.csv": as_csv(VMS)})],
    "workbooks": [packed({"a.xlsx": workbook({"VMs": OLD}), "b.xlsx": workbook({"VMs": VMS})})],
    "files": [as_csv(OLD), as_csv(VMS)],
    "exports": [as_rvtools(OLD), as_rvtools(VMS)],
}


def imported(file, query=""):
    """Return the sizes of the VMs that the import page selects, by name."""
    inventory = read(file)
    form = ImportChoicesForm(
        QueryDict(query),
        inventory=inventory,
        plan=NO_PLAN,
        has_earlier_imports=False,
        rules=CountRules(),
        replaces=False,
    )
    assert form.is_valid()
    vms = merge_inventory(NO_PLAN, inventory, form.choices()).plan.vms
    return {vm.name: (vm.vcpus, vm.memory_gib, [disk.size_gib for disk in vm.disks]) for vm in vms}
