"""Tests of what the page `/check` says about honest and forged copies of a council: its real scripts, in Node.js."""

import json
from dataclasses import replace
from pathlib import Path
from random import Random

import pytest

from folkmoot.views.queries.tellers.seals import compute_council_seal
from folkmoot_protocol.codec import decode, encode
from folkmoot_protocol.council.operations.members import revocation_message
from folkmoot_protocol.council.teller_tasks.votes_in_time import VotesInTime
from folkmoot_protocol.ids import digest
from folkmoot_protocol.keys import DECISION_DOMAIN, REVOCATION_DOMAIN, sign
from folkmoot_protocol.log.operation import Content, decode_envelope
from tests.support.councils.small_councils import Person, Teller
from tests.support.federations.leads import found_commune
from tests.support.pages.phone_copies import PhoneFailure, run_phones
from tests.support.pages.rescues import enrol_device
from tests.support.pages.saved_copies import BEN, CLEO, build_council, move_text, pack_copy, read_copy
from tests.vectors.rule_cases import FOUR_TELLERS, RuleCases

ADDED_UP = "This page added up the votes again, and got the same totals."
VALID = "The signatures are valid."
STRANGER = Person("Mallory")


@pytest.fixture(scope="module")
def phone():
    with run_phones() as create:
        yield create(bytes(32), b"")


@pytest.fixture
def world():
    return build_council()


def warns(report, words):
    return VALID not in report["plain"] and any(words in warning for warning in report["warning"])


def read_vector_copy(phone, name):
    """Return a council's test vector, and the report about a copy of it."""
    vector = json.loads((Path(__file__).parents[2] / "vectors" / f"{name}.json").read_text())
    envelopes = [decode_envelope(bytes.fromhex(step["envelope"])) for step in vector["steps"]]
    kept = {one.operation.id: one for one in envelopes if one.operation.id.hex() in vector["kept"]}
    return vector, read_copy(phone, pack_copy(list(kept.values())))


def forge_epoch(world, edit, teller=None):
    """Return a signed epoch that adopts "A shed", after `edit` has changed its record."""
    world.assent(BEN, move_text(world, "A shed"))
    epoch = world.council.compose()
    edit(record := decode(epoch.data, 1 << 20))
    return (teller or world.teller).seal(world.council, replace(epoch, data=encode(record)))


def test_honest_copy_shows_the_seal_the_texts_and_the_results(phone, world):
    seal = compute_council_seal(world.council)
    report = read_copy(phone, pack_copy(world.said), seal)
    assert (report["title"], report["warning"], report["code"][0]) == (["Mill Lane"], [], seal)
    assert VALID in report["plain"]
    assert {"A bench", "Buy a stove."} < set(report["Texts in force"])
    assert {"Agreed (2 of 3): Ada and Ben.", "Agreed (2 of 3): Ben and Ada."} & set(report["Texts in force"])
    assert {"A pump?", "Approved. Yes: 2. No: 1. Abstentions: 0. 3 of 3 voted.", ADDED_UP} < set(
        report["Results of votes"]
    )
    assert "Voted on “A pump?”: No. This vote was counted." in report["Ada"]
    assert "Buy a stove." in report["Ben"]
    with pytest.raises(PhoneFailure, match="foreign"):
        read_copy(phone, pack_copy(world.said), "0" * 20)


def test_a_copy_that_ends_as_the_sealed_tellers_take_over_gets_a_warning(phone):
    cases = RuleCases()
    cases.replace_tellers("4", FOUR_TELLERS, cases.founder)

    def has_warning():
        report = read_copy(phone, pack_copy(cases.said), compute_council_seal(cases.council))
        return "with this seal take over" in str(report["warning"])

    assert has_warning()
    cases.gather(BEN)
    assert not has_warning()


def test_instruction_is_listed_in_words(phone, world):
    effect = {"kind": "instruct", "parent": bytes(32), "ballot": bytes(32), "split": [[1, 1, "no"]]}
    motion = world.draft(CLEO.device_seed(), "motion.move", {"effect": effect})
    lines = read_copy(phone, pack_copy([*world.said, motion]))["Cleo"]
    assert any(line.startswith("Proposed and agreed: Answer “No” to") for line in lines), lines


