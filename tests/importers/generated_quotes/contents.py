"""What a generated quote sells, and which of its rows count. Nothing here is printed yet."""

from dataclasses import dataclass, replace
from typing import NamedTuple

SERVER, ARRAY, SWITCH, NEW_LINE = "server", "storage", "switch", "hardware"
SERVERS_BY_OPTION = {"A": 3, "B": 4}
SWITCHES = 2

SERVER_NAMES = ["Rack server", "PowerEdge R660", "ProLiant DL380 Gen11", "ThinkSystem SR650 V3"]
ARRAY_NAMES = ["Storage array", "PowerVault ME5024", "MSA 2060 10GbE iSCSI SFF Storage"]
SWITCH_NAMES = ["Ethernet switch", "PowerSwitch S5212F-ON", "Aruba CX 8325 switch"]
SERVER_PARTS = [
    "Memory module 64 GB",
    "Storage controller",
    "Boot drive 480 GB",
    "Dual-port NIC 25GbE",
    "Power cord with Euro plug",
    "Transceiver 10G SR",
    "Total Care support, 5 years",
]
COMPONENTS = ["Chassis with backplane", "Processor kit", "Power supply kit", "Riser and fans"]
ACCESSORIES = ["Rack 42U", "Metered PDU", "UPS 3000 VA", "Console drawer", "Patch panel"]
SMALL_PARTS = ["Cage nut", "Cable tie", "Keystone jack"]
OPTION_HEADINGS = [
    ("Option A", "Option B"),
    ("Option 1: three nodes", "Option 2: four nodes"),
    ("Variante 1", "Variante 2"),
    ("Three-node cluster", "Four-node cluster"),
    ("Base offer", "Alternative"),
    ("", ""),
]


class Cost(NamedTuple):
    """A line's unit cost, and the keys of the options that have the line."""

    cents: int
    options: str


@dataclass
class Item:
    """A row with a quantity, whose net price in ``cents`` is for a number of ``pieces``.

    The user selects the ``line`` of a row that ``is_selected`` without being asked.
    """

    name: str
    quantity: int
    cents: int
    line: str
    pieces: int = 1
    option: str = "A"
    is_selected: bool = False
    is_component: bool = False
    is_dropped: bool = False
    is_hidden: bool = False
    is_lump_sum: bool = False

    @property
    def amount(self):
        return round(self.quantity * self.cents / self.pieces)

    @property
    def counts(self):
        return not (self.is_component or self.is_dropped)


@dataclass
class Section:
    heading: str
    items: list[Item]


@dataclass
class Contents:
    """If the quote ``has_options``, each section is for one of them."""

    sections: list[Section]
    has_options: bool = False

    @property
    def items(self):
        return [item for section in self.sections for item in section.items]

    @property
    def option_keys(self):
        return list(SERVERS_BY_OPTION) if self.has_options else ["A"]

    def units(self, line):
        if line == SERVER:
            return sum(SERVERS_BY_OPTION[key] for key in self.option_keys)
        return SWITCHES if line == SWITCH else 1

    @property
    def costs(self):
        """Return the cost of each of the design's lines, and of each new line by its name."""
        amounts, costs = {}, {}
        for item in self.items:
            if item.counts and item.line == NEW_LINE:
                costs[item.name] = Cost(round(item.amount / item.quantity), item.option)
            elif item.counts:
                amounts[item.line] = amounts.get(item.line, 0) + item.amount
        for line, amount in amounts.items():
            costs[line] = Cost(round(amount / self.units(line)), "".join(self.option_keys))
        return costs


