"""What decides how VMs from other hosts move: their issues, their groups and the methods."""
