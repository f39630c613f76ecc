"""Tests of translated texts, plurals, dates and times, and that translators get every user-facing text."""

import ast
import re
import sys
from collections.abc import Callable
from datetime import UTC, datetime, timedelta, timezone
from fractions import Fraction
from functools import cache
from io import BytesIO
from pathlib import Path

import pytest
from babel.messages.catalog import Catalog
from babel.messages.pofile import write_po
from markupsafe import Markup

from folkmoot.cli.terminal.reader_language import terminal_language
from folkmoot.formats.i18n import catalogue as words_catalogue
from folkmoot.formats.i18n import languages
from folkmoot.formats.i18n.languages import (
    Language,
    TranslatedLanguage,
    list_languages,
    load_language,
    parse_accept_language,
)
from folkmoot.views.messages.ballots.ballot_status import describe_ballot_status
from folkmoot.views.messages.ballots.paper_votes import ON_PAPER, is_paper_vote_comment
from folkmoot.views.messages.discussion.proposal_status import describe_proposal_status
from folkmoot.views.messages.motions.motion_status import describe_motion_status
from folkmoot.views.messages.overview import describe_news, describe_pending_item, format_inbox_headline
from folkmoot.views.messages.reader_context import ACTION_LABELS, Reader, button_label, capitalize
from folkmoot.web.rendering import _build_environment
from scripts import texts
from tests.support.harness.table_tests import for_each_row
from tests.unit.views.messages import test_status as told

# Collecting all texts is slow, so the tests that need them share one worker.
pytestmark = pytest.mark.xdist_group("texts")

ENGLISH = Language(UTC)
ROOT = Path(__file__).parents[4]
NOW = datetime(2026, 12, 19, 17, 4, tzinfo=UTC)  # a Saturday


def to_ms(at: datetime) -> int:
    return round(at.timestamp() * 1000)


@for_each_row(
    ("at", "words"),
    [
        (datetime(2026, 12, 19, 20, tzinfo=UTC), "until 8 this evening"),
        (datetime(2026, 12, 19, 17, 30, tzinfo=UTC), "until 5:30 this afternoon"),
        (datetime(2026, 12, 19, 9, tzinfo=UTC), "until 9 this morning"),
        (datetime(2026, 12, 20, 0, tzinfo=UTC), "until midnight"),
        (datetime(2026, 12, 20, 12, tzinfo=UTC), "until noon tomorrow"),
        (datetime(2026, 12, 21, 0, tzinfo=UTC), "until midnight tomorrow"),
        (datetime(2026, 12, 20, 0, 5, tzinfo=UTC), "until 12:05 am tomorrow"),
        (datetime(2026, 12, 25, 20, tzinfo=UTC), "until 8 pm on Friday"),
        (datetime(2026, 12, 26, 20, tzinfo=UTC), "until 8 pm on 26 December"),
        (datetime(2027, 1, 2, 20, tzinfo=UTC), "until 8 pm on 2 January 2027"),
    ],
)
def test_end_times_are_formatted_relative_to_now(at: datetime, words: str) -> None:
    assert ENGLISH.until(to_ms(at), to_ms(NOW)) == words


def test_past_days_are_named_relative_to_today() -> None:
    days = [ENGLISH.day(to_ms(NOW - timedelta(days=past)), to_ms(NOW)) for past in (0, 1, 2, 6, 7, 400)]
    assert days == ["today", "yesterday", "on Thursday", "on Sunday", "on 12 December", "on 14 November 2025"]


def test_midnight_deadline_belongs_to_the_preceding_day() -> None:
    ends = to_ms(datetime(2027, 1, 1, tzinfo=UTC))
    assert ENGLISH.format_deadline_parts(ends, to_ms(NOW)) == ("31 December", "midnight")
    assert ENGLISH.until(ends, to_ms(NOW)) == "until midnight on 31 December"
    assert ENGLISH.format_deadline_parts(ends + 60_000, to_ms(NOW)) == ("1 January 2027", "12:01 am")


def test_times_use_the_time_zone() -> None:
    east = Language(timezone(timedelta(hours=1)))
    assert east.until(to_ms(datetime(2026, 12, 19, 19, tzinfo=UTC)), to_ms(NOW)) == "until 8 this evening"
    assert east.until(to_ms(datetime(2026, 12, 19, 23, tzinfo=UTC)), to_ms(NOW)) == "until midnight"


