"""Hand-written HTML in the shapes that word processors put on the clipboard, and the text that each should become."""

from random import Random


def build_word_item(sign: str, html: str, level: int = 1, font: str = "Calibri") -> str:
    return (
        f"<p class=MsoListParagraph style='text-indent:-18pt;mso-list:\nl0 level{level} lfo1'><![if !supportLists]>"
        f"<span style='font-family:{font}'><span\nstyle='mso-list:Ignore'>{sign}<span>&nbsp;&nbsp; </span></span></span>"
        f"<![endif]>{html}<o:p></o:p></p>\n"
    )


def build_docs_item(words: str, numbering: str) -> str:
    span = f'<span style="font-weight:400;white-space:pre-wrap">{words}</span>'
    return f'<li style="list-style-type:{numbering};white-space:pre"><p role="presentation">{span}</p></li>'


WORD = (
    "<html><head><style><!-- /* Styles */ span.Aside {display:none} @list l0:level1 {mso-level-text:x} --></style></head>"
    "<body><!--StartFragment--><h1>1. Booking</h1><p class=MsoNormal>Each flat\ncan book:</p>"
    + build_word_item("·", "up to <span class=msoDel><del>ten</del></span><ins>14</ins> nights", font="Symbol")
    + build_word_item("o", "one week at a time", 2, '"Courier New"')
    + build_word_item("§", "<s>the attic</s>", 3, "Wingdings")
    + "<p><o:p>&nbsp;</o:p></p><h1><b>2. Price</b></h1>"
    + build_word_item("2.1", "A night is <b>not </b>free.<span class=Aside>Except for Hugo.</span>")
    + "<h1>3. Cleaning</h1><table><thead><tr><td><p><b>Task</b></p></td><td><p><b>Who</b></p></td></tr></thead>"
    "<tr><td>Sheets</td><td rowspan=2>The host</td></tr><tr><td>Windows</td></tr></table>"
    "<p><img src='/static/plan.png' alt='Floor plan' onerror='self.ran = true'></p><script>self.ran = true</script>"
)
WORD_TEXT = (
    "# 1. Booking\nEach flat can book:\n• up to 14 nights\n  • one week at a time\n\n# 2. Price\n"
    "2.1 A night is **not** free.\n\n# 3. Cleaning\n• Task: Sheets; Who: The host\n• Task: Windows; Who: The host"
)

SAMPLES = {
    WORD: WORD_TEXT,
    # Google Docs: a bold wrapper, a list directly in a list, and numbering that continues.
    '<meta charset="utf-8"><b style="font-weight:normal;" id="docs-internal-guid-1"><ol>'
    f"{build_docs_item('Bikes', 'decimal')}<ol>{build_docs_item('Trailers', 'lower-alpha')}</ol>"
    f'{build_docs_item("Prams", "decimal")}</ol><br><p><span style="font-weight:700">Never</span><span> in the hall</span>'
    '<span style="text-decoration:line-through"> at night</span></p>'
    f'<ol start="3">{build_docs_item("Bins", "decimal")}</ol></b>': (
        "1. Bikes\n  a. Trailers\n2. Prams\n\n**Never** in the hall\n\n3. Bins"
    ),
    # LibreOffice: paragraphs in items, wrapped lines, and comments that a style sheet hides.
    '<style>comment { display:none; }</style><h2 class="western">Yard</h2>\n<ol type="I" start="3">\n\t<li><p>Beds of\n'
    '\t4 m<sup>2</sup></p>\n<li><p><strike>Hens</strike></p><li><p>Bees<comment>Ask Bo</comment></p><li value="9">Ducks</ol>': (
        "## Yard\nIII. Beds of 4 m²\nV. Bees\nIX. Ducks"
    ),
    "<table><tr><td>Ana<td>May<tr><td>Ben<td><tr hidden><td>Cleo<td>July</table>": "• Ana; May\n• Ben; –",
    # Neither digits nor bold type make a heading.
    "<table><tr><td>Children<td>free<tr><td>Adults<td>10 euros</table>": "• Children; free\n• Adults; 10 euros",
    "<table><tr><td><b>Sunday</b><td><b>closed</b><tr><td>Monday<td>open</table>": "• Sunday; closed\n• Monday; open",
    "<table><tr><th>Sunday<td><tr><th>Monday<td>open</table>": "• Sunday; –\n• Monday; open",
    "<p><b>No dogs</b></p><p>Cats are welcome.</p>": "**No dogs**\n\nCats are welcome.",
    # Emails: styles that inner elements undo, or that do not apply.
    '<div style="font-size:0px">a<p style="font-size:15px">Roof</p><p style="font-size:2em">b</p></div>': "Roof",
    '<div style="visibility:hidden">a<p style="visibility:visible;backface-visibility:hidden">Roof</p></div>': "Roof",
    "<style>@media print { i {color:red} .a {display:none} } .b {display:none !important} .c {display:block}</style>"
    '<p class=a style="text-line-through:none">Roof</p><p class=b>b</p><p class="b c">Wall</p>': "Roof\n\nWall",
    "<table><tr><th>Room<th>Day<th>Night<tr><td>Attic<td colspan=2>5</table>": "• Room: Attic; Day / Night: 5",
    "<p>2<b>00</b>0 euros, un<i>paid</i>, <font face=Symbol>£</font> 5</p>": "2000 euros, unpaid, ≤ 5",
    '<a href="https://plan.test/a">The plan</a> <a href="javascript:x">here</a>': "The plan (https://plan.test/a) here",
}

