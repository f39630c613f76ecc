"""Press the buttons that the product offers to simulated members.

Each button must have an effect, and the question that it answers must not be asked again.
"""

from collections.abc import Iterator, Mapping
from contextlib import suppress
from functools import partial
from typing import Final, NamedTuple

from folkmoot.features.month.queries import find_ballot_without_list
from folkmoot.views.pending.feature import PendingItem
from folkmoot.views.pending.registry import list_pending_items
from folkmoot_protocol.ids import parse_operation_id
from tests.life import assignments, ballots, comments, idea_questions, meetings, motions, orders, quick_questions, rota
from tests.life.amendments import agree_to_merge
from tests.life.commune import Commune, ImpossibleAction, dry_run
from tests.life.feature import Deed
from tests.life.proposal_model import list_choices
from tests.life.text_signing import agree_to_version

__all__ = ["find_broken_button"]


def _confirm_entry(c: Commune, who: str, on: bytes, _: int) -> None:
    """confirms the entry"""
    c.say(who, "book.sign", {"entries": [on]}, on)


def _dispute_entry(c: Commune, who: str, on: bytes, _: int) -> None:
    """disputes the entry"""
    c.say(who, "book.sign", {"entries": [on], "no": True}, on)


def _agree(c: Commune, who: str, on: bytes, how: int) -> None:
    """agrees; if it is a proposal, to the first open version or merge for which they have something left to sign"""
    proposal = c.council.discussion.proposals.get(on)
    for choice in () if proposal is None else list_choices(c, proposal):
        with suppress(ImpossibleAction):
            return agree_to_version(c, who, choice.ids[0])
    for version in () if proposal is None else list(proposal.versions):
        with suppress(ImpossibleAction):
            agree_to_merge(c, who, version, how)
            return None
    return motions.agree(c, who, on, how)


def _propose_rota(c: Commune, who: str, on: bytes, how: int) -> None:
    """makes the list from the hours that everyone offers, or first decides for how many weeks it is"""
    if find_ballot_without_list(c.council, c.day) is not None:
        ballots.list_month(c, who, on, how)


def _change_text(c: Commune, who: str, on: bytes, _: int) -> bytes:
    """Propose words that no one has proposed yet."""
    return motions.change(c, who, on, 100 + len(c.world.said))


_ANSWER_ACTIONS: Final[Mapping[str, Deed]] = {
    "ballot.cast": ballots.vote,
    "ballot.open": ballots.ask,
    "book.bill": orders.bill,
    "book.sign": _confirm_entry,
    "comment.write": motions.refuse,
    "meet.call": meetings.put_off,
    "meet.hold": meetings.begin,
    "meet.note": meetings.note,
    "meet.say": meetings.come,
    "motion.assent": _agree,
    "order.came": orders.came,
    "order.longer": orders.prolong,
    "order.open": orders.offer,
    "order.say": orders.want,
    "order.sent": orders.send,
    "proposal.amend": _change_text,
    "quick.end": quick_questions.know_enough,
    "quick.say": quick_questions.reply,
    "rota.list": _propose_rota,
    "rota.swap": rota.swap,
    "rota.take": rota.take,
    "talk.deed": assignments.done,
    "talk.hide": comments.unfold,
    "topic.end": idea_questions.found_enough,
    "topic.idea": idea_questions.suggest,
}
"""Kind of operation with which members can answer a pending item -> the simulated action that signs it."""
_FINAL_ANSWERS: Final = frozenset({"ballot.cast", "book.bill", "book.sign", "motion.assent", "talk.hide"})
_UNDO_ACTIONS: Final[Mapping[str, Deed]] = {
    "ballot.open": ballots.stop_vote,
    "book.entry": _dispute_entry,
    "motion.assent": motions.disagree,
    "order.open": orders.drop,
    "proposal.open": motions.take_back,
    "quick.ask": quick_questions.wonder_again,
    "topic.ask": idea_questions.seek_no_more,
}
"""Kind of operation that members can undo -> the simulated action that undoes it."""


class _Button(NamedTuple):
    about: PendingItem
    deed: str
    do: Deed
    who: str
    asked: frozenset[str]
    """The kinds of request to this person that pressing the button answers."""


def _list_buttons(c: Commune) -> Iterator[_Button]:
    parent = () if c.valley is None else c.valley.world.council
    names = {c.member(name): name for name in c.staying() if name not in c.apart}
    for item in list_pending_items(c.shelf, c.council):
        if parse_operation_id(item.id) in parent:
            continue  # an answer to the council above is not an assent to a single motion
        for deeds, allowed in ((_ANSWER_ACTIONS, item.can), (_UNDO_ACTIONS, item.undoable)):
            for deed in allowed.keys() & deeds.keys():
                for who in allowed[deed] & names.keys():
                    is_answer = deeds is _ANSWER_ACTIONS and deed in _FINAL_ANSWERS
                    asked = frozenset(request.kind for request in item.requests if is_answer and who in request.members)
                    # A proxy's own vote does not answer the reminder of a vote that he holds for someone else.
                    yield _Button(item, deed, deeds[deed], names[who], asked - {"proxy-vote"})


def find_broken_button(c: Commune) -> str | None:
    """Press one of the buttons that members are offered, and return what is wrong with it, or None.

    Each call tries another button, on a copy of the commune.
    """
    buttons = sorted(_list_buttons(c), key=lambda button: (button.about.id, button.deed, button.who))
    if not buttons or c.off:
        return None
    button = buttons[len(c.world.said) * 7919 % len(buttons)]
    problem = dry_run(partial(_press_button, c, button))
    return problem and f"{button.who} can press a button ({button.deed}), and {problem}"


def _press_button(c: Commune, button: _Button) -> str | None:
    c.apart, proposal = {}, c.council.discussion.proposals.get(parse_operation_id(button.about.id))
    has_rivals = proposal is not None and len(list_choices(c, proposal)) > 1  # each of them is a question of its own
    try:
        button.do(c, button.who, parse_operation_id(button.about.id), 0)
    except ImpossibleAction as error:
        return f"nothing comes of it: {error}"
    c.epoch()
    me, repeated = c.member(button.who), frozenset[str]()
    for item in list_pending_items(c.shelf, c.council) if button.asked and not has_rivals else ():
        if item.id == button.about.id:
            repeated |= button.asked.intersection(request.kind for request in item.requests if me in request.members)
    return f"is asked the same again ({', '.join(sorted(repeated))})" if repeated else None
