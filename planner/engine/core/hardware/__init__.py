"""Facts about a plan's servers, ports, arrays and rooms."""
