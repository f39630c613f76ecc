"""Tests of how page.js is kept small: by shrinking scripts, and by loading most actions as parts."""

import re

import pytest

from folkmoot.formats.i18n.languages import list_languages, load_language
from folkmoot.web.server.script_bundle import shrink_script
from folkmoot.web.static_files import add_script_parts, find_static_file, get_script_name, get_static_path, load_scripts


@pytest.mark.slow
@pytest.mark.parametrize("code", list_languages())
def test_page_script_has_at_most_75_kb(code):
    """If this fails, import less from page.js and form_actions.js, so that more is left to the parts."""
    assert len(find_static_file(get_script_name("page", load_language(code))).gzipped) <= 75_000


def test_shrinking_drops_comments_and_indentation():
    source = "// Add `one.\n/** @type {A} */\nif (a) {  // the hall's rule\n  add(1);  // once, for now\n}"
    assert shrink_script(source) == "if (a) {\nadd(1);\n}"
    assert shrink_script("const a = /** @type {A[]} */ (b);") == "const a = (b);"
    assert shrink_script("/**\n * Run it.\n *\n */\nrun();") == "run();"


@pytest.mark.parametrize(
    "source",
    [
        "const text = `one\n// two\n  three`;",
        "const text = `one\n  // two`;",
        "const text = `one \\`\n// two\n\\``;",
        'const text = "one\\\n// two";',
        'say("one;  // two");',
        "say('one;  // two');",
        "say(`one;  // two`);",
        "/** @type {A} */ run(); /** done */",
        "const text = `one\n/**\n * two\n */\n`;",
        "/**\n* one */ run(); /*\n*/",
        "/* one\n// two */",
    ],
)
def test_shrinking_keeps_what_only_looks_like_a_comment(source):
    assert shrink_script(source) == source


@pytest.mark.parametrize(
    ("script", "body", "parts"),
    [
        ("page.js", '<form data-act="vote">', []),
        ("page.de.js", '<form data-act="goAway"><input\ndata-uses-script-of="takeShift">', ["absence", "rota"]),
        ("page.js", "<ul data-begins='showHelped'>", ["paper_votes"]),
        ("page.js", '<input type="file">', ["file_cleaning"]),
        ("key_transfer.js", '<form data-act="goAway">', []),
    ],
)
def test_page_links_the_parts_that_it_names(script, body, parts):
    page = add_script_parts(f'<script src="{get_static_path()}/{script}"></script></head>{body}')
    assert re.findall(r'data-part="(\w+)"', page) == parts


def test_parts_that_scripts_load_by_name_are_served():
    """A script stops being a part when page.js comes to import it."""
    names = re.findall(r'(?:importPart|loadReplyPart)\("(\w+)"\)', "".join(load_scripts().values()))
    assert "copy_page" in names
    assert [name for name in names if find_static_file(f"{name}.part.js") is None] == []
