"""The law: two things that differ in a field with consequences read differently before they are signed.

Something that is invalid, or to which no one is offered a yes, reads differently too. The fields come from the types,
so a new effect or field fails until it has a sample in `signed_fields.py`, or a reason here.

A differing check code alone is no difference: a dishonest proposer confirms the code of her own proposal.
"""

import copy
import re
import typing

import msgspec.inspect as types
import pytest
import trio

from folkmoot.views.messages.motions.effect_wording import word_effect
from folkmoot.views.messages.people import PeopleNames
from folkmoot.views.messages.tellers.key_checks import check_motion_keys
from folkmoot.views.queries.motions.assent_operations import build_assent_plan
from folkmoot.views.queries.motions.obsolete_motions import find_superseded_reason
from folkmoot_protocol.council.operations.accounts import Close
from folkmoot_protocol.council.operations.ballots import OpenBallot
from folkmoot_protocol.council.operations.kinds import Effect, Elect
from folkmoot_protocol.council.operations.rota import ShiftList
from folkmoot_protocol.council.operations.seats import ElectDelegates
from folkmoot_protocol.ids import format_operation_id
from tests.life.commune import MemoryService
from tests.life.signed_fields import build_ballots, build_motions, build_riders, change, open_vote, replay
from tests.support.councils.small_councils import Teller, default_rules
from tests.support.federations.delegate_federations import DELEGATE_DEVICE, read_part
from tests.support.federations.endorsing_federations import TieredWorld
from tests.support.federations.federations import VALLEY, submit_application
from tests.support.harness.repetitions import repetitions
from tests.support.pages.page_client import open_pages
from tests.support.pages.signing_scenes import ADA, BEN, CLEO, DAY, Commune, type_command

pytestmark = pytest.mark.slow
UNREAD = {
    "tellers.tellers.addresses": "Only hints for dialling. The node's key, which the code covers, is checked.",
    "ballot.epoch": "Tellers decline a ballot on an outdated epoch.",
    "ballot.supports": "They only allow the ballot to open.",
    "book.close.balances": "It follows from the entries. With another digest, nothing is closed.",
    "book.close.after": "It has to be the latest closing. With another, nothing is closed.",
}
"""The fields that need not change what is read."""
ONLY_IN_CODE = {
    "rekey.person": "The member whose keys are replaced has the code.",
    "rekey.device": "The member whose keys are replaced has the code.",
    "seat.application": "The applying commune has the code.",
    "believe.epoch": "The commune has the code.",
    "resume.after": "A yes is only offered within the repair that the member's own node plans.",
    "overrule.ballot": "The two votes have the same title and result, and the page links to the one that is meant.",
}
"""The fields that may show only in the check code, and how members check them without the proposer."""
ONLY_ON_PAGES = {"ballot.deadline": "It does not change what an answer means."}
REASONS = {"instruct.why", "stay.text"}
ANY_CASE = {"form.committee", "form.remit", "reform.remit", "office.office", "ask.text", "answer.text"}
"""New names and free words, which mean the same with other capitals."""
PLACES = ("page", "terminal")
KINDS = {OpenBallot: "ballot", Close: "book.close", ShiftList: "rota.list"}


def list_fields(info, path):
    if isinstance(info, types.StructType):
        return {one for field in info.fields for one in list_fields(field.type, f"{path}.{field.name}")}
    if isinstance(info, types.UnionType):
        return {one for part in info.types if not isinstance(part, types.NoneType) for one in list_fields(part, path)}
    return list_fields(info.item_type, path) if isinstance(info, types.ListType) else {path}


def list_read_fields(*classes):
    infos = map(types.type_info, classes)
    return sorted({one for info in infos for one in list_fields(info, info.tag or KINDS[info.cls])} - set(UNREAD))


MOTION_FIELDS = list_read_fields(*typing.get_args(Effect))
BALLOT_FIELDS = list_read_fields(OpenBallot, Elect, ElectDelegates)
RIDER_FIELDS = list_read_fields(Close, ShiftList)


def sweep(fields, *in_ci):
    return repetitions(dict.fromkeys([*in_ci, *fields]), quick=0, long=len(in_ci))


def read_motion(us, id, with_code):
    """Return the words that pages and terminals share, without direction marks. None if it is not offered."""
    service = MemoryService(us, us.parent)
    service.reported_keys[Teller("new").node] = Teller("new").key
    motion = us.council.pending().motions.get(id)
    if motion is None or find_superseded_reason(us.council, motion, us.clock):
        return None
    keys = check_motion_keys(service, us.council, id)
    if keys.is_contradicted:
        return None
    wording = word_effect(service, us.council, PeopleNames(service, us.council), motion.effect, id)
    rows = [row for row in wording.rows if with_code or row.sort != "code"]
    cells = [wording.title, *keys.warnings, *(cell for row in rows for cell in (row.label, row.before, row.after))]
    return "|".join(cells).replace("\u200f", "")