@pytest.mark.parametrize("at", [-(2**63), 2**63 - 1])
def test_extreme_timestamps_are_formatted_without_error(at: int) -> None:
    assert ENGLISH.until(at, to_ms(NOW)).startswith("until ")
    assert ENGLISH.day(at, to_ms(NOW))


def test_user_text_is_never_treated_as_a_template() -> None:
    assert ENGLISH.gettext("Ben took %(title)s back.", title="100 %(people)s %") == "Ben took 100 %(people)s % back."
    assert ENGLISH.gettext("100 %") == "100 %"


def write_catalogue(folder: Path, code: str = "de") -> Path:
    """Write a catalogue for the language `code` with every text in brackets, to expose others; return its path."""
    file = folder / f"{code}.po"
    file.write_bytes(build_bracketed_po(code, texts.extract_texts()))
    return file


def write_sample_catalogue(folder: Path, code: str = "de") -> Path:
    """Write such a catalogue with only a few texts, which compiles much faster."""
    file = folder / f"{code}.po"
    file.write_bytes(build_bracketed_po(code, select_sample_texts()))
    return file


@cache
def select_sample_texts() -> Catalog:
    """Return the texts that the tests of catalogues look up, and some others, with and without plurals."""
    sample = Catalog(fuzzy=False)
    for message in texts.extract_texts():
        if re.search(r"Vote|until |agree\?", str(message.id)):
            sample.add(message.id)
    assert any(message.pluralizable for message in sample)
    return sample


@cache
def build_bracketed_po(code: str, messages: Catalog) -> bytes:
    catalog = Catalog(locale=code, fuzzy=False)
    for message in messages:
        if isinstance(message.id, str) and message.id:
            catalog.add(message.id, f"«{message.id}»")
        elif message.id:
            catalog.add(message.id, tuple(f"«{message.id[-1]}»" for _ in range(catalog.num_plurals)))
    out = BytesIO()
    write_po(out, catalog)
    return out.getvalue()


def untranslated_words(text: str) -> str:
    """Return the words outside all brackets, which are those that cannot be translated."""
    out, depth = "", 0
    for letter in text:
        depth += (letter == "«") - (letter == "»")
        out += letter if depth == 0 and letter != "»" else ""
    return out.strip()


def status_texts(language: Language) -> list[str]:
    """Return the status texts of every kind of vote, proposal, motion, pending item and news item."""
    reader = Reader(told.NOW, "nina", language)
    sentences = [str(describe_ballot_status(answer, reader)) for _, answer, *_ in told.VOTES]
    sentences += [str(describe_proposal_status(answer, reader)) for _, answer, *_ in told.PROPOSALS]
    sentences += [str(describe_motion_status(answer, reader)) for _, answer, *_ in told.MOTIONS]
    sentences += [format_inbox_headline("Nina", number, language) for number in range(3)]
    turns = [answer for answer, *_ in told.TURNS if answer.says != "%(words)s"]  # The others arrive translated.
    sentences += [describe_pending_item(answer, reader).words for answer in turns]
    sentences += [describe_news(answer, reader) for answer, _ in told.NEWS]
    sentences += [describe_ballot_status(told.make_ballot(), reader, kept=True).words]
    return sentences + [button_label(deed, language) for deed in ACTION_LABELS]


@pytest.mark.slow
def test_every_status_text_is_translatable(tmp_path: Path) -> None:
    sentences = status_texts(TranslatedLanguage(write_catalogue(tmp_path), UTC))
    assert [text for text in sentences if untranslated_words(text) or "«" not in text] == []


def test_no_page_uses_the_terms_of_the_protocol() -> None:
    """Pages use everyday words, and not those of the protocol. The terminal may use the names of its commands, which
    `languages` lists.
    """
    jargon = re.compile(
        r"\b(admit|adopt|amend|assent|ballot|canonical|certificate|charter|digest|endorse|enrol|epoch|lapse|mandate"
        r"|membership|motion|node|operation|peer|quorum|remit|revoke|roll|teller|ticket|void|(common|member) council)\w*",
        re.IGNORECASE,
    )
    shown = [re.sub(r"%\(\w+\)s", "", str(message.id)) for message in texts.extract_texts() if message.id]
    assert [words for words in shown if jargon.search(words)] == []


