"""The agenda of an assembly, and whether a vote is the one that its item announced."""

from dataclasses import dataclass
from typing import Final, Literal

import msgspec

from ...errors import Refusal
from ...ids import Membership
from ...log.operation import ContentRef
from ...tellers.ballot_question import BallotQuestion
from ...text import is_blank, quote
from ...time_units import DAY_MS
from ..epoch.state import ProposedEffect
from ..operations.assemblies import CallAssembly, ConveneAssembly, OpenItem
from ..operations.kinds import Adopt, Elect
from .charter_rules import AssemblyRules
from .elections import ELECTION_RULE, is_yes_no_election

__all__ = [
    "CHOICE_RULES",
    "TOO_MANY_SEATS",
    "AgendaItem",
    "can_bar_members",
    "check_item",
    "check_item_terms",
    "read_agenda",
]

CHOICE_RULES: Final = frozenset(
    {
        "approval/1",
        "score/1",
        "majority-judgement/1",
        "irv/1",
        "stv-scottish/1",
        "schulze-winning/1",
        "schulze-margins/1",
    }
)
"""The counting rules by which an item can let members choose among options."""
TOO_MANY_SEATS: Final = Refusal("item-seats", "the vote would fill more seats than are free.")
_MAX_TITLE_BYTES: Final = 1000
_FORBIDDEN_TERMS: Final = Refusal("item-terms", "the vote on an item cannot set who is asked or how votes are weighed.")


@dataclass(frozen=True, slots=True)
class AgendaItem:
    """One item of an assembly's agenda.

    title: a reference to the attachment with its title, in the invitation to the assembly.
    how: how it is decided: the name of a majority in the charter, or of a counting rule.
    version: the id of the text that it would adopt.
    office: the office that it fills by election.
    changeable: whether another version of that text may be adopted instead.
    seats: how many people it elects. 0 if it is no election, or belongs to an `assembly.call`.
    ends: the holders of the office whom the winners replace.
    barred: the members who can only abstain, also as proxies.
    """

    title: ContentRef
    how: str
    version: bytes | None
    office: str | None
    changeable: bool
    seats: int = 0
    ends: tuple[Membership, ...] = ()
    barred: tuple[Membership, ...] = ()

    @property
    def kind(self) -> Literal["text", "election", "question", "choice"]:
        """What the item decides. A question is answered with yes or no, and a choice has options."""
        if self.version is not None:
            return "text"
        if self.office is not None:
            return "election"
        return "choice" if self.how in CHOICE_RULES else "question"


def read_agenda(body: CallAssembly, contents: tuple[ContentRef, ...]) -> tuple[AgendaItem, ...]:
    """Return the agenda items in an assembly's call (invitation), which has to have one title for each item.

    contents: the content references in the operation's header.
    """
    titles = [contents[title] for title in body.titles]
    if not isinstance(body, ConveneAssembly):
        return tuple(AgendaItem(title, *item) for title, item in zip(titles, body.items, strict=True))
    return tuple(
        AgendaItem(
            title,
            item.how,
            item.version,
            item.office,
            bool(item.open),
            item.seats or 0,
            tuple(map(Membership, item.ends or ())),
            tuple(map(Membership, item.barred or ())),
        )
        for title, item in zip(titles, body.items, strict=True)
    )


def check_item(item: AgendaItem, rules: AssemblyRules, *, convened: bool = False) -> Refusal | None:
    """Return why an agenda cannot have this item, or None. Whether its text and its people exist is checked elsewhere.

    convened: whether the call is an `assembly.convene`.
    """
    if not 1 <= item.title.size <= _MAX_TITLE_BYTES:
        return Refusal("call-titles", f"an item's title has to be 1 to {_MAX_TITLE_BYTES} bytes long.")
    is_majority = rules.find_majority(item.how) is not None
    if not is_majority and item.how not in CHOICE_RULES:
        return Refusal(
            "call-item", f"an item requires {quote(item.how)}, which is neither a majority nor a counting rule."
        )
    if convened and (refusal := _check_convened_fields(item, rules)):
        return refusal
    if is_majority and item.office is None and (item.version is not None or not item.changeable):
        return None
    if (
        not is_majority
        and item.version is None
        and not item.changeable
        and (item.office is None or not is_blank(item.office))
    ):
        return None
    return Refusal("call-item", "texts are adopted by a majority, and offices are filled by a counting rule.")


