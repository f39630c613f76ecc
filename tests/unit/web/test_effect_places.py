"""Every field that alters an effect's meaning alters its words: on the page, on the phone,
at a terminal and in minutes.

Most of these effects contradict each other, so none is decided: the terminal and the minutes lay out the API's answers.
"""

import re
import shutil
from collections import defaultdict
from html import unescape
from itertools import chain, cycle

import pytest
from msgspec import inspect

from folkmoot.cli.terminal.effect_rows import print_rows
from folkmoot.formats.documents.report_sheet import (
    ReportLine,
    ReportSheet,
    SheetEntry,
    format_report_html,
    format_report_text,
)
from folkmoot.formats.i18n.english import TERMINAL_LANGUAGE
from folkmoot.formats.i18n.languages import list_languages
from folkmoot.views.messages.motions.charter_sentences import find_changed_rules
from folkmoot.views.messages.motions.effect_lines import list_row_lines
from folkmoot.views.messages.people import PeopleNames
from folkmoot.views.queries.ballots.ballots import build_ballot_answer
from folkmoot.views.queries.motions.motions import build_motion_answer
from folkmoot_protocol.codec import encode
from folkmoot_protocol.council.operations.kinds import Effect, Elect
from folkmoot_protocol.council.operations.seats import ElectDelegates
from folkmoot_protocol.ids import digest, format_operation_id
from tests.attacks.councils import new_tellers
from tests.pages.halls import request_to_join
from tests.support.councils.small_councils import Person, Teller, World, wire
from tests.support.federations.endorsing_federations import TieredWorld, found_federation, found_named_commune
from tests.support.federations.federations import build_mandate, submit_application
from tests.support.harness.repetitions import repetitions
from tests.support.pages.page_client import open_pages
from tests.support.pages.phone_words import read_presses
from tests.unit.views.messages.test_charter_sentences import BASES, list_pairs
from tests.unit.web.test_receipt_words import open_ballot

TYPES = inspect.type_info(Effect | Elect | ElectDelegates).types
PEOPLE = [Person(name) for name in ("Rae", "Sam", "Tia")]
MINUTE, DAY = 60_000, 86_400_000
WITHOUT_MEANING = {
    # With any other value, the effect lapses.
    *("adopt.proposal", "adopt.replaces", "charter.replaces", "tellers.replaces", "tellers.tellers.possession"),
    # Only the delegate herself can sign a key for her use.
    *(f"{people}.{name}" for people in ("mandate.delegates", "elect-delegates.candidates") for name in ("device", "grant", "possession")),
    # A hint for reaching a node, which then has to prove its key.
    "tellers.tellers.addresses",
}  # fmt: skip
SHOWN = re.compile(
    r'<h1 id="ask">.*?</h1>|<ul class="diff effect.*?</ul>'
    r'|<section class="ask">.*?</section>|<header id="head".*?</header>|<li dir="auto">.*?</li>',
    re.DOTALL,
)
"""A title and its rows, or what pages show instead: a text, and an election with its candidates."""
PLAIN_MARKS = str.maketrans("“”’", '""\'')
RAW = re.compile(r"at_least|more_than|[\[{]|%\(|\d{8}|bafy|z6Mk|undefined|null|None|NaN")


