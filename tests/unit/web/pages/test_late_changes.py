"""What changes between reading and signing, without a new motion or a new body, is not signed unseen."""

import pytest

from folkmoot.views.messages.federation.applicant_codes import find_application_code
from folkmoot_protocol.council.accounting.closed_periods import compute_balances_digest
from folkmoot_protocol.ids import format_operation_id
from folkmoot_protocol.log.operation import Content
from tests.attacks.councils import revoke
from tests.support.councils.account_entries import confirm_entries, write_entry
from tests.support.councils.small_councils import Person, Teller, World, small_charter
from tests.support.federations.federations import decide, epochs_from, pack_epochs, submit_application
from tests.support.pages.page_client import open_pages
from tests.support.pages.signing_scenes import ADA, BEN, CLEO, Commune, press_agree, type_command


@pytest.mark.parametrize("place", ["page", "terminal"])
def test_a_repeated_closing_with_another_past_confirms_nothing_unseen(tmp_path, place):
    us = Commune()
    report = us.proposal(CLEO, "Our accounts", "No one owes anything.")
    debt = write_entry(us, CLEO, (CLEO, 87_300), (ADA, -87_300), unit="EUR", needs=(report,))
    revoke(us, ADA, carrier=BEN)
    us.epoch()
    closing = {"on": report, "balances": compute_balances_digest(us.council.book.closing([debt]).balances)}
    us.say(CLEO, "book.close", closing, (report,))
    adoption = {"kind": "adopt", "proposal": report, "version": report}

    def repeat():
        by_thief = confirm_entries(us, ADA, debt, deps=(debt,))
        us.say(CLEO, "book.close", closing, deps=tuple(sorted((report, by_thief))))
        us.move(CLEO, adoption, (report,))

    if place == "page":
        shown, signed = press_agree(tmp_path, us, f"/p/{format_operation_id(report)}", repeat)
    else:
        shown, signed = type_command(tmp_path, us, "vote", "Our accounts", "yes", running=True, while_asked=repeat)
    assert "closes our accounts" in shown
    assert "873" not in shown
    us.epoch()
    assert not us.council.book.counts(debt)
    assert signed == []


def test_a_press_appoints_no_substitute_for_a_delegate_who_has_gone(tmp_path):
    us = Commune("Dan", "Eva")
    motion = us.move(CLEO, us.term(ADA, CLEO))

    def remove():
        decide(us, us.people[1:], {"kind": "remove", "membership": us.member(ADA)})

    shown, signed = press_agree(tmp_path, us, f"/m/{format_operation_id(motion)}", remove)
    assert "Make Ada our delegate" in shown
    assert signed == []


@pytest.mark.parametrize(("command", "changes"), [("assent", True), ("grant", True), ("grant", False)])
def test_a_terminal_signs_only_the_check_code_that_it_showed(tmp_path, command, changes):
    us = Commune()
    founder = Person("Pia")
    child = World(founder, small_charter("Quay"), (Teller("Quay"),))
    joining = {"kind": "join", "parent": us.council.id}
    decide(child, [founder], joining)
    application = submit_application(us, ADA, child)
    motion = us.move(ADA, {"kind": "seat", "application": application}, (application,))
    code = find_application_code(us.council, application)

    def carry():
        known = len(epochs_from(child))
        if changes:
            decide(child, [founder], joining | {"kind": "part"})
            decide(child, [founder], joining)
        child.admit(Person("Raf"), founder)
        part = Content(b"", pack_epochs(epochs_from(child)[known:]))
        body = {"seat": application, "after": application, "epochs": 0}
        us.insert(us.draft(CLEO.device_seed(), "seat.carry", body, (application,), contents=(part,)))

    words = ("assent", format_operation_id(motion)) if command == "assent" else ("seat", "grant", "Quay")
    shown, signed = type_command(tmp_path, us, *words, running=True, while_asked=carry)
    assert code in shown
    assert (find_application_code(us.council, application) != code) == changes
    assert signed == ([] if changes else [motion])


@pytest.mark.trio
async def test_an_earlier_application_does_not_hide_one_with_more_support(tmp_path):
    us = Commune("Dan", "Eva")
    earlier, later = us.apply_twice()
    us.move(CLEO, {"kind": "seat", "application": earlier}, (earlier,))
    us.assent(us.people[-1], us.move(ADA, {"kind": "seat", "application": later}, (later,)))
    async with open_pages(tmp_path, us) as pages:
        assert find_application_code(us.council, later) in await pages.page(BEN, "/communes")
