"""The columns of a generated quote, and the words that it uses for them and for its totals."""

from typing import NamedTuple


class Language(NamedTuple):
    """Each field lists the alternatives, separated by bars.

    ``price`` and ``amount`` do not say whether they are before or after a discount.
    """

    name: str
    quantity: str
    price: str
    amount: str
    net_price: str
    net_amount: str
    list_price: str
    list_amount: str
    discount: str
    tax: str
    with_tax: str
    subtotal: str
    total: str
    freight: str


ENGLISH = Language(
    name="Description|Product|Item description|Text",
    quantity="Qty|Quantity|Qty Ordered|QTY|Ordered",
    price="Unit price|Price|Price each|Unit Cost|Rate",
    amount="Total|Ext Price|Amount|Line total|Extended price|Value",
    net_price="Net price|Net each|Your price|Reseller price|Discounted price|Buy price",
    net_amount="Net|Ext. net|Net amount|Net total|Total after discount",
    list_price="List price|MSRP|RRP|Standard",
    list_amount="Ext. list|Total list price|Extended MSRP",
    discount="Discount|Disc|Disc.|Off",
    tax="VAT|Sales tax|GST|HST",
    with_tax="Total incl. VAT|Gross|Payable",
    subtotal="Subtotal|Sub-total|Products / Services Total|Total excl. tax|Net value|Merchandise",
    total="Total|Grand total|Quote Total|TOTAL:|Amount due",
    freight="Freight|Shipping and handling|Delivery",
)
GERMAN = Language(
    name="Bezeichnung|Artikel",
    quantity="Menge|Anzahl|Stk.",
    price="Einzelpreis|EP|Preis",
    amount="Gesamtpreis|GP|Betrag",
    net_price="Nettopreis|EK|Ihr Preis",
    net_amount="Netto|Nettobetrag|Gesamt netto",
    list_price="Listenpreis|UVP",
    list_amount="Listenpreis gesamt",
    discount="Rabatt|Nachlass",
    tax="MwSt.|USt.|Mehrwertsteuer",
    with_tax="Brutto",
    subtotal="Zwischensumme|Summe netto|Warenwert|Nettobetrag",
    total="Gesamtsumme|Gesamtbetrag|Endbetrag",
    freight="Versandkosten|Fracht",
)
FRENCH = Language(
    name="D\u00e9signation",
    quantity="Qt\u00e9|Quantit\u00e9",
    price="Prix unitaire|PU HT",
    amount="Montant|Total HT",
    net_price="Prix net|PU net",
    net_amount="Montant net|Net HT",
    list_price="Prix public|Prix catalogue",
    list_amount="Total public",
    discount="Remise",
    tax="TVA",
    with_tax="Total TTC",
    subtotal="Sous-total|Total HT|Montant HT",
    total="Total|Net \u00e0 payer",
    freight="Frais de port",
)
SPANISH = Language(
    name="Descripci\u00f3n|Concepto",
    quantity="Cantidad|Uds.",
    price="Precio",
    amount="Importe",
    net_price="Precio neto",
    net_amount="Neto|Importe neto",
    list_price="PVP|Tarifa",
    list_amount="Importe PVP",
    discount="Dto.|Descuento",
    tax="IVA",
    with_tax="Importe con IVA",
    subtotal="Base imponible|Suma",
    total="Total|Importe total",
    freight="Portes",
)
POLISH = Language(
    name="Nazwa",
    quantity="Ilo\u015b\u0107",
    price="Cena",
    amount="Warto\u015b\u0107",
    net_price="Cena po rabacie",
    net_amount="Warto\u015b\u0107 po rabacie",
    list_price="Cena katalogowa",
    list_amount="Warto\u015b\u0107 katalogowa",
    discount="Rabat",
    tax="VAT",
    with_tax="Warto\u015b\u0107 brutto",
    subtotal="Razem|Suma",
    total="Do zap\u0142aty|Og\u00f3\u0142em",
    freight="Dostawa",
)
LANGUAGES = [*[ENGLISH] * 7, GERMAN, GERMAN, FRENCH, SPANISH, POLISH]
COST_COLUMNS = [*[("unit", "total")] * 5, ("unit",), ("total",)]
# The header, and the cells of a price for one, a hundred and a thousand pieces.
PRICE_UNITS = [
    ("Unit", {1: "1", 100: "100", 1000: "1000"}),
    ("Per", {1: "", 100: "100", 1000: "1000"}),
    ("Per", {1: "E", 100: "C", 1000: "M"}),
    ("PE", {1: "1", 100: "100", 1000: "1000"}),
    ("Price unit", {1: "each", 100: "per 100", 1000: "per 1000"}),
    ("UOM", {1: "EA", 100: "100 EA", 1000: "1000 EA"}),
]
PRICE_SUFFIXES = [{100: "/C", 1000: "/M"}, {100: " per 100", 1000: " per 1000"}]
EXTRA_HEADERS = {
    "number": "Pos|Line|#",
    "part number": "Part no.|SKU",
    "stock": "Stock|Available",
    "weight": "Weight|kg",
    "total weight": "Total weight|Total kg",
}


def pick(rng, alternatives):
    return rng.choice(alternatives.split("|"))


def _price_headers(rng, language):
    """Return the alternatives for the cost columns, and for any columns before a discount."""
    costs = rng.choice(COST_COLUMNS)
    headers, cost_headers = {}, {"unit": language.price, "total": language.amount}
    if rng.random() < 0.4:
        is_plain = rng.random() < 0.5
        headers["list"] = language.price if is_plain else language.list_price
        if rng.random() < 0.5:
            headers["list total"] = language.amount if is_plain else language.list_amount
        if rng.random() < 0.8:
            headers["discount"] = language.discount
        if is_plain or rng.random() < 0.5:
            cost_headers = {"unit": language.net_price, "total": language.net_amount}
    return headers | {key: cost_headers[key] for key in costs}


def choose_headers(rng, language, *, may_shuffle):
    """Return the headers by their column's key. "unit" and "total" are the true costs."""
    headers = {"name": language.name, "quantity": language.quantity}
    headers |= _price_headers(rng, language)
    for key, alternatives in (("tax", language.tax), ("with tax", language.with_tax)):
        if rng.random() < 0.15:
            headers[key] = alternatives
    for key, alternatives in EXTRA_HEADERS.items():
        if rng.random() < 0.2:
            extra = {key: alternatives}
            headers = extra | headers if "number" in key else headers | extra
    keys = list(headers)
    if may_shuffle and rng.random() < 0.2:
        rng.shuffle(keys)
    return {key: pick(rng, headers[key]) for key in keys}