_CLAUSES = "<ol><li><p>Fees</p><ol><li><p>None.</p><li><p><s>Not </s>due<br>in May</p><li><p>None.</p></ol></ol>"
_CELLS = "<table><tr><td>free for members<span style='display:none'>' children only</span><td>5</table>"
_CLAUSES_TEXT = "§ 1 Fees\n  1.1 None.\n  1.2 due\nin May\n  1.3 None."

WITH_PLAIN_TEXT = [
    (_CLAUSES, "  § 1 Fees\r\n    1.1 None.\r\n    1.2 Not due\r\nin May\r\n    1.3 None.", _CLAUSES_TEXT, {"struck"}),
    (_CLAUSES, "§ 1 Fees\n1.1\tNone.\n1.2\tdue\nin May\n1.3\tNone.", _CLAUSES_TEXT, {"struck"}),
    ("<ol><li><s>Not </s>due</ol>", "Not due", "1. due", {"struck", "numbers"}),
    ("<ol><li><s>All bees</s><li>bees</ol>", "(a) All bees\n(b) bees", "(b) bees", {"struck"}),
    ("<ol type=a><li>Bees</ol><ul><li>Hens</ul>", "1. Bees\no Hens", "a. Bees\n• Hens", {"numbers"}),
    ("<h1>§ 1Name</h1><h1>§ 2<i>Seat</i></h1>", "§ 1 Name\n§ 2 Seat", "# § 1 Name\n# § 2 Seat", set()),
    ("<h2>Name</h2>", "Article IV Name", "## Article IV Name", set()),
    (_CELLS, "free for members' children only\t5", "• free for members' children only; 5", {"table"}),
    (_CELLS, "free for members\t5", "• free for members; 5", {"table", "hidden"}),
    ("<p style='mso-hide:all'>Roof</p><p style='font-size:0'>Wall</p>", "Roof\nWall", "Roof", {"hidden"}),
    ("<p>Roof</p>", "ROOF\nWall", "Roof", {"missing"}),
]
"""A clipboard's HTML and plain text, the text that they should become, and the kinds of its notes."""

_SHOWING = (
    "<p>{}</p>",
    "<b>{}</b>",
    "<i>{}</i><br>",
    "<h2>{}</h2>",
    "<ul><li>{}</li></ul>",
    "<ol start=4><ol><li>{}</li></ol></ol>",
    "<table><tr><td>{}</td><td></td></tr></table>",
    build_word_item("·", "{}", font="Symbol"),
)
_OMITTING = ("<object>{}</object>", "<div hidden>{}</div>", "<s>{}</s>", "<div STYLE='mso-hide: all'>{}</div>")


def generate_document(seed: int) -> tuple[str, list[str], list[str]]:
    """Return randomly nested HTML, the words that it shows, and those that must be left out. Words look like `w12`."""
    random, shown, omitted = Random(seed), [], []

    def generate(depth: int, words: list[str]) -> str:
        if not depth or random.random() < 0.2:
            words.append(f"w{len(shown) + len(omitted)}")
            return f" {words[-1]} "
        frame, words = (
            (random.choice(_OMITTING), omitted) if random.random() < 0.2 else (random.choice(_SHOWING), words)
        )
        return frame.format("".join(generate(depth - 1, words) for _ in range(random.randint(1, 3))))

    return generate(3, shown) + generate(3, shown), shown, omitted
