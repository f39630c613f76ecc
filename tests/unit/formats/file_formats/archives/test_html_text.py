"""Tests of converting HTML and Markdown to plain text for an archive."""

from folkmoot.formats.file_formats.archives.html_text import convert_html, convert_markdown
from tests.support.harness.table_tests import for_each_row


@for_each_row(
    "html, text",
    [
        ("<p>One<br>two &amp; <b>three</b></p><p></p><p>four</p>", "One\ntwo & three\n\nfour"),
        ("<ul><li><p>a</p></li><li>b<ol><li>c</li></ol></li></ul>", "- a\n- b\n  1. c"),
        ('<ul data-type="taskList"><li data-type="taskItem" data-checked="true"><p>done</p></li></ul>', "[x] done"),
        (
            '<a href="https://x.org/a">here</a> <a href="https://x.org">x.org</a>',
            "here (https://x.org/a) https://x.org",
        ),
        ('<a href="javascript:alert(1)">here</a><script>alert(1)</script><img alt="A roof" src="/x">', "here[A roof]"),
        ("<table><tr><th>A</th><th>B</th></tr><tr><td><p>1</p></td><td>2</td></tr></table>", "A | B\n1 | 2"),
        ("a <s>b <b>c</b></s> d <del>e</del>", "a ~~b c~~ d ~~e~~"),
        ("<strike><p>a</p><p>b</p></strike>", "~~a~~\n\n~~b~~"),
        ('<style>.c1{color:red;text-decoration:line-through}</style>a <span class="c0 c1">b</span>', "a ~~b~~"),
        ('<p style="text-decoration: line-through">a</p>40<sup>1</sup>', "~~a~~\n\n40¹"),
        ('<ol start="3"><li>a<ol type="a"><li>b</li></ol></li><li value="7">c</li></ol>', "3. a\n  a. b\n7. c"),
        ('<table><tr><td colspan="2">a</td><td>b<br>c</td></tr></table>', "a | | b c"),
        ('a <span style="display: none">b <a href="https://x.org">c</a></span>d<ul hidden><li>e</li></ul>', "a d"),
        ("<![if !vml]>Word<![endif]> <!-- no --> text", "Word text"),
    ],
)
def test_html_becomes_text(html: str, text: str) -> None:
    assert convert_html(html) == text


@for_each_row(
    "markdown, text",
    [
        ("## Roof\n\n**New** or __old__?", "Roof\n\nNew or old?"),
        (
            "See [the offer](https://x.org/a) and ![a roof](https://x.org/b.png)",
            "See the offer (https://x.org/a) and a roof",
        ),
        ("2 * 3 * 4 < 30, snake_case \\*stays\\*", "2 * 3 * 4 < 30, snake_case *stays*"),
        ("a ~~b~~ <del>c</del>", "a ~~b~~ ~~c~~"),
        ("one<br>two<span>!</span>", "one\ntwo!"),
    ],
)
def test_markdown_becomes_text(markdown: str, text: str) -> None:
    assert convert_markdown(markdown) == text
