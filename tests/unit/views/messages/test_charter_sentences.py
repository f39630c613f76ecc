"""Different charters read differently, the same on nodes and phones, and changes of different rules both survive."""

import json
import re
import subprocess
from functools import cache
from itertools import combinations, pairwise

import pytest
from msgspec import inspect

from folkmoot.engine.councils.charter_merge import carry_over
from folkmoot.features.assembly.charter_messages import SUGGESTED_RULES, build_assembly_rules
from folkmoot.formats.i18n.english import TERMINAL_LANGUAGE, Language
from folkmoot.views.messages.motions.charter_sentences import (
    SECTIONS,
    TABLE,
    find_changed_rules,
    word_changes,
    word_charter,
)
from folkmoot.views.messages.motions.rule_changes import list_new_behaviours
from folkmoot.web.static_files import load_static_text
from folkmoot_protocol.council.charter import (
    ASSEMBLY_RULES,
    KNOWN_RULES,
    NEWEST_RULES,
    SECRET_RULES,
    SHARES_RULES,
    TELLER_PROFILES,
    VERSIONS,
    Charter,
    parse_charter,
)
from folkmoot_protocol.council.rules import RULES_BY_VERSION
from folkmoot_protocol.errors import Malformed
from folkmoot_protocol.ids import format_operation_id
from tests.support.councils.real_charters import Street, build_setup_charter

ENGLISH = Language()
NO_ISOLATES = dict.fromkeys([0x2068, 0x2069])  # Phones isolate a right-to-left value again if it is isolated already.
IDS = sorted(format_operation_id(bytes([n]) * 32) for n in range(3))
WORDS = [*IDS, *TELLER_PROFILES, "", "at_least", "more_than", "heads", "shares", "both", "decided", "cast", "roll"]
WORDS += ["members", "seats", "public", "each", "x”.\nVotes can be secret. “%(text)s {number}", "دار"]
PLAIN = build_setup_charter()
SECRET = build_setup_charter(rules=[NEWEST_RULES, SECRET_RULES])
ASSEMBLY = build_setup_charter(
    rules=[NEWEST_RULES, ASSEMBLY_RULES], assembly=build_assembly_rules(SUGGESTED_RULES["other"])
)


def divide(by, **more):
    groups = [{"name": "users", **more}, {"name": "workers", "members": IDS[:2], **more}]
    return {"classes": {"by": by, "of": groups}, "openers": "Board"}


BASES = [
    build_setup_charter(ballots=divide("each")),
    build_setup_charter(
        rules=[NEWEST_RULES, ASSEMBLY_RULES, SHARES_RULES],
        assembly=build_assembly_rules(SUGGESTED_RULES["coop-es"]._replace(counts="both")),
        shares=1,
    ),
    build_setup_charter(
        ballots=divide("shares", share=[1, 2]),
        mandates={"term": 15_552_000, "terms": 2, "notice": 3600, "petition": ["at_least", 1, 5]},
        endorsement={"threshold": ["more_than", 1, 2], "notice": 604_800},
        check={"council": IDS[0], "stay": 86_400, "questions": 5},
    ),
]


def vary(value, key=""):
    """Yield copies of plain data that differ in one place. This knows nothing of the table."""
    if key == "rules":
        yield from ([version, *value[1:]] for version in sorted(VERSIONS))
        yield from ([*value, name] for name in sorted(KNOWN_RULES - VERSIONS - set(value)))
    elif isinstance(value, dict):
        for name, part in value.items():
            yield {other: one for other, one in value.items() if other != name}
            yield from ({**value, name: changed} for changed in vary(part, name))
    elif isinstance(value, list):
        if all(isinstance(one, int) for one in value):
            yield [one * 2 for one in value]
        for index, part in enumerate(value):
            yield value[:index] + value[index + 1 :]
            yield from ([*value[:index], changed, *value[index + 1 :]] for changed in vary(part))
    elif isinstance(value, int):
        yield from (0, 1, 3600, 1_000_000, value - 1, value + 1, value + 60, value + 3600, value * 2)
    else:
        yield from (*WORDS, f"{value}x")