def test_another_language_has_its_own_days_and_lists(tmp_path: Path) -> None:
    german = TranslatedLanguage(write_sample_catalogue(tmp_path), UTC)
    assert (german.code, german.name, german.direction) == ("de", "Deutsch", "ltr")
    assert german.format_list(["Ana", "Ben", "Mei"]) == "Ana, Ben und Mei"
    assert german.until(to_ms(datetime(2026, 12, 31, 20, tzinfo=UTC)), to_ms(NOW)) == "«until 20:00 on 31. Dezember»"
    assert german.until(to_ms(datetime(2027, 1, 2, 20, tzinfo=UTC)), to_ms(NOW)) == "«until 20:00 on 2. Januar 2027»"
    assert [german.number(1250), german.number(Fraction(5, 2))] == ["1.250", "2,50"]
    assert [ENGLISH.number(1250), ENGLISH.number(Fraction(5, 2))] == ["1,250", "2.50"]
    arabic = TranslatedLanguage(write_sample_catalogue(tmp_path, "ar"), UTC)
    assert arabic.direction == "rtl"


def test_names_in_the_opposite_direction_are_isolated(tmp_path: Path) -> None:
    """Arabic names in English text, and Latin ones in Arabic text, are isolated with Unicode marks, so that the text
    around them stays in order.
    """
    isolated = "\u2068%s\u2069"
    arabic = TranslatedLanguage(write_sample_catalogue(tmp_path, "ar"), UTC)
    for language, own, other in ((ENGLISH, "Zoë", "سلمى"), (arabic, "سلمى", "Zoë")):
        text = language.gettext("%(name)s changed the text after you agreed. Do you still agree?", name=other)
        assert isolated % other in text
        assert isolated[0] not in language.gettext("%(name)s wants to join. Do you agree?", name=own)
    assert isolated % "Ana" in arabic.format_list(["Ana", "سلمى"])
    # A browser that chooses the direction goes by the first letter.
    assert ENGLISH.gettext("%(name)s wants to join. Do you agree?", name="سلمى").startswith("\u200e")
    assert arabic.format_list(["Ana", "سلمى"]).startswith("\u200f")


@for_each_row(
    ("name", "said"),
    [
        ("Ana", "Le vote d’Ana\u00a0: «\u00a0oui\u00a0». Est-ce qu’Ana reste\u202f?"),
        ("Élise et Ben", "Le vote d’Élise et Ben\u00a0: «\u00a0oui\u00a0». Est-ce qu’Élise et Ben reste\u202f?"),
        ("Ben", "Le vote de Ben\u00a0: «\u00a0oui\u00a0». Est-ce que Ben reste\u202f?"),
        ("8 ?", "Le vote de 8 ?\u00a0: «\u00a0oui\u00a0». Est-ce que 8 ? reste\u202f?"),
    ],
)
def test_french_uses_elision_and_non_breaking_spaces(name: str, said: str) -> None:
    """French text has elisions such as "d'Ana", and non-breaking spaces before its punctuation marks."""
    text = "Le vote de %(name)s : « oui ». Est-ce que %(name)s reste ?"
    french = load_language("fr", UTC)
    # A text that is missing from the catalogues follows the same typographic rules as a translation.
    assert french.gettext(text, name=name) == french.ngettext(text, text, 2, name=name) == said
    page = _build_environment(french).from_string("{{ _(text, name=name) }}{{ ngettext(text, text, 2, name=name) }}")
    assert page.render(text=text, name=name) == said * 2


def test_machine_translation_is_marked_as_unreviewed(tmp_path: Path) -> None:
    file = write_sample_catalogue(tmp_path)
    assert TranslatedLanguage(file).is_reviewed
    file.write_text(re.sub('(?<="Language-Team: )[^\\\\]*', languages.UNREVIEWED_TEAM, file.read_text()))
    assert not TranslatedLanguage(file).is_reviewed
    texts.update_catalogue(file, select_sample_texts())
    assert not TranslatedLanguage(file).is_reviewed


