"""Tests of the sentences that the pages' scripts translate themselves."""

import gzip
import json
import re
import subprocess

import pytest

from folkmoot.formats.i18n.languages import list_languages, load_language
from folkmoot.formats.i18n.script_texts import build_words_script, list_script_texts
from folkmoot.web.static_files import find_static_file, list_scripts, load_static_text

COUNTS = [0, 1, 2, 3, 11, 100, 101, 203, 1011]
NAMES = ["Ana", "Ben", "ليلى", "%(name)s {name} $&"]
CALLS = f"""console.log(JSON.stringify([
  ...{json.dumps(NAMES)}.map((name) => `${{gettext("%(whose)s substitute", {{ whose: name }})}}`),
  ...{COUNTS}.map((count) => ngettext("%(days)s day",
    "%(days)s days", count, {{ days: count }})),
  formatList(["Ada", "Ben", "Cleo"])]));"""


@pytest.mark.slow
@pytest.mark.parametrize("code", list_languages())
def test_scripts_write_the_same_sentences_as_pages(code):
    language = load_language(code)
    script = build_words_script(list_script_texts(CALLS), language) + load_static_text("phone_words.js") + CALLS
    *sentences, names = json.loads(subprocess.check_output(["node", "--input-type=module"], input=script, text=True))
    assert sentences == [
        *(language.gettext("%(whose)s substitute", whose=name) for name in NAMES),
        *(language.ngettext("%(days)s day", "%(days)s days", count, days=count) for count in COUNTS),
    ]
    assert names == language.format_list(["Ada", "Ben", "Cleo"]).lstrip("\u200f")


def test_script_is_served_with_the_translations_of_one_language():
    words, _, script = gzip.decompress(find_static_file("page.de.js").gzipped).partition(b"\n")
    assert '"language": "de"' in words.decode()
    assert script == gzip.decompress(find_static_file("page.js").gzipped)
    assert find_static_file("page.xx.js") is find_static_file("nothing.de.js") is None


def test_every_text_that_a_script_translates_is_found():
    for path in list_scripts():
        source = path.read_text()
        assert len(re.findall(r"(?<!function )\bn?gettext\(", source)) == len(list_script_texts(source)), path.name