def gives_same_power(field, first, second):
    """Return whether one yes may cover two effects that differ in this field."""
    if field in ANY_CASE:
        name = field.partition(".")[2]
        return first[name].lower() == second[name].lower()
    if field in ("mandate.since", "mandate.until"):
        length = first["until"] - first["since"]
        distance = abs(first["until"] - second["until"])
        return distance < DAY or (length == second["until"] - second["since"] and distance <= length / 10)
    return field in REASONS


def check_motions(field):
    """Also check that a yes to one motion signs the other only if that is offered, and gives the same power."""
    kind, path = field.split(".", 1)
    start, samples = build_motions()
    effect = {"kind": kind, **samples[kind][0]}
    for value in samples[kind][1][path]:
        us = replay(start)
        other = change(effect, path, value)
        ids = []
        for who, one in ((ADA, effect), (CLEO, other)):
            needs = {id for id in one.values() if isinstance(id, bytes) and id in us.council.dag.rows}
            ids.append(us.move_ahead(who, one, tuple(needs)))
        first, second = (read_motion(us, id, field in ONLY_IN_CODE) for id in ids)
        assert first is not None, "The sample itself has to be offered."
        assert first != second, "They read alike."
        if second and gives_same_power(field, effect, other):
            continue
        for id in ids if second else ids[:1]:
            plan = build_assent_plan(MemoryService(us, us.parent), us.council, id, us.member(BEN))
            assert set(plan.assent) <= {format_operation_id(id)}, f"It signs the other: {value}"


def read_page(folder, us, path, who=BEN):
    async def read():
        async with open_pages(folder, us) as pages:
            await pages.node.service.submit([one.encode() for one in us.parent.said])
            return read_part(await pages.page(who, path))

    return trio.run(read)


def read_draft(folder, us, text):
    """Make Cleo's text a draft, and return what she reads above the button that proposes it."""
    us.say(CLEO, "talk.draft", {"on": text, "draft": True}, (text,))
    page = read_page(folder, us, f"/p/{format_operation_id(text)}", CLEO)
    return page[: page.index("Propose and agree")]


def read_prompt(folder, us, id, answer="yes", others=()):
    """Return what `moot vote` shows before it asks whether to sign."""
    shown, _ = type_command(folder, us, "vote", format_operation_id(id), answer, others=others)
    assert shown.endswith("?"), shown
    return shown


def check_readings(readings):
    """Check that the first reading differs from all others, in more than the ids of operations and check codes."""
    first, *others = (re.sub(r"bafy\w+|\b\w{4}(-\w{4})+\b", "", reading) for reading in readings)
    assert first not in others, "They read alike."


def read_ballot(folder, us, id, question, place):
    if place == "page":
        page = read_page(folder, us, f"/b/{format_operation_id(id)}")
        return " ".join(sorted(page.split())) if "options" in question else page  # Options are shuffled.
    if "options" in question:
        return read_prompt(folder, us, id, "#2")
    return read_prompt(folder, us, id, "agree" if question["rule"] == "consent/1" else "yes")


def check_ballots(folder, field, place):
    start, keys, needs, samples = build_ballots()
    body, path, values = samples[field]
    readings = []
    for number, terms in enumerate([body, *(change(body, path, value) for value in values)]):
        us = replay(start)
        id = open_vote(us, CLEO, needs, copy.deepcopy(keys), **terms)
        if id in us.council.ballot_box.ballots and us.council.ballot_box.ballots[id].accepted():
            readings.append(read_ballot(folder / str(number), us, id, terms["question"], place))
        else:
            assert number, "The sample itself has to be accepted."
            assert "secret" not in terms, "The teller has to have its keys."
    check_readings(readings)


def check_riders(folder, field, place):
    start, text, samples = build_riders()
    kind, path = field.rsplit(".", 1)
    body, values = samples[kind]
    readings = []
    for number, rider in enumerate([body, *(change(body, path, value) for value in values[path])]):
        us = replay(start)
        id = us.say(CLEO, kind, rider, (rider["on"], *(rider.get("entries") or ())))
        assert id not in us.council.without_effect
        if place == "draft":
            readings.append(read_draft(folder / str(number), us, text))
            continue
        us.move(CLEO, {"kind": "adopt", "proposal": text, "version": text}, (text,))
        if place == "page":
            readings.append(read_page(folder / str(number), us, f"/p/{format_operation_id(text)}"))
        else:
            readings.append(read_prompt(folder / str(number), us, text))
    check_readings(readings)


def test_every_field_has_a_sample():
    samples = build_motions()[-1] | build_riders()[-1]
    sampled = {f"{kind}.{path}" for kind, (_, values) in samples.items() for path in values}
    assert {*sampled, *build_ballots()[-1]} == {*MOTION_FIELDS, *BALLOT_FIELDS, *RIDER_FIELDS}