def build_values(valley, parents):
    """Return values for each field, by its path or its name. The first is the usual one."""
    world, council, above = valley.world, valley.world.council, parents[0]
    members = [council.head.persons()[one.key] for one in PEOPLE]
    texts, subjects = (
        [place.world.proposal(who, title, "By May.") for title in ("A bench", "A yacht")]
        for place, who in ((valley, PEOPLE[0]), (above, above.people[0]))
    )
    world.clock += MINUTE
    body = {"proposal": texts[0], "replaces": texts[0], "text": 0}
    amendment = world.say(PEOPLE[0], "proposal.amend", body, (texts[0],), texts=("By June.",))
    tellers = new_tellers(council, Teller("barn"), Teller("mill")).data()["tellers"]
    delegates = build_mandate(world, above.world, *PEOPLE)["delegates"]
    applicants = [found_named_commune(name, 2).world for name in ("Quay", "Dale")]
    return {
        **dict.fromkeys(["office", "committee", "matter"], ("Water", "Roads")),
        **dict.fromkeys(["remit", "text", "why"], (f"{'word ' * 50}one", f"{'word ' * 50}two")),
        **dict.fromkeys(["proposal", "operation", "answer.subject"], texts),
        **dict.fromkeys(["epoch", "after", "device", "question", "key", "node"], (digest(b"one"), digest(b"two"))),
        **dict.fromkeys(["grant", "possession"], (bytes(64), b"\1" * 64)),
        **dict.fromkeys(["suspended", "handed"], (True, False)),
        "version": [texts[0], amendment],
        "replaces": [council.charter.digest(), digest(b"two")],
        "adopt.replaces": [None],
        "request": [request_to_join(world, Person(name)) for name in ("Eve", "Mal")],
        "membership": members[:2],
        "person": [PEOPLE[0].key, PEOPLE[2].key],
        "members": [members[:1], members[:2]],
        "elect.candidates": [members[:2], members[1:], [members[0], None]],
        "charter": [council.charter.data() | {"template": name} for name in ("one", "two")],
        "profile": ["3-absence", "3-liar"],
        "tellers": [tellers[:1], tellers],
        "attachment": [1, 0],
        "parent": [one.id for one in parents],
        "application": [submit_application(world, world.founder, one) for one in applicants],
        "seat": valley.seats,
        "delegates": [delegates[:2], delegates[1::-1], delegates],
        "candidates": [delegates[:2], delegates[1::-1]],
        "since": [world.clock, world.clock - MINUTE],
        "until": [world.clock + 90 * DAY, world.clock + 90 * DAY + MINUTE],
        "overrule.ballot": [open_ballot(valley, title) for title in ("A pond?", "A shed?")],
        "ballot": [open_ballot(above, title, ["Oak", "Larch"]) for title in ("Here?", "There?")],
        "split": [[[1, 3, [0]], [2, 3, [1]]], [[1, 1, [0]]], [[1, 1, [1]]]],
        "instruct.split.0": [1, 2],
        "instruct.split.1": [3, 4],
        "instruct.split.2": [[0], [0, 1]],
        "allowed": [[], [[0], [1]], [[0], [0, 1]]],
        "subject": subjects,
    }


def look_up(values, path):
    return values.get(path) or values[path.rpartition(".")[2]]


def vary(kind, value, path, values):
    """Yield the path of each field within a value of a protocol's type, with copies of the value that differ there."""
    for one in getattr(kind, "types", ()):
        yield from vary(one, value, path, values)
    if isinstance(kind, inspect.ListType) and value:
        yield from ((name, [item, *value[1:]]) for name, item in vary(kind.item_type, value[0], path, values))
    fields = [(field.name, field.type) for field in getattr(kind, "fields", ())]
    for key, inner in [*fields, *enumerate(getattr(kind, "item_types", ()))]:
        if (own := f"{path}.{key}") not in WITHOUT_MEANING:
            _, second, *more = look_up(values, own)
            for name, part in [*((own, one) for one in (second, *more)), *vary(inner, value[key], own, values)]:
                changed = value.copy()
                changed[key] = part
                yield name, changed


def complete(effect):
    """Return an effect whose other fields fit a changed one: an instruction either splits the whole vote, or none."""
    if effect.get("allowed"):
        return effect | {"split": []}
    if len(effect.get("split", ())) == 2:
        (part, whole, first), (*_, second) = effect["split"]
        return effect | {"split": [[part, whole, first], [whole - part, whole, second]]}
    return effect


def list_effects(kinds, values):
    """Yield one effect of each kind and its variants, each after the field in which it differs."""
    for kind in kinds:
        effect = {"kind": kind.tag} | {one.name: look_up(values, f"{kind.tag}.{one.name}")[0] for one in kind.fields}
        yield kind.tag, effect
        yield from ((name, complete(changed)) for name, changed in vary(kind, effect, kind.tag, values))


def list_rule_changes():
    """Yield two changes of each rule. The test of those samples requires them to use every field of a charter."""
    by_field = defaultdict(list)
    for base, changed in list_pairs():
        by_field[min(find_changed_rules(base, changed))[0]].append((base, changed))
    for field, pairs in by_field.items():
        for base, changed in [pair for pair in pairs if pair[0] is pairs[0][0]][:2]:
            yield f"rule {field}", {"kind": "charter", "charter": changed.data(), "replaces": base.digest()}


def propose(home, who, effect):
    """Return the id of a new motion for an effect, or of a ballot if it is an election."""
    needs = tuple({one for one in effect.values() if isinstance(one, bytes) and one in home.world.council})
    if "candidates" in effect:
        return open_ballot(home, "Who?", ["One", "Two"], effect=effect)
    return home.world.move(who, effect, needs)


async def read_page(pages, id, language):
    path = f"/{'b' if id in pages.world.council.ballot_box.ballots else 'm'}/{format_operation_id(id)}"
    parts = sorted(SHOWN.findall(await pages.page(PEOPLE[2], path, language)))  # Each ballot shuffles its candidates.
    return unescape(re.sub(r"<(?!/?del)[^>]*>", "", " ".join(parts)))


