"""Steps that migrate VMs with a conversion tool, a backup, or from within their guest OS."""
