"""The phrases about assumed values that earlier versions stored in revision summaries."""

import re

BOOKKEEPING = re.compile(
    r"Assumed value |[\d,]+ assumed values "
    r"|(Edited or confirmed|Reason|To be confirmed by|Order) (for|of) ([\d,]+ )?assumed value"
)