def fetch_answer(pages, id):
    service = pages.node.service
    council = service.get_council(pages.world.council.id)
    if id in council.ballot_box.ballots:
        return build_ballot_answer(service, council, council.ballot_box.ballots[id])
    return build_motion_answer(service, council, PeopleNames(service, council), council.motions[id])


def read_terminal(answer, capsys):
    print_rows(answer.effect_rows)
    return f"{answer.effect_title}\n{capsys.readouterr().out}"


def build_minutes(answer):
    lines = [ReportLine(line) for line in list_row_lines(answer.effect_rows, TERMINAL_LANGUAGE)]
    return ReportSheet("", answer.effect_title, [], [SheetEntry("", lines)])


def list_alike(names, texts):
    by_text = defaultdict(list)
    for name, text in zip(names, texts, strict=True):
        by_text[text].append(name)
    return [same for same in by_text.values() if len(same) > 1]


def admit_people(place):
    for who in PEOPLE:
        place.world.admit(who, *place.people, named=True)
        place.people = [*place.people, who]


def build_federation():
    """Return a council with communes, its parents, and the effects of all kinds except shares."""
    valley = found_federation(name="Valley")
    admit_people(valley)
    valley.below = [found_named_commune(name, 2) for name in ("Mill", "Barn")]
    for commune in valley.below:
        valley.seats.append(valley.seat(commune))
    parents = [found_federation(valley, name=name) for name in ("North", "South")]
    return valley, parents, list_effects([one for one in TYPES if one.tag != "shares"], build_values(valley, parents))


def build_house():
    """Return the same for a council with shares, and for changes of those and of each rule."""
    founder = Person("Ada")
    house = TieredWorld(World(founder, next(base for base in BASES if base.shares)), [founder])
    admit_people(house)
    for base in BASES:  # A change is compared with a charter that someone has proposed.
        propose(house, founder, house.build_charter_change() | {"charter": base.data()})
    rae, sam = (house.world.council.head.persons()[one.key] for one in PEOPLE[:2])
    values = {"shares": [[[rae, 2]], [[rae, 2], [sam, 2]]], "shares.shares.0": [rae, sam], "shares.shares.1": [2, 3]}
    return house, [], chain(list_effects([one for one in TYPES if one.tag == "shares"], values), list_rule_changes())


@pytest.mark.long
@pytest.mark.trio
@pytest.mark.skipif(shutil.which("node") is None, reason="`node` is not installed")
@pytest.mark.parametrize("build", [build_federation, build_house])
@pytest.mark.parametrize("languages", repetitions([["en"], list(list_languages())], quick=0, long=1), ids=" ".join)
async def test_effects_that_differ_in_any_field_read_differently_everywhere(tmp_path, capsys, build, languages):
    home, parents, cases = build()
    names, effects = zip(*cases, strict=True)
    assert list_alike(names, map(encode, effects)) == []
    # A delegate's motion on her own recall has the title of stepping down, which a phone cannot tell from the effect.
    movers = (PEOPLE[1] if name == "recall" else who for who, name in zip(cycle(home.people), names))
    ids = [propose(home, who, effect) for who, effect in zip(movers, effects, strict=True)]
    known = home.world.council.motions.keys() | home.world.council.ballot_box.ballots.keys()
    assert [name for name, id in zip(names, ids, strict=True) if id not in known] == []

    async with open_pages(tmp_path, home.world) as pages:
        await pages.node.service.submit([wire(one) for parent in parents for one in parent.world.said])
        answers = [fetch_answer(pages, id) for id in ids]
        words = {
            "terminal": [read_terminal(answer, capsys) for answer in answers],
            "minutes": [format_report_text(build_minutes(answer)) for answer in answers],
            "printed minutes": [format_report_html(build_minutes(answer)) for answer in answers],
        }
        for language in languages:
            said = await read_presses(pages, PEOPLE[2], [[id] for id in ids], language)
            assert all(one.is_readable for one in said)
            words[f"dialog {language}"] = ["\n".join(one.dialog) for one in said]
            words[f"receipt {language}"] = ["\n".join(one.receipt) for one in said]
            words[f"page {language}"] = [await read_page(pages, id, language) for id in ids]

    assert {place: alike for place, texts in words.items() if (alike := list_alike(names, texts))} == {}
    usual = [names.index(kind.tag) for kind in TYPES if kind.tag in names]
    del words["printed minutes"]
    assert [texts[index] for texts in words.values() for index in usual if RAW.search(texts[index])] == []
    # Only the members of a reviewer, which this council is not, get the signed titles of the texts under review.
    titles = {index: answers[index].effect_title for index in usual if names[index] not in ("ask", "stay")}
    assert {index: words["dialog en"][index].partition("\n")[0].translate(PLAIN_MARKS) for index in titles} == titles
