"""A press signs no term, rider or reason that the phone has not shown."""

import pytest
from playwright.sync_api import expect

from folkmoot_protocol.ids import format_operation_id
from folkmoot_protocol.log.operation import decode_envelope
from tests.pages.halls import Phones, run_hall
from tests.support.councils.account_entries import write_entry
from tests.support.pages.signing_scenes import ADA, BEN, CLEO, Commune

pytestmark = pytest.mark.long


def test_a_press_signs_only_what_was_shown(browser, tmp_path):
    us = Commune("Dan", "Eva")
    terms = [us.move_ahead(CLEO, us.term(CLEO, shift=days)) for days in (0, -2, 3650)]
    debt = write_entry(us, CLEO, (CLEO, 87_300), (BEN, -87_300), unit="EUR")
    report = us.proposal(CLEO, "Our accounts", "No one owes anything.")
    adoption = us.move(CLEO, {"kind": "adopt", "proposal": report, "version": report}, (report,))
    stay = {"kind": "stay", "parent": us.parent.council.id, "subject": bytes(32)}
    objection = us.move(ADA, stay | {"text": "A date is missing."})
    other_objection = us.move(CLEO, stay | {"text": "It is too dear."})
    signed = []

    def note(request):
        if request.url.endswith("/operations"):
            signed.append(decode_envelope(request.post_data_buffer).operation.body["motion"])

    with run_hall(tmp_path / "home", others=[us]) as hall, Phones(browser, hall.url) as phones:
        ben = phones.new(service_workers="block")
        phones.sign_in(ben, BEN)
        ben.on("request", note)
        agree = ben.get_by_role("button", name="I agree")
        undo = ben.locator("form[data-act=disagree]")

        ben.goto(f"{hall.place(us)}/m/{format_operation_id(terms[0])}")
        agree.click()
        expect(undo).to_be_visible()
        assert signed == terms[:2]

        signed.clear()
        ben.goto(f"{hall.place(us)}/p/{format_operation_id(report)}")
        closing = {"on": report, "balances": bytes(32), "entries": [debt]}
        hall.node.say(CLEO, us.council.id, "book.close", closing, [], list(map(format_operation_id, (report, debt))))
        agree.click()
        expect(ben.get_by_role("status").filter(has_text="Read this first")).to_contain_text("873")
        assert not signed
        agree.click()
        expect(undo).to_be_visible()
        assert signed == [adoption]

        signed.clear()
        ben.goto(f"{hall.place(us)}/m/{format_operation_id(objection)}")
        expect(ben.get_by_text("It is too dear.")).to_be_visible()
        agree.click()
        expect(undo).to_be_visible()
        assert signed == [objection, other_objection]