@cache
def list_pairs():
    pairs = {}
    for base in BASES:
        for data in vary(base.data()):
            try:
                changed = parse_charter(data)
            except Malformed:
                continue
            if changed != base:
                pairs[changed.digest()] = base, changed
    return list(pairs.values())


def list_declared(kind):
    if isinstance(kind, inspect.StructType):
        for field in kind.fields:
            yield kind.cls, field.name
            yield from list_declared(field.type)
    for inner in (*getattr(kind, "types", ()), getattr(kind, "item_type", None)):
        if inner is not None:
            yield from list_declared(inner)


def list_used(value):
    for name in getattr(value, "__struct_fields__", ()):
        if getattr(value, name):
            yield type(value), name
            yield from list_used(getattr(value, name))
    for item in value if isinstance(value, list) else ():
        yield from list_used(item)


def test_every_version_from_the_seventh_says_what_it_changes():
    for old, new in pairwise(list(RULES_BY_VERSION)[5:]):
        assert list_new_behaviours([old], [new], has_seats=True), new


def test_the_samples_use_every_field_of_the_protocol():
    used = {field for _, charter in list_pairs() for field in list_used(charter)}
    assert used == set(list_declared(inspect.type_info(Charter)))


@pytest.mark.slow
@pytest.mark.parametrize("language", [ENGLISH, TERMINAL_LANGUAGE])
def test_changing_any_field_changes_the_words(language):
    charters = [*BASES, *(changed for _, changed in list_pairs())]
    assert len({tuple(word_charter(one, language).values()) for one in charters}) == len(charters)
    for base, changed in list_pairs():
        rows = word_changes(base, changed, language)
        assert rows
        assert all(row.before != row.after for row in rows)


@pytest.mark.parametrize(
    ("changes", "sentence"),
    [
        (
            {"thresholds": {"adoption": ["at_least", 2, 3]}},
            "Approving a proposal takes two thirds, or a majority in a vote.",
        ),
        ({"ballots": {"quorum": ["more_than", 2, 5]}}, "A vote counts if more than 2 in 5 take part."),
        ({"durations": {"notice": 129_600}}, "A vote lasts at least 1 day and 12 hours."),
        ({"limits": {"devices": 1}}, "A member can use 1 device."),
        ({"rules": SECRET.rules}, "Votes can be secret."),
    ],
)
def test_one_change_is_one_exact_sentence(changes, sentence):
    assert [row.after for row in word_changes(PLAIN, build_setup_charter(**changes), ENGLISH)] == [sentence]


def test_no_sentence_shows_raw_data():
    for base in BASES:
        for sentence in word_charter(base, ENGLISH, lambda _: "Ana").values():
            assert not re.search(r"[\[_%/]|\d{4}|\w\.\w", sentence), sentence


def test_a_purpose_cannot_pose_as_a_rule():
    forged = parse_charter({**PLAIN.data(), "purpose": "x”.\nVotes can be secret. “"})
    (row,) = word_changes(PLAIN, forged, ENGLISH)
    assert re.fullmatch("Our purpose is “[^“”\n]*”.", row.after)


def test_an_apostrophe_cannot_end_a_quotation_in_a_terminal():
    (row,) = word_changes(PLAIN, parse_charter({**PLAIN.data(), "purpose": "x'. \"y"}), TERMINAL_LANGUAGE)
    assert row.after == 'Our purpose is "x\'. ⟨U+0022⟩y".'


@pytest.mark.slow
def test_namesakes_read_differently():
    for base, changed in list_pairs():
        assert all(row.before != row.after for row in word_changes(base, changed, ENGLISH, lambda _: "Ana"))


