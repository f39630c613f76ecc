"""Read the plans in one council's log: their words, and each member's last answer.

A member can sign anything, so postings that do not fit their plan are left out here.
"""

from collections.abc import Sequence
from dataclasses import dataclass, field
from typing import Final, NamedTuple

from folkmoot.engine.councils.visitor_view import CouncilSource
from folkmoot.features.plan.amounts import MAX_AMOUNT
from folkmoot.support.text_files import make_printable
from folkmoot.support.white_space import collapse_spaces
from folkmoot.views.messages.discussion.attachments import attachment_text
from folkmoot.views.queries.cache import cached_by_subject
from folkmoot.views.queries.last_answers import list_last_answers
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.household.postings import Posting
from folkmoot_protocol.council.operations.plans import MAX_ITEMS, PlanAgain, PlanEnd, PlanOpen, PlanPass, PlanSay
from folkmoot_protocol.ids import Membership, digest, format_operation_id

MAX_TITLE: Final = 200
MAX_NAME: Final = 100


class PlanWords(NamedTuple):
    """The title of a plan, and the names of its items."""

    title: str
    items: list[str]

    def build_origin(self, root: str) -> str:
        """Return what identifies the plan with these words in every tier. root: the id of its `plan.open`."""
        return root + " " + digest("\n".join([root, self.title, *self.items]).encode()).hex()


@dataclass
class PlanThread:
    """The postings about one plan in one log, in log order. It has either an `opening` or `passes`.

    key: the id of the opening as text, or the `origin` of the passes.
    until: the latest time until which any of them asks.
    """

    id: bytes
    key: str
    until: int
    opening: Posting[PlanOpen] | None = None
    passes: list[Posting[PlanPass]] = field(default_factory=list)
    answers: dict[Membership, list[Posting[PlanSay]]] = field(default_factory=dict)
    round: int = 1
    asked_at: int = 0
    is_withdrawn: bool = False

    @property
    def root(self) -> str:
        """The id of the plan in the council that started it."""
        return self.key.partition(" ")[0]


class PlanIndex(NamedTuple):
    """A council's threads by their keys, and by the id of each opening and pass."""

    by_key: dict[str, PlanThread]
    by_id: dict[bytes, PlanThread]


@cached_by_subject(lambda council: council.postings)
def index_plans(council: Council) -> PlanIndex:
    """Group a council's postings by plan. No attachment is read."""
    postings = council.postings
    (by_key, by_id) = PlanIndex({}, {})
    for opening in postings.list(PlanOpen):
        key = format_operation_id(opening.id)
        by_key[key] = by_id[opening.id] = PlanThread(
            opening.id, key, opening.body.until, opening, asked_at=opening.time
        )
    for one in postings.list(PlanPass):
        root, space, _ = one.body.origin.partition(" ")
        if space and root not in by_key:
            copy = by_id[one.id] = by_key.setdefault(one.body.origin, PlanThread(one.id, one.body.origin, 0))
            copy.passes.append(one)
            copy.until = max(copy.until, one.body.until)
    for answer in postings.list(PlanSay):
        if thread := by_id.get(answer.body.plan):
            thread.answers.setdefault(answer.author, []).append(answer)
    for again in postings.list(PlanAgain):
        thread = by_id.get(again.body.plan)
        if thread and thread.opening and thread.opening.author == again.author and again.body.round > thread.round:
            thread.round = again.body.round
            thread.asked_at = again.time
            thread.until = max(thread.until, again.body.until)
    for end in postings.list(PlanEnd):
        if (thread := by_id.get(end.body.plan)) and thread.opening and thread.opening.author == end.author:
            thread.is_withdrawn = True
    return PlanIndex(by_key, by_id)


def clean_words(title: str, lines: Sequence[str]) -> PlanWords | None:
    """Return a plan's words without empty lines and control characters, or None if they break its limits."""
    title, *names = (collapse_spaces(make_printable(text)) for text in (title, *lines))
    items = [name for name in names if name]
    are_distinct = 0 < len({name.casefold() for name in items}) == len(items) <= MAX_ITEMS
    fits = are_distinct and 0 < len(title) <= MAX_TITLE and max(map(len, items)) <= MAX_NAME
    return PlanWords(title, items) if fits else None


def load_words(
    service: CouncilSource, council: Council, posting: Posting[PlanOpen] | Posting[PlanPass]
) -> PlanWords | None:
    """Return a posting's words. None if they are missing or invalid, or are not those that a pass claims to repeat."""
    body = posting.body
    if council.erased(posting.id) & {body.title, body.names}:
        return None
    title, names = (attachment_text(service, council, posting.id, index) or "" for index in (body.title, body.names))
    words = clean_words(title, names.split("\n")) if len(title + names) <= 2 * MAX_ITEMS * MAX_NAME else None
    if words is None or isinstance(body, PlanOpen):
        return words
    is_true = words.build_origin(body.origin.partition(" ")[0]) == body.origin and len(body.figures) == len(words.items)
    return words if is_true else None


def list_last_figures(council: Council, thread: PlanThread, member: Membership, items: int) -> list[Posting[PlanSay]]:
    """List a member's valid answers that no other replaces. The first one counts."""
    valid: dict[bytes, Posting[PlanSay]] = {}
    for answer in thread.answers.get(member, ()):
        figures = answer.body.figures
        if len(figures) != items:
            continue
        if member in council.head.seats or max(max(pair) for pair in figures) <= MAX_AMOUNT:
            valid[answer.id] = answer
    return sorted((valid[id] for id in list_last_answers(council, valid)), key=lambda one: (-one.body.at, one.id))