@pytest.mark.parametrize(
    "field", sweep(MOTION_FIELDS, "form.remit", "mandate.until", "mandate.delegates.grant", "seat.application")
)
def test_motions_read_differently(field):
    check_motions(field)


@pytest.mark.parametrize("field", sweep(BALLOT_FIELDS, "ballot.committee", "ballot.question.seats", "ballot.secret"))
def test_ballots_read_differently(tmp_path, field):
    for place in ["page"] if field in ONLY_ON_PAGES else PLACES:
        check_ballots(tmp_path / place, field, place)


@pytest.mark.parametrize("place", [*PLACES, "draft"])
@pytest.mark.parametrize("field", sweep(RIDER_FIELDS, "book.close.entries", "rota.list.tasks"))
def test_riders_read_differently(tmp_path, field, place):
    check_riders(tmp_path, field, place)


@pytest.mark.parametrize("place", PLACES)
def test_endorsements_of_texts_with_one_title_read_differently(tmp_path, place):
    start = Commune()
    start.parent.clock = start.clock
    valley = TieredWorld(start.parent, VALLEY)
    application = submit_application(start.parent, start.parent.founder, start)
    valley.decide({"kind": "seat", "application": application}, application)
    texts = [start.parent.proposal(VALLEY[0], "Dues", words) for words in ("Pay 109.", "Pay 901.")]
    for text in texts:
        valley.decide({"kind": "adopt", "proposal": text, "version": text}, text)
    readings = []
    for text in texts:
        us = replay(start)
        us.parent = replay(start.parent)
        ballot = TieredWorld(us.parent, VALLEY).ask(text, deadline=us.clock + 7 * DAY)
        if place == "page":
            readings.append(read_page(tmp_path / text.hex(), us, f"/question/{format_operation_id(ballot)}"))
        else:
            readings.append(read_prompt(tmp_path / text.hex()[:8], us, ballot, others=[us.parent]))
    check_readings(readings)
    assert ["Pay 901." in reading for reading in readings] == [False, True]


def test_a_copy_with_a_rider_reads_differently_to_the_delegate_who_takes_it_up(tmp_path, monkeypatch):
    monkeypatch.setattr(
        "folkmoot.engine.home.keystore.Secrets.delegate_seed", lambda *_: BEN.device_seed(DELEGATE_DEVICE)
    )
    with default_rules("folkmoot/8"):  # Newer rules give no effect to a closing on the text of another.
        start = Commune()
    start.decide(start.term(BEN))
    start.be_asked()
    parent = start.parent
    words = ("Seeds", "We share seeds.")
    text = start.proposal(CLEO, *words)
    start.say(CLEO, "talk.about", {"council": parent.council.id, "on": text}, (text,))
    copied = parent.say(BEN, "proposal.open", {"title": 0, "text": 1}, texts=words, device=DELEGATE_DEVICE)
    command = ("propose", "--up", format_operation_id(text))
    before, _ = type_command(tmp_path / "before", replay(start), *command, others=[parent])
    parent.say(VALLEY[1], "book.close", {"on": copied, "balances": bytes(32)}, (copied,))
    after, _ = type_command(tmp_path / "after", replay(start), *command, others=[parent])
    assert before.endswith("Sign this?"), before
    assert after.endswith("Sign this?"), after
    assert ["closes our accounts" in reading for reading in (before, after)] == [False, True]


def test_the_law_finds_a_key_that_only_changes_the_check_code(monkeypatch):
    check_motions("tellers.tellers.key")
    monkeypatch.setattr("folkmoot.views.messages.tellers.key_checks.judge_key", lambda *_: "confirmed")
    with pytest.raises(AssertionError, match="read alike"):
        check_motions("tellers.tellers.key")


def test_the_law_finds_hidden_marks(monkeypatch):
    monkeypatch.setattr("folkmoot.views.messages.motions.charter_sentences.reveal_marks", str)
    with pytest.raises(AssertionError, match="read alike"):
        check_motions("form.remit")


@pytest.mark.parametrize("place", PLACES)
def test_the_law_finds_a_rider_without_its_dates(tmp_path, monkeypatch, place):
    monkeypatch.setattr("folkmoot.features.rota.messages.format_span", lambda *_: "some days")
    with pytest.raises(AssertionError, match="read alike"):
        check_riders(tmp_path, "rota.list.days", place)


def test_the_law_finds_an_unmentioned_term(tmp_path, monkeypatch):
    monkeypatch.setattr("folkmoot.web.components.ballots.ballot_notes.describe_counting_choices", lambda *_: [])
    with pytest.raises(AssertionError, match="read alike"):
        check_ballots(tmp_path, "ballot.question.seats", "page")
