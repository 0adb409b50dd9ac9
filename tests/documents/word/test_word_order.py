"""Tests that the XML elements in Word files follow the order that the schema requires.

Word rejects a file with elements out of order, whereas LibreOffice accepts it. The sequences come
from ECMA-376, part 1, annex A (wml.xsd), and cover only the elements that our files use.
"""

import io
import zipfile
from dataclasses import replace

import pytest
from lxml import etree

from planner.engine.documents.content.document import Cover
from planner.engine.documents.word.writer import write_word
from tests.documents.every_block import a_document
from tests.documents.proposal.reading import no_pictures

ORDER = {
    "pPr": """
        pStyle keepNext keepLines pageBreakBefore framePr widowControl numPr suppressLineNumbers
        pBdr shd tabs suppressAutoHyphens kinsoku wordWrap overflowPunct topLinePunct autoSpaceDE
        autoSpaceDN bidi adjustRightInd snapToGrid spacing ind contextualSpacing mirrorIndents
        suppressOverlap jc textDirection textAlignment textboxTightWrap outlineLvl divId cnfStyle
        rPr sectPr""",
    "rPr": """
        rStyle rFonts b bCs i iCs caps smallCaps strike dstrike outline shadow emboss imprint
        noProof snapToGrid vanish webHidden color spacing w kern position sz szCs highlight u effect
        bdr shd fitText vertAlign rtl cs em lang eastAsianLayout specVanish oMath""",
    "sdt": "sdtPr sdtEndPr sdtContent",
    "pBdr": "top left bottom right between bar",
    "tblPr": """
        tblStyle tblpPr tblOverlap bidiVisual tblStyleRowBandSize tblStyleColBandSize tblW jc
        tblCellSpacing tblInd tblBorders shd tblLayout tblCellMar tblLook""",
    "tblCellMar": "top left bottom right",
    "tcPr": """
        cnfStyle tcW gridSpan hMerge vMerge tcBorders shd noWrap tcMar textDirection tcFitText
        vAlign hideMark""",
    "tcMar": "top left bottom right",
    "tcBorders": "top left bottom right insideH insideV",
    "tbl": "tblPr tblGrid tr",
    "numbering": "numPicBullet abstractNum num numIdMacAtCleanup",
    "abstractNum": "nsid multiLevelType tmpl name styleLink numStyleLink lvl",
    "lvl": "start numFmt lvlRestart pStyle isLgl suff lvlText lvlPicBulletId legacy lvlJc pPr rPr",
    "settings": """
        zoom proofState defaultTabStop characterSpacingControl savePreviewPicture footnotePr
        endnotePr compat docVars rsids mathPr attachedSchema themeFontLang clrSchemeMapping
        shapeDefaults decimalSymbol listSeparator""",
    "style": """
        name aliases basedOn next link autoRedefine hidden uiPriority semiHidden unhideWhenUsed
        qFormat locked personal personalCompose personalReply rsid pPr rPr tblPr trPr tcPr
        tblStylePr""",
}


@pytest.fixture(scope="module")
def parts():
    cover = Cover("supported", "Supported", "As planned", None, ())
    document = replace(a_document(), cover=cover)
    with zipfile.ZipFile(io.BytesIO(write_word(document, no_pictures))) as file:
        names = ("document", "styles", "numbering", "settings", "footer1")
        return [etree.fromstring(file.read(f"word/{name}.xml")) for name in names]


@pytest.mark.parametrize("parent", ORDER)
def test_word_xml_elements_follow_schema_order(parts, parent):
    order = ORDER[parent].split()

    found = [each for part in parts for each in part.iter("{*}" + parent)]
    assert found
    for each in found:
        kids = [etree.QName(kid).localname for kid in each]
        assert (kids := [kid for kid in kids if kid in order]) == sorted(kids, key=order.index)
