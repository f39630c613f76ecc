"""The types with which a feature declares what is waiting for members.

Pages, the terminal, emails, the API and members who leave all use the same declaration.

Actions are named like the kind of operation that a member signs: `motion.assent`, `order.sent`.
"""

from collections.abc import Callable, Collection, Iterator, Mapping
from datetime import date, tzinfo
from functools import cached_property
from typing import Final, NamedTuple, Protocol

from folkmoot.engine.councils.count_wait import CLOSING_TIME_MS
from folkmoot.engine.councils.visitor_view import CouncilSource, VisitorView
from folkmoot.formats.parsing.dates import next_day_start, today
from folkmoot.views.messages.people import PeopleNames
from folkmoot.views.queries.news_times import LONGEST_DELAY_MS, NewsTimes
from folkmoot.views.schemas.leads import LeadNotice
from folkmoot.views.schemas.pending import Section
from folkmoot.views.schemas.people import PersonAnswer
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.ids import Membership

MemberSet = frozenset[bytes]
"""A set of members, given by the ids of their memberships."""
NO_MEMBERS: Final[MemberSet] = frozenset()


class _Voting(Protocol):
    """A vote's deadline and the end of its overtime, ms."""

    @property
    def end(self) -> int: ...

    @property
    def latest_end(self) -> int: ...


class CouncilSnapshot:
    """A council at one moment: the input from which features compute the votes and tasks that await its members.

    It can be shared by all members who read the same language. Values computed from it are valid until `valid_until`
    (ms), unless the council changes earlier.

    zone: the time zone in which days begin.
    me: the only member whose debts or notes are needed; None for all.
    """

    def __init__(
        self, service: CouncilSource, council: Council, zone: tzinfo | None = None, me: Membership | None = None
    ) -> None:
        if isinstance(service, VisitorView):
            service = service.with_home(council.id)  # Items are cached for all members, whoever asked first.
        self.service = service
        self.council = council
        self.zone = zone
        self.me = me
        self.now = service.clock()
        self._lag = self.now - service.earliest_clock()
        self.day: date = today(self.now, zone)
        self.valid_until = next_day_start(self.now, zone)
        self._times_by_span = dict[int, NewsTimes]()

    def has_passed(self, time: int) -> bool:
        """Return whether `time` (ms) has passed. If not, lower `valid_until` so that the snapshot expires by then."""
        if time <= self.now:
            return True
        self.valid_until = min(self.valid_until, time)
        return False

    def has_been_here_for(self, date: int, span: int) -> bool:
        """Return whether `span` has passed since a date, and since the operation with that date arrived. In ms."""
        if not self.has_passed(date + span):
            return False
        if date + span + LONGEST_DELAY_MS < self.now:
            return True
        if span not in self._times_by_span:  # This can be asked for each member.
            self._times_by_span[span] = NewsTimes(self.service, self.now - span)
        return self.has_passed(self._times_by_span[span].get_time(date) + span)

    def has_vote_ended(self, end: int) -> bool:
        """Return whether a ballot's deadline (`end`, ms) has passed, allowing for this node's clock being fast.

        If most peers' clocks are behind ours, their time counts.
        """
        return self.has_passed(end + self._lag)

    def has_voting_ended(self, voting: _Voting) -> bool:
        """Return whether even the overtime of a vote has ended. The snapshot also expires when that begins."""
        self.has_vote_ended(voting.end)
        self.has_vote_ended(min(voting.end + CLOSING_TIME_MS, voting.latest_end))
        return self.has_vote_ended(voting.latest_end)

    @cached_property
    def members(self) -> MemberSet:
        """All current members."""
        return frozenset(self.council.head.members)

    @cached_property
    def voters(self) -> MemberSet:
        """The members whose agreement counts: all except people without shares and suspended seats."""
        return frozenset(id for id, member in self.council.head.members.items() if member.has_vote)

    @cached_property
    def names(self) -> PeopleNames:
        """The lookup for the names of people and councils. It also provides the reader's language."""
        return PeopleNames(self.service, self.council)


