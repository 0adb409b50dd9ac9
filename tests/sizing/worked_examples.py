"""Three sample environments for server sizing: small, large, and with one very large VM.

Each maps a VM size, given as (vCPUs, MiB), to the number of VMs of that size.
"""

from collections import Counter

SMALL = Counter({(2, 8192): 40, (4, 16384): 15, (8, 32768): 5})
WITH_GIANT = Counter({(4, 16384): 20, (48, 1048576): 1})

# Each key is a vCPU count, and each entry is "number of VMs x memory in MiB".
LARGE_ON = {
    1: "4x512 1x768 6x1024 1x1888 1x2000 13x2048 58x4096 1x6144 14x8192 2x12288 5x16384 1x24576 "
    "2x32768",
    2: "2x716 15x2048 93x4096 3x6144 1x7872 100x8192 2x10240 2x12288 34x16384 2x24576 13x32768",
    4: "1x1024 2x2048 2x3840 54x4096 1x6144 1x8188 71x8192 2x12288 97x16384 8x24576 34x32768 "
    "1x33444 1x49152 1x51200 6x65536 2x131072",
    6: "2x4096 8x16384 2x22528 2x24576 2x32768 1x49152",
    8: "2x4096 2x8192 1x12288 1x16380 22x16384 6x24576 33x32768 1x49152 1x65000 8x65536",
    10: "1x18432 1x32768",
    16: "5x32768 1x49152 1x53248",
}
LARGE_OFF = {
    1: "1x2048 3x4096 2x8192",
    2: "1x1024 7x4096 1x5192 3x8192 2x16384",
    4: "2x4096 1x6144 1x8192 4x16384 1x32768",
    6: "1x49152",
    8: "1x4096 1x16384",
}


def sizes_of(lines):
    found = Counter()
    for vcpus, text in lines.items():
        for part in text.split():
            count, mib = map(int, part.split("x"))
            found[vcpus, mib] += count
    return found


LARGE = sizes_of(LARGE_ON)
LARGE_WITH_OFF = LARGE + sizes_of(LARGE_OFF)
