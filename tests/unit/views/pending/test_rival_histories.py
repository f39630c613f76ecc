"""Members are warned if a commune has two histories, before and after it gets a seat, and whichever of them wins."""

import pytest
import trio

from folkmoot.formats.i18n.languages import Language
from folkmoot.views.messages.federation.waiting_details import list_asked_notes
from folkmoot.views.messages.federation.waiting_effects import build_asked_effect
from folkmoot.views.pending.inbox import list_inbox_items
from folkmoot_protocol.ids import format_operation_id
from tests.life.predictions.terminal import read_commands
from tests.support.councils.restored_councils import back_up
from tests.support.councils.small_councils import Person, Teller, World, small_charter
from tests.support.federations.delegate_federations import read_part
from tests.support.federations.federations import decide, deliver_epochs, epochs_from, submit_application
from tests.support.pages.page_client import open_pages
from tests.support.pages.signing_scenes import ADA, BEN, CLEO, DAY, Commune, press_agree, type_command

WARNING = "We have conflicting records of what Quay decided."


def build_history(parent, second):
    founder = Person("Quay founder")
    child = World(founder, small_charter("Quay"), (Teller("Quay"),))
    child.people = [founder, Person(second)]
    child.admit(child.people[1], founder)
    decide(child, child.people, {"kind": "join", "parent": parent.council.id})
    return child


class Parent(Commune):
    """Ada has agreed to a seat for the real Quay. Cleo has a forged history of it."""

    def __init__(self, forgery_wins=True):
        super().__init__()
        histories = [build_history(self, name) for name in ("Pia", "Raf")]
        histories.sort(key=lambda one: one.council.branch.links[1].digest, reverse=forgery_wins)
        self.real, self.forged = histories
        self.application = submit_application(self, ADA, self.real)
        self.motion = self.move(ADA, {"kind": "seat", "application": self.application}, (self.application,))
        self.motion_path = f"/m/{format_operation_id(self.motion)}"

    def carry(self, history):
        deliver_epochs(self, CLEO.device_seed(), self.application, epochs_from(history), after=self.application)

    def grant(self):
        self.assent(BEN, self.motion)
        self.epoch(self.clock)

    def visit(self, folder, action):
        async def run():
            async with open_pages(folder, self) as pages:
                return await action(pages)

        return trio.run(run)

    def list_notices(self, folder):
        async def read(pages):
            service = pages.node.service
            items = list_inbox_items(service, service.councils[self.council.id], self.member(ADA))
            return [item.kind for item in items if item.page == "unheard"]

        return self.visit(folder, read)

    def check_warnings(self, folder, advice, *paths):
        async def read(pages):
            shown = [read_part(await pages.page(ADA, path)) for path in ("", "/unheard", self.motion_path, *paths)]
            assert "Decisions that do not count" not in await pages.page(ADA, "/unheard")
            for command in (["seat", "list"], ["motion", "show", format_operation_id(self.motion)]):
                words = [*command, "-c", format_operation_id(self.council.id)]
                shown.append(str(await read_commands(pages, ADA, "Quay", [words])))
            return shown

        for text in self.visit(folder, read):
            assert WARNING in text
            assert advice in text


@pytest.mark.parametrize("forgery_wins", [True, False])
def test_a_member_who_has_agreed_is_warned_before_and_after_the_seat(tmp_path, forgery_wins):
    us = Parent(forgery_wins)
    us.carry(us.forged)
    us.check_warnings(tmp_path, "Compare the check code", "/communes")
    us.grant()
    assert (us.council.head.seats[us.application].digest == us.forged.council.head.digest) == forgery_wins
    us.check_warnings(tmp_path, "whether their delegate can vote")
    assert us.list_notices(tmp_path) == ["seat-rivals"]


def test_the_warning_comes_before_a_yes_and_does_not_block_it(tmp_path):
    for agree in (
        lambda us: press_agree(tmp_path / "page", us, us.motion_path),
        lambda us: type_command(tmp_path, us, "seat", "grant", "Quay"),
    ):
        us = Parent()
        us.carry(us.forged)
        shown, signed = agree(us)
        assert WARNING in shown
        assert signed == [us.motion]


def test_communes_that_endorse_the_seat_are_warned(tmp_path):
    us = Parent()
    us.carry(us.forged)

    async def read(pages):
        service = pages.node.service
        effect = {"kind": "seat", "application": us.application}
        return list_asked_notes(build_asked_effect(service, service.councils[us.council.id], effect), Language())

    assert WARNING in " ".join(us.visit(tmp_path, read))


def test_a_second_application_is_only_a_rival_if_its_history_differs(tmp_path):
    us = Parent()
    us.real.admit(Person("Sam"), *us.real.people)
    submit_application(us, BEN, us.real)
    assert us.list_notices(tmp_path) == []
    submit_application(us, CLEO, us.forged)
    assert us.list_notices(tmp_path) == ["seat-rivals"]


def test_a_forger_cannot_end_the_warning_by_resuming_the_real_history(tmp_path):
    us = Parent()
    decide(us.forged, us.forged.people, {"kind": "resume", "after": us.real.council.head.digest})
    us.carry(us.forged)
    us.clock += 31 * DAY
    us.grant()
    assert us.list_notices(tmp_path) == ["seat-rivals"]


def test_the_notice_ends_a_month_after_the_seat_was_given(tmp_path):
    us = Parent()
    us.carry(us.forged)
    us.epoch(us.clock)
    us.clock += 31 * DAY
    assert us.list_notices(tmp_path) == ["seat-rivals"], "the motion is still open"
    us.grant()
    assert us.list_notices(tmp_path) == ["seat-rivals"], "the month begins when the decision arrives"
    us.clock += 29 * DAY
    assert us.list_notices(tmp_path) == ["seat-rivals"]
    us.clock += 2 * DAY
    us.carry(us.forged)
    assert us.list_notices(tmp_path) == [], "a copy of a known history is no news"


def test_a_later_rival_is_reported_although_the_winner_arrived_last(tmp_path):
    us = Parent()
    us.grant()
    histories = [us.real, back_up(us.real)]
    for history, name in zip(histories, ("Sam", "Tom"), strict=True):
        history.admit(Person(name), *us.real.people)
    for history in sorted(histories, key=lambda one: one.council.head.digest, reverse=True):
        us.carry(history)
    us.epoch(us.clock)
    assert us.list_notices(tmp_path) == ["seat-rivals"]
    loser = max(histories, key=lambda one: one.council.head.digest)
    decide(loser, us.real.people, {"kind": "resume", "after": us.council.head.seats[us.application].digest})
    us.carry(loser)
    us.epoch(us.clock)
    assert us.list_notices(tmp_path) == [], "the commune has repaired the split"
