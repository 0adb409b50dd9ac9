"""The former names of items in price lists, offers and cost comparisons."""

# Item names that teams may have saved in their price lists, with the current name of each.
FORMER_NAMES = {
    "client access licences": "client access licenses",
    "licences for desktop windows": "windows desktop licenses",
    "support for the old servers": "support for the existing servers",
}

# Maps wording that earlier versions wrote into price names to the current wording.
FORMER_WORDING = {
    "Storage system": "Storage array",
    "Licences for desktop Windows": "Windows desktop licenses",
    "number open": "quantity not set",
}

# Cost lines in which earlier versions stored the offer's own prices, not always with a source.
FORMER_SERVER_COSTS = "Servers"
FORMER_COSTS = frozenset(
    {FORMER_SERVER_COSTS, "Windows Server licences", "Migration", "New storage"}
    | {"Licences", "Our work", "Windows for desktops", "Yearly prices of this proposal"}
    | {"Hardware", "Licenses", "Services", "Windows desktop licenses"}
    | {"Annual costs in this proposal"}
)