@pytest.mark.parametrize("is_enrolled", [False, True])
def test_member_sees_what_all_her_devices_signed_and_nothing_by_strangers(phone, world, is_enrolled):
    enrol_device(world, CLEO)
    if is_enrolled:
        assert world.epoch()
    own = world.draft(CLEO.device_seed(1), "motion.assent", {"motion": move_text(world, "A shed")})
    membership = world.council.head.persons()[CLEO.key]
    bodies = {"device.enrol": {"membership": membership, **STRANGER.enrolment(membership)}, "member.absent": {}}
    others = [world.draft(STRANGER.device_seed(), kind, body) for kind, body in bodies.items()]
    lines = read_copy(phone, pack_copy([*world.said, own, *others]))["Cleo"]
    assert [line.startswith("Device ") for line in lines[:3]] == [True, True, False]
    assert lines[3].startswith("Agreed: Approve “A shed”")


def test_removing_a_device_does_not_hide_what_it_signed(phone, world):
    enrol_device(world, CLEO)
    assert world.epoch()
    membership = world.council.head.persons()[CLEO.key]
    grant = sign(CLEO.seed, REVOCATION_DOMAIN, revocation_message(world.council.id, membership, CLEO.device()))
    world.say(BEN, "device.revoke", {"membership": membership, "device": CLEO.device(), "grant": grant})
    assert world.epoch()
    report = read_copy(phone, pack_copy(world.said))
    assert report["Cleo"][3].startswith("Removed the device")
    assert (report["Cleo"][5], report["warning"]) == ("Voted on “A pump?”: Yes. This vote was counted.", [])


def test_operations_of_any_shape_hide_nothing(phone, world):
    genuine, chance = read_copy(phone, pack_copy(world.said)), Random(1)
    values = [None, -1, 1 << 63, "length", b"", world.council.id, [], [[]], {"kind": "charter", "charter": 1}]
    odd = [
        world.draft(CLEO.device_seed(), one.operation.kind, {**one.operation.body, field: chance.choice(values)})
        for one in world.said[1:]
        for field in one.operation.body
    ]
    report = read_copy(phone, pack_copy([*world.said, *odd]))
    for part in ("code", "warning", "Ben", "Texts in force", "Results of votes"):
        assert report[part] == genuine[part]
    assert len(report["Cleo"]) == len(genuine["Cleo"]) + 2 * len(odd)


def test_no_vote_or_agreement_can_be_left_out_unnoticed(phone, world):
    deciding = [one for one in world.said if one.operation.kind in {"ballot.cast", "motion.assent", "teller.certify"}]
    assert len(deciding) == 6
    for missing in deciding:
        assert warns(read_copy(phone, pack_copy([one for one in world.said if one is not missing])), "are missing")


def test_cut_or_changed_file_is_refused(phone, world):
    data, chance = pack_copy(world.said), Random(1)
    for place in chance.sample(range(200, len(data)), 20):
        with pytest.raises(PhoneFailure, match=r"^\('cut'"):
            read_copy(phone, data[:place])
        with pytest.raises(PhoneFailure, match=r"^\('(cut|damaged)'"):
            read_copy(phone, data[:place] + bytes([data[place] ^ 1]) + data[place + 1 :])


@pytest.mark.parametrize(
    "forgery", ["device", "roll", "removal", "text", "no assents", "repeated assent", "used assents"]
)
def test_what_a_teller_invents_is_reported(phone, world, forgery):
    member, unbacked = {"membership": world.council.head.persons()[CLEO.key]}, "does not show that members agreed"
    device = {"kind": "enrol-device", "device": STRANGER.device(), **member}
    edit, words = {
        "device": (lambda record: record["effects"].append(device), "without that member’s signature"),
        "roll": (lambda record: record.update(roll=bytes(32)), "list of members and devices"),
        "removal": (lambda record: record["effects"][0].update(kind="remove", **member), unbacked),
        "text": (lambda record: record["effects"][0].update(version=world.council.id), unbacked),
        "used assents": (lambda record: record["effects"].append(record["effects"][0]), unbacked),
        "no assents": (lambda record: record["effects"][0].pop("assents"), unbacked),
        "repeated assent": (lambda record: (ids := record["effects"][0]["assents"]).append(ids[0]), unbacked),
    }[forgery]
    forged = forge_epoch(world, edit)
    assert warns(read_copy(phone, pack_copy([*world.said, forged])), words)


def test_two_histories_have_two_codes_and_a_stranger_adds_none(phone, world):
    before = read_copy(phone, pack_copy(world.said))
    first, second, foreign = (forge_epoch(world, lambda _: None, teller) for teller in (None, None, Teller("other")))
    one, other, both, invented = (
        read_copy(phone, pack_copy([*world.said, *epochs]))
        for epochs in ([first], [second], [first, second], [foreign])
    )
    assert one["code"] != other["code"]
    assert one["Earlier codes"][0] == before["code"][1]
    assert warns(both, "two different histories")
    assert warns(invented, "do not follow from its signed history")
    assert both["code"] == invented["code"] == before["code"]


