"""The commands for storage maintenance mode in Storage Spaces Direct."""

START_MAINTENANCE = "$drives | Enable-StorageMaintenanceMode"
END_MAINTENANCE = "$drives | Disable-StorageMaintenanceMode"


def find_drives(node: str) -> tuple[str, ...]:
    """Return the commands that set ``$drives``, given PowerShell code for a node's name."""
    return (
        "$units = Get-StorageFaultDomain -Type StorageScaleUnit",
        f"$drives = $units | Where-Object {{ $_.FriendlyName -eq {node} }}",
    )
