"""The rota of simulated communes: tasks, lists of shifts, and swaps."""

from collections.abc import Iterator, Mapping
from datetime import date, timedelta
from typing import ClassVar

from folkmoot.features.rota.queries import count_needed_shifts, find_next_start, list_done_tasks, list_proposed_lists
from folkmoot_protocol.council.household.rota_draft import RotaDraft, prepare_rota_draft
from folkmoot_protocol.council.household.rota_lists import list_shifts
from tests.life.account_entries import no
from tests.life.commune import Commune, ImpossibleAction
from tests.life.feature import Deed, ExpectedItem, Feature, OfferedAction
from tests.life.motions import take_back

__all__ = ["RotaFeature"]


def task(c: Commune, who: str, _: bytes, how: int) -> None:
    """adds cooking as a daily task"""
    if c.council.rota.tasks():
        raise ImpossibleAction("somebody does already")
    c.say(who, "rota.task", {"task": "Cooking", "days": list(range(7))})


def drop_task(c: Commune, who: str, _: bytes, how: int) -> None:
    """removes cooking from the tasks"""
    c.say(who, "rota.task", {"task": "Cooking", "days": []})


def not_there(c: Commune, who: str, _: bytes, how: int) -> None:
    """is unavailable for ten days"""
    first = c.day + timedelta(days=how)
    c.say(who, "rota.part", {"away": [[first.isoformat(), (first + timedelta(days=9)).isoformat()]]})


def list_(c: Commune, who: str, _: bytes, how: int) -> bytes:
    """proposes a rota for next week"""
    if not c.council.rota.tasks():
        raise ImpossibleAction("there is nothing to do")
    return propose_list(c, who, prepare_rota_draft(c.council, find_next_start(c.council, c.world.clock), 7)())


def propose_list(c: Commune, who: str, draft: RotaDraft) -> bytes:
    """Propose a draft as the rota, and agree to it as its proposer `who`; return the id of the proposal."""
    if not draft.shifts or not draft.people:
        raise ImpossibleAction("there is nothing to do, or nobody does it")
    proposal = c.say(who, "proposal.open", {"title": 0, "text": 1}, texts=("Rota", "As listed."))
    c.say(who, "rota.list", draft.body(proposal), proposal)
    c.agree(who, proposal)
    return proposal


def swap(c: Commune, who: str, _: bytes, how: int) -> None:
    """asks for someone to take over their shift"""
    mine = [
        shift
        for shift in list_shifts(c.council)
        if shift.day >= c.day and shift.who == c.member(who) and shift.offer is None
    ]
    if not mine:
        raise ImpossibleAction("they do nothing")
    shift = mine[how % len(mine)]
    c.say(who, "rota.swap", {"list": shift.of, "shift": shift.number}, shift.of)


def swap_back(c: Commune, who: str, _: bytes, how: int) -> None:
    """takes their shift back"""
    mine = [one.offer for one in list_shifts(c.council) if one.who == c.member(who) and one.offer and one.day >= c.day]
    if not mine:
        raise ImpossibleAction("they look for nobody")
    c.say(who, "rota.take", {"swap": mine[-1].id}, mine[-1].id)


def take(c: Commune, who: str, _: bytes, how: int) -> None:
    """takes over the shift"""
    free = [
        shift
        for shift in list_shifts(c.council)
        if shift.day >= c.day and (shift.offer or shift.who not in c.council.head.members)
    ]
    if not free:
        raise ImpossibleAction("nobody is looked for")
    shift = free[how % len(free)]
    offer = (
        shift.offer.id if shift.offer else c.say(who, "rota.swap", {"list": shift.of, "shift": shift.number}, shift.of)
    )
    c.say(who, "rota.take", {"swap": offer}, offer)


def write_hours(c: Commune, who: str, _: bytes, how: int) -> bytes:
    """did their task, and records the hours"""
    mine = list_done_tasks(c.shelf, c.council, c.member(who) or b"", c.day)
    if not mine:
        raise ImpossibleAction("they did nothing that is not written down")
    done = mine[how % len(mine)]
    lines = [["member", c.member(who), done.minutes], ["ours", b"", -done.minutes]]
    return c.say(who, "book.entry", {"day": done.day, "unit": "min", "lines": lines, "text": 0}, texts=(done.task,))


class RotaFeature(Feature):
    """The simulated rota: members propose it, swap shifts, and record their hours."""

    of = ("folkmoot.features.rota.pending",)
    usual = (
        "Ada task; Ada list_; Ben agree 2; Cyd agree 2; Ada a_day; Ben swap; Cyd take; Ada a_day - 5; Ada write_hours",
        "Ada task; Ada not_there - 5; Ben list_; Ada agree 3; Cyd agree 3; Ben swap; Ben swap_back; Ada drop_task",
    )

    back: ClassVar[Mapping[Deed, Deed]] = {list_: take_back, task: drop_task, write_hours: no}

    def can(self, c: Commune, who: str) -> Iterator[OfferedAction]:
        if not c.council.rota.tasks():
            yield OfferedAction(task, often=3)
            return
        yield OfferedAction(list_, often=2)
        yield OfferedAction(not_there)
        yield OfferedAction(drop_task)
        if list_shifts(c.council):
            yield OfferedAction(swap, often=2)
            yield OfferedAction(swap_back)
            yield OfferedAction(take)
            yield OfferedAction(write_hours)

    def open(self, c: Commune) -> Iterator[ExpectedItem]:
        members = c.council.head.members
        free = [
            one
            for one in list_shifts(c.council)
            if c.day <= one.day < c.day + timedelta(days=3) and one.who not in members
        ]
        for one in free:
            whose = "nobody" if one.who is None else c.called(one.who)
            when = "this evening" if one.day == c.day else "soon"
            ids = {other.of for other in free} | {other.offer.id for other in free if other.offer}
            yield ExpectedItem(frozenset(ids), f"that {whose} cooks {when}")
        lists = [body for _, body in list_proposed_lists(c.council)]
        for index, body in enumerate(lists):
            is_replaced = any((one.day, one.days) == (body.day, body.days) for one in lists[index + 1 :])
            is_over = date.fromisoformat(body.day) + timedelta(days=body.days) <= c.day
            has_shifts = any(count_needed_shifts(c.council, date.fromisoformat(body.day), body.days).values())
            if has_shifts and not is_replaced and not is_over and any(who not in members for who, _ in body.people):
                on = c.council.discussion.proposal_of[body.on]
                yield ExpectedItem(frozenset({on}), "a list that is proposed and has tasks for who has left")

    def shows(self, c: Commune) -> Iterator[str]:
        for name in c.here():
            for one in list_done_tasks(c.shelf, c.council, c.member(name) or b"", c.day):
                yield f"{name} has not written down {one.task} on {one.day}"