class Seller:
    """Chooses the items of a quote. Round prices often add up to one another by chance."""

    def __init__(self, rng, *, has_round_prices, has_small_parts):
        self.rng = rng
        self.has_round_prices = has_round_prices
        self.has_small_parts = has_small_parts

    def contents(self):
        kind = self.rng.choice(["servers", "servers", "cluster", "accessories", "options"])
        if kind == "options":
            return self._options()
        groups = {} if kind == "accessories" else {"Servers": self._servers()}
        if kind == "cluster":
            groups |= {"Storage": self._array(), "Network": self._switches()}
        if kind == "accessories" or self.has_small_parts or self.rng.random() < 0.2:
            groups["Accessories"] = self._accessories()
        sections = [Section(heading, items) for heading, items in groups.items()]
        if len(sections) == 1 or self.rng.random() < 0.6:
            sections = [Section("", Contents(sections).items)]
        return Contents(sections)

    def hide_rows(self, contents):
        """Hide rows that the sender has dropped, or rows that are only collapsed or filtered."""
        rng = self.rng
        items = rng.choice(contents.sections).items
        components = [item for item in contents.items if item.is_component]
        parts = [item for item in items[1:] if item.counts and not item.is_selected]
        parts = [item for item in parts if item.line in (SERVER, NEW_LINE)]
        if components and rng.random() < 0.5:
            for item in components:
                item.is_hidden = True
        elif parts and rng.random() < 0.7:
            is_dropped = rng.random() < 0.5
            for item in rng.sample(parts, rng.randint(1, min(3, len(parts)))):
                item.is_hidden, item.is_dropped = True, is_dropped
        else:
            former = replace(items[0], cents=items[0].cents + self._price(100, 900))
            items.insert(0, replace(former, is_selected=False, is_hidden=True, is_dropped=True))

    def _price(self, lowest, highest):
        if self.has_round_prices:
            step = 500 if lowest >= 1000 else 100
            return self.rng.randrange(lowest, highest + 1, step) * 100
        return self.rng.randint(lowest * 100, highest * 100)

    def _servers(self):
        rng, count = self.rng, SERVERS_BY_OPTION["A"]
        server = Item(rng.choice(SERVER_NAMES), count, self._price(4000, 12_000), SERVER)
        server.is_selected = True
        items = [server]
        if rng.random() < 0.2:
            for name in rng.sample(COMPONENTS, rng.randint(2, 4)):
                items.append(Item(name, count, self._price(1000, 3000), SERVER))
                items[-1].is_component = True
            server.cents = sum(item.cents for item in items[1:])
            if rng.random() < 0.25:  # The same amounts, but each row is charged.
                for item in items:
                    item.is_component = False
        for name in rng.sample(SERVER_PARTS, rng.randint(0, 4)):
            items.append(
                Item(name, count * rng.choice([1, 1, 2, 8]), self._price(100, 900), SERVER)
            )
        if rng.random() < 0.15:
            items.append(Item("Spare disk", 1, self._price(100, 600), SERVER))
        if rng.random() < 0.1:
            items.append(Item("Project rebate", 1, -self._price(100, 900), SERVER))
        return items

    def _array(self):
        array = Item(self.rng.choice(ARRAY_NAMES), 1, self._price(9000, 30_000), ARRAY)
        array.is_selected = self.rng.random() < 0.6
        drives = Item("SSD 3.84 TB", self.rng.choice([6, 8, 12]), self._price(500, 1500), ARRAY)
        return [array, drives][: self.rng.randint(1, 2)]

    def _switches(self):
        switch = Item(self.rng.choice(SWITCH_NAMES), SWITCHES, self._price(3000, 9000), SWITCH)
        switch.is_selected = self.rng.random() < 0.6
        cables = Item("DAC cable 3 m", self.rng.choice([8, 12]), self._price(100, 200), SWITCH)
        return [switch, cables][: self.rng.randint(1, 2)]

    def _accessories(self):
        rng, items = self.rng, []
        for name in rng.sample(ACCESSORIES, rng.randint(1, 4)):
            items.append(Item(name, rng.choice([1, 1, 2, 4]), self._price(100, 1500), NEW_LINE))
        # No reader can tell a rack below a server from a spare part, so the user selects its line.
        items[0].is_selected = True
        for name in rng.sample(SMALL_PARTS, rng.randint(1, 3) if self.has_small_parts else 0):
            quantity, pieces = rng.choice([(50, 100), (100, 100), (200, 100), (2000, 1000)])
            items.append(Item(name, quantity, rng.randint(12, 400) * 100, NEW_LINE, pieces))
        if rng.random() < 0.2:
            cents = rng.randint(300, 2000) * 100 + 50
            items.append(Item("Rack installation", 1, cents, NEW_LINE, is_lump_sum=True))
        return items

    def _options(self):
        rng, sections = self.rng, []
        servers, accessory_names = self._servers(), rng.sample(ACCESSORIES, 2)
        headings = rng.choice(OPTION_HEADINGS)
        is_renamed, has_accessories = rng.random() < 0.3, rng.random() < 0.3
        for heading, (option, count) in zip(headings, SERVERS_BY_OPTION.items(), strict=True):
            items = []
            for item in servers:
                for_each_server = item.quantity // SERVERS_BY_OPTION["A"]
                items.append(replace(item, quantity=for_each_server * count or item.quantity))
            if is_renamed:
                items[0].name += f", {count}-node configuration"
            items[0].is_selected = not sections or has_accessories or rng.random() < 0.5
            if has_accessories:
                accessory = Item(accessory_names.pop(), 1, self._price(100, 1500), NEW_LINE)
                items.append(replace(accessory, option=option, is_selected=True))
            sections.append(Section(heading, items))
        return Contents(sections, has_options=True)
