"""Pages show every field that a mover can choose, phones have words for every decision, and all can be translated."""

import json
import re
import shutil
import subprocess
from pathlib import Path

import pytest

from protocol.codec import encode
from protocol.ids import digest, format_operation_id
from tests.attacks.councils import new_tellers
from tests.pages.halls import request_to_join
from tests.support.councils.small_councils import Person, Teller, wire
from tests.support.federations.endorsing_federations import found_federation, found_named_commune
from tests.support.federations.federations import build_mandate, submit_application
from tests.support.pages.page_client import open_pages

NODE = Path(__file__).parents[3] / "node"
KINDS = dict(re.findall(r"(?m)^([^:\n]+): (.*)", (NODE.parent / "tests/unit/council/operations/kinds.txt").read_text()))
EFFECTS = {name.removeprefix("effect "): fields for name, fields in KINDS.items() if name.startswith("effect ")}
LIST_WORDLESS = """
import { isDeciding } from "./sending/deciding_kinds.js";
import { RECEIPTS } from "./words/receipt_words.js";
import { DECIDING } from "./second_opinion/saved_operations.js";
console.log(...JSON.parse(process.argv[1]).filter((kind) => isDeciding(kind) && !(RECEIPTS.has(kind) && DECIDING.has(kind))));
"""
DAY = 86_400_000
SHOWN = re.compile(r'<h1.*?</h1>|<p class="(?:rule|spot|fine"><b>).*?</p>|<div class="said doc".*?</div>')
UNVARIED = {"replaces", "after", "grant", "possession", "proposal", "answer.subject", "question", "shares"}
"""Fields for which only one value has an effect, given the others. The last two need a review, or a council with shares."""


@pytest.mark.slow
@pytest.mark.skipif(shutil.which("node") is None, reason="`node` is not installed")
def test_every_deciding_kind_has_a_sentence(tmp_path):
    scripts = shutil.copytree(NODE / "web/static", tmp_path / "static")
    (scripts / "package.json").write_text('{"type": "module"}')
    names = json.dumps([*KINDS, "ballot.unknown"])
    command = ["node", "--input-type=module", "--eval", LIST_WORDLESS, names]
    assert subprocess.check_output(command, cwd=scripts, text=True).split() == ["ballot.unknown"]


def test_only_codes_and_recovery_words_forbid_translation():
    tags = [tag for path in NODE.rglob("*.html") for tag in re.findall(r'<[^<]*translate="no"', path.read_text())]
    allowed = re.compile(r'<(samp|code|input|textarea|ol class="words|p class="compared"|b class="digits")')
    assert tags
    assert [tag for tag in tags if not allowed.match(tag)] == []


def test_no_option_takes_its_value_from_words_that_may_be_translated():
    tags = [tag for path in NODE.rglob("*.html") for tag in re.findall(r"<option\b[^<]*", path.read_text())]
    assert tags
    assert [tag for tag in tags if "value=" not in tag] == []


def list_fields(kind):
    """Return the names of an effect's own fields."""
    return re.findall(r"(\w+)\??: ", re.sub(r"\{.*?\}", "", EFFECTS[kind][1:-1]))