def test_the_table_is_translated_for_phones():
    assert list(SECTIONS.values()) == list(TABLE["sections"])
    words = load_static_text("charter_sentences.de.js").partition("\n")[0]
    assert '"Votes can be secret.": ' in words
    assert "%(number)s Stunden" in words


def word_on_phone(folder, charters):
    (folder / "sentences.mjs").write_text(load_static_text("charter_sentences.js"))
    script = """
      import { readFileSync } from "node:fs";
      import { wordCharter } from "./sentences.mjs";
      const charters = JSON.parse(readFileSync(0, "utf8"));
      const word = (one) => { try { return wordCharter(one).map((row) => row.sentence); } catch (e) { return e.name; } };
      console.log(JSON.stringify(charters.map(word)));"""
    command = ["node", "--input-type=module", "-e", script]
    return json.loads(subprocess.check_output(command, cwd=folder, input=json.dumps(charters).encode()))


@pytest.mark.slow
def test_phones_say_the_same(tmp_path):
    charters = [changed for _, changed in list_pairs()]
    admissions = [["more_than", 1, 2], ["at_least", 2, 3]]
    charters += [
        build_setup_charter(tellers=profile, thresholds={"admission": share})
        for profile in TELLER_PROFILES
        for share in admissions
    ]
    for charter, said in zip(charters, word_on_phone(tmp_path, [one.data() for one in charters]), strict=True):
        expected = word_charter(charter, ENGLISH).values()
        assert [one.translate(NO_ISOLATES) for one in said] == [one.translate(NO_ISOLATES) for one in expected]


def test_phones_refuse_what_has_no_words(tmp_path):
    changes = [{"king": "Ana"}, {"size.max": 3}, {"name": 7}, {"size": None}, {"rules": [NEWEST_RULES, "x/1"]}]
    assert set(word_on_phone(tmp_path, [PLAIN.data() | one for one in changes])) == {"TypeError"}


def test_secret_votes_and_assemblies_both_pass():
    street = Street(PLAIN, 6)
    street.agree({"kind": "charter", "charter": SECRET.data(), "replaces": PLAIN.digest()})
    merged = carry_over(PLAIN, ASSEMBLY, street.council.charter)
    assert word_changes(SECRET, merged, ENGLISH) == word_changes(PLAIN, ASSEMBLY, ENGLISH)
    street.agree({"kind": "charter", "charter": merged.data(), "replaces": SECRET.digest()})
    now = street.council.charter
    assert now.secret
    assert now.assembly == ASSEMBLY.assembly
    assert not find_changed_rules(PLAIN, SECRET) & find_changed_rules(SECRET, now)  # The first decision still applies.


@pytest.mark.slow
def test_carrying_over_adds_nothing_and_undoes_nothing():
    pairs = list_pairs()[::13]
    rules = [find_changed_rules(*pair) for pair in pairs]
    words = [word_changes(*pair, ENGLISH) for pair in pairs]
    merges = 0
    for first, second in combinations(range(len(pairs)), 2):
        base, proposed = pairs[first]
        other_base, current = pairs[second]
        if other_base is not base:
            continue
        merged = carry_over(base, proposed, current)
        assert merged == carry_over(base, current, proposed)
        if rules[first] & rules[second]:
            assert merged is None
        elif merged is not None:
            merges += 1
            assert word_changes(current, merged, ENGLISH) == words[first]
            assert word_changes(proposed, merged, ENGLISH) == words[second]
    assert merges > len(pairs)


@pytest.mark.parametrize("kind", SUGGESTED_RULES)
def test_a_council_can_start_with_secret_votes_and_assemblies(kind):
    rules = [NEWEST_RULES, ASSEMBLY_RULES, SECRET_RULES]
    street = Street(build_setup_charter(rules=rules, assembly=build_assembly_rules(SUGGESTED_RULES[kind])), 6)
    assert {"Votes can be secret.", "Assemblies can decide."} <= {
        *word_charter(street.council.charter, ENGLISH).values()
    }