class ItemKind(NamedTuple):
    """How one kind of pending item, such as a vote, appears in a member's inbox: its rank, sentence, buttons and page.

    The inbox is the page "Now", and is also shown in terminals.
    """

    urgency: int
    """The rank of items of this kind in a member's inbox, where 1 comes first."""
    says: str
    """The sentence beside the title, marked with `gettext_noop`.

    It may contain `%(name)s`, `%(until)s` and `%(words)s`.
    """
    can: tuple[str, ...]
    """The labels of the buttons with which members answer: keys of `ACTION_LABELS`."""
    page: str
    """The path of the page where members answer an item of this kind, relative to the council's pages.

    It may contain `{id}`. Empty if each item has a page of its own.
    """
    command: str
    """The terminal command with which members answer an item of this kind. It may contain `{id}` and `{how}`."""
    shown_on_page: bool = False
    """True if votes, questions or tasks of this kind also appear, for everyone, on the page about their subject."""
    vote: bool = False
    """True if members answer by voting. Votes move up on their last day."""
    section: Section | None = None
    """The section of the home page that shows it. None: `news` if its request is `fresh`, otherwise `waiting`."""
    falls_due: bool = False
    """True if news of this kind can begin with a time, such as the end of a term, instead of an operation."""
    is_question: bool = False
    """True if everyone is asked a question of this kind until a certain time.

    The page "Topics" then lists it, with a dot for each member who was asked.
    """
    announcement: str = ""
    """For an event that everyone has to know of: a sentence that names no one, marked with `gettext_noop`.

    The council's chat and emails show it with the title. It may contain `%(words)s`.
    """
    api_title: str = ""
    """The title that the API gives instead of what pages show, since programs may rely on its words."""


class ActionRequest(NamedTuple):
    """What some members are asked to do about a pending item, such as to vote.

    kind: a key of `Feature.item_kinds`, which selects the request's `ItemKind`.
    members: the memberships of those who are asked.
    time: since when they are asked (ms).
    by: who asks.
    words: a detail, such as a council's name, that replaces `%(words)s` in the sentence that members read.
    fresh: whether it is only news, hidden from members who have opened the page since `time`.
    together: whether a member who has several requests of this kind sees only one of them.
    says: the sentence that members read beside the item's title; None for that of the `ItemKind`.
    urgency: the request's rank in a member's inbox, where 1 comes first; None for that of the `ItemKind`.
    page: the page on which to answer it, if that is not the item's.
    version: the id of the version of a text to which they are asked to agree.
    """

    kind: str
    members: Collection[bytes]
    time: int = 0
    by: bytes | PersonAnswer | None = None
    words: str = ""
    fresh: bool = False
    together: bool = False
    says: str | None = None
    urgency: int | None = None
    page: str = ""
    version: bytes | None = None


class PendingItem(NamedTuple):
    """Something that awaits members' action, such as an open ballot or an expense to confirm.

    A page has buttons for exactly the actions in `can` and `undoable`.

    until: when the item ends by itself (ms).
    latest_end: for a vote, when the overtime after `until` is over (ms).
    can: each action that answers or ends it -> the members who can take that action now.
    undoable: each action that can be undone -> the members who can undo it now. `Feature.undo_operations` says how.
    answered: the members who have answered it in its current state. If a new text or a lost phone voids an answer, the
        member is asked again.
    participants: the members whose agreement or vote counts towards it, and is lost if they leave.
    agree, needed: how many agree, and how many must.
    idle: whether the threshold was reached only because someone left or the rules changed. One more assent is then
        needed, from any member.
    page: the page where members answer it, if that differs from the page of its `ItemKind`. Motions that share a page
        are shown as one question.
    """

    id: str
    """The item's id in the API. It is the id of the operation, such as a proposal, whose page shows the item."""
    requests: tuple[ActionRequest, ...] = ()
    title: str | None = None
    until: int | None = None
    can: Mapping[str, MemberSet] = {}
    undoable: Mapping[str, MemberSet] = {}
    answered: MemberSet = NO_MEMBERS
    participants: MemberSet = NO_MEMBERS
    agree: int | None = None
    needed: int | None = None
    idle: bool = False
    page: str = ""
    how: str | None = None
    """The format in which a voter types an answer, for `{how}` of the command."""
    is_optional: bool = False
    """True if members can do something about it, but no one has to."""
    urgent_asker: bytes | None = None
    """The member who needs answers today.

    Members who can answer but have not done so get a push message at once, if they subscribed.
    """
    shares: tuple[int, int] | None = None
    """`(the shares of those who agree, all shares)`, if they also need more than half of the shares."""
    warning: str = ""
    """For a vote that would undo a decision, the sentence that says so. Notifications mention it."""
    lead: LeadNotice | None = None
    """For a question from above, its leading answer. Those who are asked are notified of it at once, and only once."""
    has_own_command: bool = False
    """True if the commands of the other items on its `page` do not answer it, so that a terminal has to list it too."""
    latest_end: int | None = None

    @property
    def lacks_shares(self) -> bool:
        """True if those who agree need more than half of all shares, and do not hold them yet."""
        return self.shares is not None and 2 * self.shares[0] <= self.shares[1]

    @property
    def decides(self) -> bool:
        """True if one more member's agreement would decide this item, apart from `shares`."""
        return self.needed is not None and (self.agree or 0) + 1 >= self.needed