def _check_convened_fields(item: AgendaItem, rules: AssemblyRules) -> Refusal | None:
    if item.kind == "election" and (item.how != ELECTION_RULE or not item.seats):
        return Refusal("call-item", f"an election needs the counting rule {ELECTION_RULE} and a number of seats.")
    if item.kind != "election" and (item.seats or item.ends):
        return Refusal("call-item", "only an election can have seats, and people whom it replaces.")
    if item.barred and (item.kind != "question" or not can_bar_members(item.how, rules)):
        return Refusal(
            "call-item", "people can only be barred from a question on which abstentions do not count as no."
        )
    if any(len(set(people)) < len(people) for people in (item.ends, item.barred)):
        return Refusal("call-people", "everyone whom an item names has to be a member, listed once.")
    return None


def can_bar_members(how: str, rules: AssemblyRules) -> bool:
    """Return whether a question with the majority `how` can bar people. Their abstentions must not count against it."""
    majority = rules.find_majority(how)
    return majority is not None and majority.base == "decided"


def check_item_terms(
    body: OpenItem,
    title: ContentRef,
    item: AgendaItem,
    begins: int,
    effect: ProposedEffect | None,
    rules: AssemblyRules,
) -> Refusal | None:
    """Return a refusal if the ballot on an agenda item differs from what the agenda announced, otherwise None.

    This covers its title, counting rule, effect and deadline. Whether an amended text belongs to the same proposal is
    checked elsewhere.

    body: the fields of the operation that opens the ballot.
    title: the reference to the ballot's title in that operation's header.
    begins: when the assembly begins, in ms.
    effect: what the ballot would change, such as adopting a text.
    """
    if (body.text, body.proposal, body.classes, body.committee, body.endorses) != (None,) * 5:
        return _FORBIDDEN_TERMS
    if body.pins or body.supports or body.hidden or body.weights:
        return _FORBIDDEN_TERMS
    if title != item.title:
        return Refusal("item-title", "the vote's title does not match the item on the agenda.")
    majority = rules.find_majority(item.how)
    counted = "heads" if majority is None or majority.of is None else majority.of
    if counted != body.of or (counted != "heads" and body.secret):
        return Refusal("item-shares", "the vote is not weighted as the agenda says, or is both weighted and secret.")
    if majority is None:
        is_same_rule = body.question.rule == item.how
    else:
        settings = msgspec.to_builtins(msgspec.structs.replace(majority, of=None))
        is_same_rule = body.question == BallotQuestion("majority-qualified/1", settings=settings)
    if not is_same_rule:
        return Refusal("item-question", "the vote's counting rule does not match the agenda.")
    if not _is_announced(body, item, effect):
        return Refusal("item-effect", "the vote's effect does not match the agenda.")
    if item.seats and not is_yes_no_election(body.question, effect):
        return Refusal("item-question", "in this election, a candidate has to need more yes than no.")
    if item.seats and body.question.seats > item.seats:
        return TOO_MANY_SEATS
    delay = 0 if body.again is None or rules.second is None else rules.second.after
    if not 0 <= body.deadline - (begins + 1000 * (rules.vote + delay)) <= DAY_MS:
        return Refusal("item-deadline", "the vote does not end at the assembly, or ends before people could take part.")
    return None


def _is_announced(body: OpenItem, item: AgendaItem, effect: ProposedEffect | None) -> bool:
    """Return whether the ballot on an agenda item would adopt the text, or fill the office, that the agenda names.

    If the item names neither, the ballot must have no effect. A `changeable` item may adopt another version.
    """
    if item.version is not None:
        return isinstance(effect, Adopt) and not effect.matter and (item.changeable or effect.version == item.version)
    if item.office is not None:
        return isinstance(effect, Elect) and effect.office == item.office and None in effect.candidates
    return body.effect is None
