"""Plans a migration in which existing hosts become nodes, so that hosts and VMs move in turns."""