class QuickAnswer(NamedTuple):
    """A ready-made answer to a request, which takes one press of a button or a tick on paper.

    words: the button's label, marked with `gettext_noop`.
    kind, body: the kind and the fields of the operation that the member signs.
    needs: the ids of the operations that this operation refers to.
    """

    words: str
    kind: str
    body: Mapping[str, object]
    needs: tuple[bytes, ...]


class Responsibility(NamedTuple):
    """A future duty of a member, such as a shift, that the others have to deal with if the member leaves.

    says: a sentence addressed to the member, marked with `gettext_noop`.
    page: the path of the page on which to settle it, relative to the council's address.
    words: replaces `%(words)s` in `says`.
    day: when it is due, for sorting.
    dated: whether `words` already includes that day.
    answers: the answers that a member without a phone can give on paper.
    """

    who: bytes
    says: str
    page: str
    words: str = ""
    day: str | None = None
    dated: bool = False
    answers: tuple[QuickAnswer, ...] = ()


class Debt(NamedTuple):
    """The money or time that one member (`who`) owes another (`whom`). An empty id stands for the whole council.

    unit: a three-letter currency code, or `MINUTES` for time.
    amount: in the currency's smallest coin, or in minutes.
    words: a function without arguments that returns the formatted amount, such as `2 hours`.
    page: the path of the page on which to settle it, relative to the council's address.
    """

    who: bytes
    whom: bytes
    unit: str
    amount: int
    words: Callable[[], str]
    page: str


class AnswerNote(NamedTuple):
    """A note on "Now" about a member's own answer, or a vote above. It asks nothing: no badge, no notification.

    id: that of the pending item.
    words: what became of the answer, in the reader's language.
    page: where to check or change it, relative to the council's address.
    link: the label of a link to that page, if she cannot change anything there.
    is_vote_above: whether it tells of an open vote of the delegates, about which she is not asked.
    how: the format in which she can type an answer to that vote; None if she cannot answer.
    """

    id: str
    title: str | None
    words: str
    page: str
    can_change: bool = True
    link: str = ""
    is_vote_above: bool = False
    how: str | None = None


def _list_nothing(_: CouncilSnapshot) -> Iterator[object]:
    return iter(())


class Feature(NamedTuple):
    """A feature's declaration of its pending items: the votes, questions and tasks that await members' action.

    item_kinds: the feature's kinds of requests, by name.
    list_items, list_responsibilities, list_debts: functions that yield the pending items, responsibilities and debts of
        a council.
    undo_operations: each of the feature's actions -> the action that undoes it, or an empty string if none does.
    list_notes: yields the notes for the snapshot's member `me`.
    """

    item_kinds: Mapping[str, ItemKind]
    list_items: Callable[[CouncilSnapshot], Iterator[PendingItem]]
    list_responsibilities: Callable[[CouncilSnapshot], Iterator[Responsibility]] = _list_nothing  # type: ignore[assignment]  # An empty iterator fits any type.
    list_debts: Callable[[CouncilSnapshot], Iterator[Debt]] = _list_nothing  # type: ignore[assignment]  # As above.
    undo_operations: Mapping[str, str] = {}
    list_notes: Callable[[CouncilSnapshot], Iterator[AnswerNote]] = _list_nothing  # type: ignore[assignment]  # As above.
