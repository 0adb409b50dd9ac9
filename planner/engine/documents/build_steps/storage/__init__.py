"""The steps for arrays, storage connections, disks and volumes."""