def build_values(valley, parents):
    """Return two values for each field of an effect, by its name or by `kind.name`."""
    world, council, above, who = valley.world, valley.world.council, parents[0], valley.people[2:4]
    members = [council.head.persons()[one.key] for one in who]
    texts, subjects = (
        [place.world.proposal(place.people[0], title, "By May.") for title in ("A bench", "A yacht")]
        for place in (valley, above)
    )
    terms = {"epoch": above.world.council.head.digest, "deadline": above.world.clock + 5 * DAY, "title": 0}
    terms["question"] = {"rule": "approval/1", "options": ["Oak", "Larch"]}
    ballots = [above.world.say(above.people[0], "ballot.open", terms, texts=(title,)) for title in ("Here?", "There?")]
    tellers = [new_tellers(council, Teller(name)).data()["tellers"] for name in ("barn", "mill")]
    applicants = [found_named_commune(name, 2).world for name in ("Quay", "Dale")]
    return {
        **dict.fromkeys(["office", "committee", "remit", "matter", "text", "why"], ("Water", "Roads")),
        **dict.fromkeys(["proposal", "version", "operation", "answer.subject"], texts),
        **dict.fromkeys(["epoch", "after", "device", "question"], (digest(b"one"), digest(b"two"))),
        **dict.fromkeys(["grant", "possession"], (bytes(64),)),
        **dict.fromkeys(["suspended", "handed"], (True, False)),
        "replaces": [council.charter.digest()],
        "adopt.replaces": [None],
        "request": [request_to_join(world, Person(name)) for name in ("Eve", "Mal")],
        "membership": members,
        "person": [one.key for one in who],
        "members": [members[:1], members],
        "shares": [[[members[0], number]] for number in (2, 3)],
        "charter": [council.charter.data() | {"template": name} for name in ("one", "two")],
        "profile": ["1", "4"],
        "tellers": tellers,
        "attachment": [0, 1],
        "parent": [one.id for one in parents],
        "application": [submit_application(world, world.founder, one) for one in applicants],
        "seat": valley.seats,
        "delegates": [build_mandate(world, above.world, one)["delegates"] for one in who],
        "since": [world.clock, world.clock - 3 * DAY],
        "until": [world.clock + days * DAY for days in (10, 90)],
        "ballot": ballots,
        "split": [[[1, 1, [option]]] for option in (0, 1)],
        "allowed": [[], [[0], [1]]],
        "subject": subjects,
    }


def vary_effects(values):
    """Yield the name of each field that a mover can choose, with two effects that differ in it."""
    for kind in EFFECTS:
        options = {name: values.get(f"{kind}.{name}") or values[name] for name in list_fields(kind)}
        effect = {"kind": kind} | {name: pair[0] for name, pair in options.items()}
        for name in (name for name in options if not UNVARIED & {name, f"{kind}.{name}"}):
            following = {"version": {"proposal": options[name][1]}, "allowed": {"split": []}}.get(name, {})
            yield f"{kind}.{name}", effect, effect | {name: options[name][1]} | following


@pytest.mark.long
@pytest.mark.trio
async def test_motions_that_differ_in_any_field_are_asked_in_different_words(tmp_path):
    valley = found_federation(found_named_commune("Mill", 2), found_named_commune("Barn", 2))
    parents = [found_federation(valley, name=name) for name in ("North", "South")]
    world, cases = valley.world, list(vary_effects(build_values(valley, parents)))
    effects = {encode(effect): effect for _, *pair in cases for effect in pair}
    motions = {}
    for number, (key, effect) in enumerate(effects.items()):
        needs = {value for value in effect.values() if isinstance(value, bytes) and value in world.council}
        motions[key] = world.move(valley.people[number % 2], effect, tuple(needs))
    async with open_pages(tmp_path, world) as pages:
        await pages.node.service.submit([wire(one) for parent in parents for one in parent.world.said])
        words = {}
        for key, id in motions.items():
            page = await pages.page(valley.people[3], f"/m/{format_operation_id(id)}")
            words[key] = SHOWN.findall(page)
    assert [name for name, one, other in cases if words[encode(one)] == words[encode(other)]] == []


@pytest.mark.slow
@pytest.mark.trio
async def test_a_copy_with_a_subject_does_not_keep_members_from_agreeing(tmp_path):
    mill = found_named_commune("Mill", 5)
    world, (ada, ben, cleo, dan, _) = mill.world, mill.people
    text, versions = world.proposal(ada, "A bench", "By May."), []
    for who, matter in ((ben, ""), (cleo, "water")):
        id = world.say(who, "proposal.amend", {"proposal": text, "replaces": text, "text": 0}, (text,), texts=("Now.",))
        world.move(who, {"kind": "adopt", "proposal": text, "version": id, "matter": matter}, (text, id))
        versions.append(format_operation_id(id))
    async with open_pages(tmp_path, world) as pages:
        page = await pages.page(dan, f"/p/{format_operation_id(text)}?text={versions[0]}")
        assert f'data-act="agree" data-what="{versions[0]}"' in page
        assert (await pages.press(dan, f"/agree/{versions[0]}", {"matter": ""}))[0] == 200
