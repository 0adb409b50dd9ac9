"""The patterns of the ports that a cable can be plugged into."""

NICS = "nodes/*/nics/*"
HBAS = "nodes/*/hbas/*"
ARRAY_PORTS = "storage/arrays/*/ports/*"
PORTS = (NICS, HBAS, ARRAY_PORTS)

SWITCHES = tuple(f"{ports}/switch" for ports in PORTS)
WIRING = "nodes/*/interfaces/*/via"  # stands for the whole layout of the NICs
