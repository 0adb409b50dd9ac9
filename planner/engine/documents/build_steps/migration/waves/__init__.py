"""Steps that move a wave of VMs to a new cluster, from an old one or from standalone hosts.

The first step saves a *record* of each VM in the wave's folder on a file share. The later steps
read those records on either side, so their scripts are the same for every wave, and skip what is
already done when they are run again.

A VM's name may contain any character, so it is only compared, and never used as a path or a
pattern. The record's file name, which is safe and unique, also names the VM's new folder. Records
of version 1.4.0 are named after the VM alone, and so still lead to the folders that it created.

The steps follow Microsoft's "Set up hosts for live migration without Failover Clustering", "Export
and import virtual machines" and "Upgrade virtual machine version".
"""