def test_a_language_is_compiled_once(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(sys, "dont_write_bytecode", False)
    file, compiled = write_sample_catalogue(tmp_path), list[str]()
    compile_ = words_catalogue._compile_catalogue
    monkeypatch.setattr(
        words_catalogue, "_compile_catalogue", lambda source, code: compiled.append(code) or compile_(source, code)
    )
    cache_file = tmp_path / "__pycache__" / "de.mo"
    for damage in (b"", b"x", None):
        if damage is not None:
            cache_file.parent.mkdir(exist_ok=True)
            cache_file.write_bytes(damage)
        assert TranslatedLanguage(file).gettext("Vote") == "«Vote»"
    assert compiled == ["de", "de"]
    file.write_text(file.read_text().replace("«Vote»", "Wählen"))
    assert [TranslatedLanguage(file).gettext("Vote") for _ in range(2)] == ["Wählen"] * 2
    assert compiled == ["de"] * 3


def test_adding_a_catalogue_file_adds_a_language(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(languages, "CATALOGUES", tmp_path)
    load_language.cache_clear()
    list_languages.cache_clear()
    assert list_languages() == ["en"]
    write_sample_catalogue(tmp_path)
    write_sample_catalogue(tmp_path, "pt_BR")
    assert list_languages() == ["en"]  # until the next start
    list_languages.cache_clear()
    assert list_languages() == ["en", "de", "pt_BR"]
    assert load_language("de", UTC).gettext("Vote") == "«Vote»"
    assert load_language("fr", UTC).gettext("Vote") == load_language().gettext("Vote") == "Vote"
    assert parse_accept_language("fr;q=0.9, de-AT;q=0.8, en;q=0.7") == "de"
    assert parse_accept_language("pt-br, en") == "pt_BR"
    assert parse_accept_language("en-GB, de;q=0.5") == "en"
    assert parse_accept_language("de;q=0, xx;q=abc, ;;,") == "en"
    load_language.cache_clear()
    list_languages.cache_clear()


def test_translations_fit_their_texts(record_property: Callable[[str, object], None]) -> None:
    """Missing translations are only reported, at the end of the test run. `make deb` requires all of them."""
    messages, files = texts.extract_texts(), sorted(languages.CATALOGUES.glob("*.po"))
    assert [fault for file in files for fault in texts.find_errors(file, messages)] == []
    for file in files:
        if missing := texts.list_untranslated(file, messages):
            record_property("untranslated", f"{file.stem}: {len(missing)}")


def test_missing_translations_are_found(tmp_path: Path) -> None:
    messages = select_sample_texts()
    file = tmp_path / "de.po"
    texts.update_catalogue(file, messages)
    assert len(texts.list_untranslated(file, messages)) == len(messages)
    complete = write_sample_catalogue(tmp_path)
    assert (texts.list_untranslated(complete, messages), list(texts.find_errors(complete, messages))) == ([], [])
    complete.write_text(complete.read_text().replace("«until %(hour)s tomorrow»", "«until %(our)s tomorrow»"))
    assert list(texts.find_errors(complete, messages)) == [
        "de names something that is not there: until %(hour)s tomorrow"
    ]
    texts.update_catalogue(complete, messages)
    assert "«Vote»" in complete.read_text()


def test_catalogues_are_sorted_wherever_their_texts_are_in_the_code(tmp_path: Path) -> None:
    file = tmp_path / "de.po"
    for order in ("cab", "bdca"):  # The first creates the file, and the second updates it.
        messages = Catalog()
        for text in order:
            messages.add(text)
        texts.update_catalogue(file, messages)
        assert re.findall(r'msgid "(.+)"', file.read_text()) == sorted(order)


def test_templates_contain_no_untranslatable_text() -> None:
    assert {
        path.name: words for path in texts.list_templates() if (words := texts.find_unmarked_texts(path.read_text()))
    } == {}


def test_translators_get_every_text_that_templates_look_up() -> None:
    messages = texts.extract_texts()
    used = {words for path in texts.list_templates() for words in re.findall(r"\b_\(\"([^\"]*)\"", path.read_text())}
    assert used
    assert [words for words in sorted(used) if words not in messages] == []


def test_no_translated_text_is_inside_another_string() -> None:
    """Python 3.11 parses an f-string as one piece, so the tool that collects texts for translators would miss a text
    inside one.
    """
    gettext_name = re.compile(r"^n?gettext$")
    hidden = [
        f"{path.name}:{call.lineno}"
        for path in ROOT.glob("node/**/*.py")
        if "gettext(" in (source := path.read_text())
        for text in ast.walk(ast.parse(source))
        if isinstance(text, ast.JoinedStr)
        for call in ast.walk(text)
        if isinstance(call, ast.Call) and isinstance(call.func, ast.Attribute) and gettext_name.match(call.func.attr)
    ]
    assert hidden == []


def test_capitalisation_follows_the_language() -> None:
    assert (
        capitalize("istenen", load_language("tr")),
        capitalize("ist", load_language("de")),
        capitalize("is it"),
    ) == ("İstenen", "Ist", "Is it")


def test_untranslatable_template_text_is_detected() -> None:
    page = """{# a remark #}<p title="A tip">{% trans %}Seen{% endtrans %} {{ name }} · Not seen</p><script>let unread</script>"""
    assert texts.find_unmarked_texts(page) == ["A tip", "· Not seen"]


def test_every_plural_names_the_number_that_it_depends_on() -> None:
    # Without an explicit variable, Jinja picks the plural by the first one, which may be a person's name.
    several = re.compile(r"{%-? trans [^%]*,[^%]*%}(?:(?!endtrans).)*{% pluralize %}", re.DOTALL)
    assert {path.name: found for path in texts.list_templates() if (found := several.findall(path.read_text()))} == {}


@pytest.mark.parametrize(
    ("asked", "code"),
    [
        ({}, "en"),
        ({"LANG": "de_AT.UTF-8"}, "de"),
        ({"LANG": "de_DE.UTF-8", "LC_MESSAGES": "fr_FR@euro"}, "fr"),
        ({"LANG": "de_DE.UTF-8", "LC_ALL": "C.UTF-8"}, "en"),
        ({"LANG": "de_DE.UTF-8", "LC_ALL": ""}, "de"),
    ],
)
def test_terminal_language_follows_the_locale_variables(
    asked: dict[str, str], code: str, monkeypatch: pytest.MonkeyPatch
) -> None:
    for name in ("LC_ALL", "LC_MESSAGES", "LANG"):
        monkeypatch.delenv(name, raising=False)
    for name, value in asked.items():
        monkeypatch.setenv(name, value)
    assert terminal_language().code == code


def test_an_english_terminal_keeps_the_words_that_scripts_expect(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("LC_ALL", "C")
    ballot, reader = told.make_counted_ballot(waits=True, final=False), Reader(told.NOW, "nina", terminal_language())
    assert "our member councils" in describe_ballot_status(ballot, reader).words


def test_a_terminal_explains_in_its_language_why_something_no_longer_applies() -> None:
    reader = Reader(told.NOW, "nina", load_language("de"))
    assert "der Text wurde gelöscht" in str(
        describe_ballot_status(told.make_counted_ballot(ended="its text was deleted"), reader)
    )


def test_guides_and_texts_quote_current_button_and_page_names() -> None:
    elsewhere = {
        "Add to Home Screen",
        "Authenticated SMTP",
        "Date & Time",
        "DNS only",
        "Folkmoot",
        "Help & About",
        "I bring it",
        "Open in browser",
        "Proxied",
        "Share",
    }
    examples = {"Add a language", "A bench = 300", "Euros a month = 3500"}
    forms = [form for message in texts.extract_texts() if message.id for form in texts._forms(message.id)]
    names = (re.sub(r"%\\\(\w+\\\)s", ".+", re.escape(one.rstrip("."))) for one in forms)
    known = re.compile(f"(?:{'|'.join(names)})[.,]?", re.IGNORECASE)
    guides = [path.read_text().replace("'", "’") for path in ROOT.glob("docs/guides/*.md")]
    quoted = {
        *(name for text in forms for name in re.findall(r"“([A-Z][^”%{]+)”", text)),
        *(name for text in guides for name in re.findall(r"(?<![*\w])\*([A-Z][^*\n]+)\*(?!\*)", text)),
    }
    headings = {
        name
        for name in ("Install Folkmoot", "Add an administrator")
        if f"# {name}\n" in (ROOT / "docs/guides/install.md").read_text()
    }
    assert {name for name in quoted if known.fullmatch(name) is None} - elsewhere - headings == examples


def test_comments_on_paper_votes_in_existing_logs_are_recognised() -> None:
    for words in (
        "On paper, with Ana",
        "Auf Papier, mit Ana",
        "En papel, con Ana",
        "Sur papier, avec Ana",
        "Kâğıtta, Ana ile",
        "على الورق، مع Ana",
    ):
        assert is_paper_vote_comment(words), words
    assert not is_paper_vote_comment("On paper it looks better, with Ana")


def test_isolating_a_value_keeps_html_as_html_and_text_as_text() -> None:
    values = load_language("ar").isolate_values({"html": Markup("<b>Yard</b>"), "text": "<b>"})
    assert Markup("%(html)s %(text)s") % values == "\u2068<b>Yard</b>\u2069 \u2068&lt;b&gt;\u2069"


def test_list_translations_equals_the_catalogues() -> None:
    assert languages.list_translations(ON_PAPER) == [load_language(code).gettext(ON_PAPER) for code in list_languages()]