def test_false_totals_are_reported(phone, world):
    place, honest = next((at, one) for at, one in enumerate(world.said) if one.operation.kind == "teller.certify")
    record = decode(honest.contents[0].data, 1 << 20)
    record["result"]["rounds"][0]["answers"][0][1] = 3
    signature = sign(world.teller.seed, DECISION_DOMAIN, encode([digest(encode(record)), 0]))
    parts = [
        Content(b"", encode(part)) for part in (record, {"round": 0, "signatures": [[world.teller.key, signature]]})
    ]
    forged = world.draft(
        world.teller.seed, "teller.certify", honest.operation.body, contents=tuple(parts), deps=honest.operation.deps
    )
    assert warns(read_copy(phone, pack_copy([*world.said[:place], forged])), "does not match the votes")
    assert warns(read_copy(phone, pack_copy([*world.said, forged])), "two different signed results")


def test_vote_that_the_teller_left_out_is_named(phone, monkeypatch):
    list_casts = VotesInTime.casts
    monkeypatch.setattr(VotesInTime, "casts", lambda *given: list_casts(*given)[1:])
    report = read_copy(phone, pack_copy(build_council().said))
    (name,) = (name for name in ("Ada", "Ben", "Cleo") if "This vote was not counted." in " ".join(report[name]))
    assert f"not counted: the votes of {name}." in report["Results of votes"][-1]


@pytest.mark.slow
@pytest.mark.parametrize(
    "name", ["ballots", "assembly", "committees", "group", "here", "programs", "shares", "turnover"]
)
def test_honest_histories_cause_no_warning(phone, name):
    vector, report = read_vector_copy(phone, f"council-{name}")
    assert (report["warning"], len(report["Earlier codes"])) == ([], vector["epochs"][-1]["number"])
    assert ("replaced its counting computers" in str(report)) is (name == "turnover")


@pytest.mark.slow
@pytest.mark.parametrize("name", ["leads", "leads-age", "leads-ballots", "leads-older", "leads-secret"])
def test_honest_leads_cause_no_warning_and_are_not_listed_as_decisions(phone, name):
    vector, report = read_vector_copy(phone, f"rules-{name}")
    entries = [entry for epoch in vector["epochs"] for entry in epoch["effects"]]
    assert report["warning"] == []
    leads = [line for line in report["Answers that led"] if line.startswith("This answer led: ")]
    assert len(leads) == sum("choice" in entry for entry in entries) > 0
    decided = [line for line in report["Other decisions"] if line.startswith("Answer ")]
    assert len(decided) == sum(entry["kind"] == "instruct" for entry in entries)
    assert (ADDED_UP in report["Results of votes"]) is (name in {"leads-ballots", "leads-older"})


@pytest.mark.slow
def test_lead_of_a_relay_is_backed_by_its_result(phone):
    _, report = read_vector_copy(phone, "rules-leads-relays")
    assert report["Answers that led"][0].startswith("This answer led: Answer “Yes” to")
    assert "does not show that members agreed" not in str(report["Answers that led"])


@pytest.mark.parametrize("forgery", [None, "choice", "ballot", "parent", "no assents", "repeated", "opponent", "part"])
def test_lead_that_a_teller_invents_is_reported(phone, forgery):
    commune = found_commune("Cedar", 7)
    world = commune.world
    commune.decide({"kind": "join", "parent": bytes(32)})

    def move(place, share):
        effect = {"kind": "instruct", "parent": bytes(32), "ballot": bytes(32), "split": [share]}
        return world.move(commune.people[place], effect)

    opponent = move(3, [1, 1, "no"])
    part = move(4, [1, 2, "yes"])
    answers = [move(place, [1, 1, "yes"]) for place in range(3)]
    epoch = world.council.compose()
    record = decode(epoch.data, 1 << 20)
    (lead,) = record["effects"]
    lead |= {
        "choice": {"choice": "no"},
        "ballot": {"ballot": world.council.id},
        "parent": {"parent": world.council.id},
        "repeated": {"assents": [*answers, answers[0]]},
        "opponent": {"assents": [*answers, opponent]},
        "part": {"assents": [*answers, part]},
    }.get(forgery, {})
    if forgery == "no assents":
        del lead["assents"]
    signed = world.teller.seal(world.council, replace(epoch, data=encode(record)))
    report = read_copy(phone, pack_copy([*world.said, signed]))
    assert warns(report, "does not show that members agreed") is (forgery is not None)
    assert forgery or report["Answers that led"][2].startswith("Gave this answer (3 of 7): ")
