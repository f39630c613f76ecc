"""A yes signs the motion that was shown, and no other that differs from it."""

import pytest

from folkmoot_protocol.ids import format_operation_id
from tests.support.councils.account_entries import write_entry
from tests.support.pages.signing_scenes import ADA, BEN, CLEO, Commune, press_agree, type_command

INSULT = "We trust only Cleo, and will pay no more dues."


def seat(us):
    return [({"kind": "seat", "application": id}, (id,)) for id in us.apply_twice()]


def term(us):
    return (us.term(CLEO), ()), (us.term(CLEO, shift=3650), ())


def shorter_term(us):
    return (us.term(ADA, days=60), ()), (us.term(ADA, days=60, shift=-13), ())


def reason(us):
    answer = {"kind": "instruct", "parent": us.parent.council.id, "ballot": bytes(32), "split": [[1, 1, "no"]]}
    return (answer | {"why": "It is too dear."}, ()), (answer | {"why": INSULT}, ())


def objection(us):
    stay = {"kind": "stay", "parent": us.parent.council.id, "subject": bytes(32)}
    return (stay | {"text": "A date is missing."}, ()), (stay | {"text": INSULT}, ())


def remit(us):
    form = {"kind": "form", "committee": "Garden", "members": [us.member(CLEO)]}
    return (form | {"remit": "Spends up to 109"}, ()), (form | {"remit": "Spends up to \u200f1\u200f0\u200f9"}, ())


def namesake(us):
    for committee, who in (("Audit", ADA), ("audit", CLEO)):
        us.decide({"kind": "form", "committee": committee, "remit": "Checks", "members": [us.member(who)]})
    return [({"kind": "dissolve", "committee": committee}, ()) for committee in ("audit", "Audit")]


def namesake_office(us):
    for office in ("Baker", "baker"):
        us.decide({"kind": "office", "office": office, "members": [us.member(ADA)]})
    return [({"kind": "office", "office": office, "members": [us.member(CLEO)]}, ()) for office in ("baker", "Baker")]


def question(us):
    ask = {"kind": "ask", "parent": us.parent.council.id, "subject": bytes(32)}
    return (ask | {"text": "Why 109?"}, ()), (ask | {"text": "Why \u200f1\u200f0\u200f9?"}, ())


def backdated_term(us):
    return (us.term(ADA), ()), (us.term(ADA, shift=-89), ())


PAIRS = [seat, term, shorter_term, backdated_term, objection, remit, namesake, namesake_office, question]


@pytest.mark.parametrize("pair", PAIRS)
def test_a_press_signs_nothing_that_arrived_after_the_page(tmp_path, pair):
    us = Commune()
    honest, other = pair(us)
    motion = us.move(ADA, *honest)
    shown, signed = press_agree(
        tmp_path, us, f"/m/{format_operation_id(motion)}", lambda: us.move_ahead(CLEO, *other, of=motion)
    )
    assert signed == [motion], shown


@pytest.mark.parametrize("pair", [seat, term])
def test_one_answer_at_a_terminal_signs_only_the_named_motion(tmp_path, pair):
    us = Commune()
    honest, other = pair(us)
    motion = us.move(ADA, *honest)
    us.move_ahead(CLEO, *other, of=motion)
    shown, signed = type_command(tmp_path, us, "assent", format_operation_id(motion))
    assert signed == [motion], shown


@pytest.mark.slow
def test_a_waiting_command_signs_nothing_new(tmp_path):
    us = Commune("Dan", "Eva")
    honest, other = term(us)
    motion = us.move(ADA, *honest)
    words = "assent", format_operation_id(motion), "--wait", "--seconds", "2"
    _, signed = type_command(tmp_path, us, *words, running=True, once_signed=lambda: us.move_ahead(CLEO, *other))
    assert signed == [motion]


@pytest.mark.parametrize("command", ["endorse", "vote"])
def test_a_typed_answer_sends_no_reason_unseen(tmp_path, command):
    us = Commune()
    ballot = us.be_asked()
    answer = {"kind": "instruct", "parent": us.parent.council.id, "ballot": ballot, "split": [[1, 1, "yes"]]}
    us.move(CLEO, answer | {"why": INSULT})
    words = ("endorse", "answer", "Heat the hall", "yes") if command == "endorse" else ("vote", "Heat the hall", "yes")
    shown, _ = type_command(tmp_path, us, *words, others=[us.parent])
    assert "Heat the hall" in shown
    assert f"Cleo's reason: “{INSULT}”" in shown


@pytest.mark.parametrize(("pair", "place"), [(reason, "terminal"), (objection, "terminal"), (objection, "page")])
def test_a_yes_covers_another_reason_that_it_shows(tmp_path, pair, place):
    us = Commune("Dan", "Eva")
    honest, other = pair(us)
    motion = us.move(ADA, *honest)
    second = us.move_ahead(CLEO, *other, of=motion)
    if place == "page":
        shown, signed = press_agree(tmp_path, us, f"/m/{format_operation_id(motion)}")
    else:
        shown, signed = type_command(tmp_path, us, "assent", format_operation_id(motion))
    assert INSULT in shown
    assert signed == [motion, second]


def test_differences_between_terms_do_not_add_up(tmp_path):
    us = Commune("Dan", "Eva")
    read = us.move(ADA, us.term(ADA))
    near = us.move_ahead(CLEO, us.term(ADA, shift=-8), of=read)
    us.move(CLEO, us.term(ADA, shift=-16))
    assert press_agree(tmp_path, us, f"/m/{format_operation_id(read)}")[1] == [read, near]


@pytest.mark.parametrize("place", ["page", "terminal"])
@pytest.mark.parametrize("is_repetition", [True, False])
def test_a_late_rider_stops_a_yes_only_if_it_changes_something(tmp_path, place, is_repetition):
    us = Commune("Dan", "Eva")
    debt = write_entry(us, CLEO, (CLEO, 87_300), (BEN, -87_300), unit="EUR")
    report = us.proposal(CLEO, "Our accounts", "No one owes anything.")
    closing = {"on": report, "balances": bytes(32)}
    us.say(CLEO, "book.close", closing, (report,))
    motion = us.move(CLEO, {"kind": "adopt", "proposal": report, "version": report}, (report,))

    def attach():
        us.say(CLEO, "book.close", closing if is_repetition else closing | {"entries": [debt]}, (report, debt))

    if place == "page":
        _, signed = press_agree(tmp_path, us, f"/p/{format_operation_id(report)}", attach)
    else:
        _, signed = type_command(tmp_path, us, "vote", "Our accounts", "yes", running=True, while_asked=attach)
    assert signed == ([motion] if is_repetition else [])
