"""Describe member councils and parent councils: what a motion would do about them, and what was done.

A seat is the place of a member council in its parent council, where a delegate votes for it.
"""

from collections.abc import Iterable, Mapping
from typing import Any, Final, Protocol

from node.api.messages.phrases import format_epoch_code, format_one_line, format_term
from node.i18n.languages import Language
from protocol.council.council import Council
from protocol.council.operations.base import Body
from protocol.council.operations.seats import (
    Apply,
    Believe,
    Bring,
    Carry,
    ElectDelegates,
    HandUp,
    Join,
    Mandated,
    Part,
    Recall,
    Resume,
    SeatChild,
    Suspend,
    Tell,
)

SeatEffect = Join | Part | SeatChild | Suspend | Believe | Mandated | ElectDelegates | Recall | HandUp | Resume

SEAT_EFFECTS: Final = frozenset(
    {"seat", "carried", "suspend", "believe", "join", "part", "mandate", "recall", "hand-up", "resume"}
)
"""The kinds of changes (effects) that concern member councils and parent councils."""


class NameLookup(Protocol):
    """Looks up the names of people and councils, in a language. `node.api.messages.people.PeopleNames` is one."""

    language: Language

    def key_holder(self, person: bytes) -> str:
        """Return the name of the person with this key."""

    def council(self, id: bytes) -> str:
        """Return the name of another council."""


def _get_council_name(council: Council, names: NameLookup, seat: bytes) -> str:
    carried = council.fold.seats.carried.get(seat)
    if carried is None:
        return names.language.gettext("an unknown council")
    return names.council(carried.links[0].council)


def _join_delegates(persons: Iterable[bytes], names: NameLookup) -> str:
    """Join the names of a delegate and the substitutes: `Ana, then Ben`."""
    text = ""
    for person in persons:
        name = names.key_holder(person)
        text = names.language.gettext("%(before)s, then %(after)s", before=text, after=name) if text else name
    return text


def describe_seat_motion(council: Council, names: NameLookup, effect: SeatEffect) -> str:
    """Describe what a motion about a member or parent council would do, such as `let Oak Farm join us`.

    effect: the change that the motion proposes.
    """
    language = names.language
    match effect:
        case Join(parent):
            return language.gettext("join %(council)s", council=names.council(parent))
        case Part(parent):
            return language.gettext("leave %(council)s", council=names.council(parent))
        case SeatChild(application):
            return language.gettext("let %(council)s join us", council=_get_council_name(council, names, application))
        case Suspend(seat, suspended):
            name = _get_council_name(council, names, seat)
            if suspended:
                return language.gettext("stop %(council)s from voting here for now", council=name)
            return language.gettext("let %(council)s vote here again", council=name)
        case Believe(seat, epoch):
            name = _get_council_name(council, names, seat)
            return language.gettext(
                "accept that %(council)s has changed its counting computers (code %(code)s)",
                council=name,
                code=format_epoch_code(epoch),
            )
        case Resume():
            return language.gettext("go on without our lost decisions, so that our new ones count in common councils")
        case Mandated(parent, delegates, since, until):
            name = _join_delegates([delegate.person for delegate in delegates], names)
            return _describe_mandate(names, parent, name, format_term(since, until, language))
        case ElectDelegates(parent=parent, since=since, until=until):
            return _describe_mandate(
                names, parent, language.gettext("the person who is chosen"), format_term(since, until, language)
            )
        case Recall(parent, person):
            return language.gettext(
                "stop %(name)s from representing us in %(council)s",
                name=names.key_holder(person),
                council=names.council(parent),
            )
        case HandUp(parent, matter, True):
            return language.gettext(
                "let %(council)s decide “%(matter)s”", matter=format_one_line(matter), council=names.council(parent)
            )
        case HandUp(parent, matter):
            return language.gettext(
                "decide “%(matter)s” here, not in %(council)s",
                matter=format_one_line(matter),
                council=names.council(parent),
            )


def _describe_mandate(names: NameLookup, parent: bytes, delegates: str, term: str) -> str:
    return names.language.gettext(
        "let %(people)s represent us in %(council)s %(time)s",
        people=delegates,
        council=names.council(parent),
        time=term,
    )


def describe_seat_operation(council: Council, names: NameLookup, id: bytes, body: Body | None) -> str | None:
    """Describe an operation about a member council as a phrase such as `submitted the application of Oak Farm`.

    The phrase follows the name of the operation's author. None for other operations.
    """
    match body:
        case Apply():
            return f"submitted the application of {_get_council_name(council, names, id)}"
        case Carry(seat):
            return f"passed on the decisions of {_get_council_name(council, names, seat)}"
        case Bring(parent) if parent in council.head.parents:
            return f"recorded the addresses of {names.council(parent)}"
        case Tell(seat=seat):
            return f"passed on to a vote what {_get_council_name(council, names, seat)} decided"
        case _:
            return None


def describe_seat_effect(council: Council, names: NameLookup, effect: Mapping[str, Any]) -> str:
    """Describe a decided change about a member or parent council, such as `we left Valley Union`, without a full stop.

    effect: the change, as plain data.
    """
    kind = effect["kind"]
    if kind == "resume":
        return names.language.gettext("we agreed to go on without our lost decisions")
    return (
        _describe_parent_effect(names, effect)
        if "parent" in effect
        else _describe_child_effect(council, names, kind, effect)
    )


def _describe_parent_effect(names: NameLookup, effect: Mapping[str, Any]) -> str:
    """Describe a change that concerns a current or former parent council, such as `we left Valley Union`.

    effect: the change, as plain data: joining or leaving that council, choosing or recalling delegates, or handing a
        subject up to it or taking it back.
    """
    language, kind, parent = names.language, effect["kind"], names.council(effect["parent"])
    if kind == "join":
        return language.gettext("we agreed to join %(council)s", council=parent)
    if kind == "part":
        return language.gettext("we left %(council)s", council=parent)
    if kind == "recall":
        name = names.key_holder(effect["person"])
        return language.gettext("%(name)s no longer represents us in %(council)s", name=name, council=parent)
    if kind == "hand-up":
        matter = format_one_line(effect["matter"])
        if effect["handed"]:
            return language.gettext("%(council)s decides “%(matter)s” from now on", matter=matter, council=parent)
        return language.gettext("we decide “%(matter)s” here again, not in %(council)s", matter=matter, council=parent)
    delegates = [delegate["person"] for delegate in effect["delegates"]]
    return language.gettext(
        "we chose %(people)s to represent us in %(council)s %(time)s",
        people=_join_delegates(delegates, names),
        council=parent,
        time=format_term(effect["since"], effect["until"], language),
    )


def _describe_child_effect(council: Council, names: NameLookup, kind: str, effect: Mapping[str, Any]) -> str:
    """Describe a change that concerns a current or former member council, such as `Oak Farm joined us`.

    kind: the kind of change, such as `seat` (it joined), `suspend` (it lost or regained its vote) or `believe` (its new
        tellers were recognized).
    effect: the change, as plain data.
    """
    language, name = names.language, _get_council_name(council, names, effect["seat"])
    if kind == "seat":
        return language.gettext("%(council)s joined us", council=name)
    if kind == "suspend":
        if effect["suspended"]:
            return language.gettext("%(council)s cannot vote here for now", council=name)
        return language.gettext("%(council)s can vote here again", council=name)
    if kind == "believe":
        return language.gettext("we accepted that %(council)s has changed its counting computers", council=name)
    if effect["left"]:
        return language.gettext("%(council)s left", council=name)
    return language.gettext("news arrived from %(council)s", council=name)
