"""Find out who sends a request to the council's web pages.

A `Visit` is the request of a signed-in member. Some pages need only the web server (`Hall`, from `hall.py`), since
anyone can open them.

People and devices are given by their public keys.
"""

from dataclasses import dataclass, field
from functools import cached_property
from typing import Final

from litestar.di import NamedDependency

from folkmoot.engine.councils.representation import find_acting_person
from folkmoot.engine.councils.visitor_view import VisitorView
from folkmoot.views.messages.discussion.mentions import MentionFinder, build_mention_finder
from folkmoot.views.messages.people import PeopleNames
from folkmoot.views.pending.registry import MemberActions, get_member_actions
from folkmoot.views.queries.cache import share_among_visitors
from folkmoot.views.schemas.people import PersonAnswer
from folkmoot.web import operation_hooks
from folkmoot.web.cookies import BrowserRequest
from folkmoot.web.hall import AccessDenied, Hall, HallDependency, NotAdministrator
from folkmoot.web.read_marks import Position, ReadMarks
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.operations.kinds import REQUEST_KINDS
from folkmoot_protocol.errors import Malformed
from folkmoot_protocol.ids import Membership, format_operation_id, parse_operation_id
from folkmoot_protocol.time_units import HOUR_MS

__all__ = [
    "MEMBER_SUFFIX_LENGTH",
    "AccessDenied",
    "Hall",
    "HallDependency",
    "NotAdministrator",
    "Visit",
    "VisitDependency",
    "get_visit",
]


MEMBER_SUFFIX_LENGTH: Final = 16
"""The number of characters of a membership id, counted from its end, that cookies store in place of the whole id."""
_MOTION_KINDS: Final = ("motion.move", *REQUEST_KINDS)
"""Kinds of operations that have pages of their own, on which members agree or refuse."""
_NEWCOMER_MS: Final = 12 * HOUR_MS


@dataclass(frozen=True)
class Visit:
    """A request by a signed-in member to the pages of a council.

    me: the member's membership id.
    device: the public key of the member's browser.
    shown_discussions: the keys of the discussions that the response shows, which it marks as read.
    moment: the id of the node's state when the request began. A page that takes a while to build may lack later
        changes, so it must not claim a later state.
    """

    hall: Hall
    browser: BrowserRequest
    council: Council
    me: Membership
    device: bytes
    shown_discussions: set[str] = field(default_factory=set, compare=False)
    moment: str = field(init=False, compare=False)

    def __post_init__(self) -> None:
        object.__setattr__(self, "moment", self.hall.service.state_id)

    @cached_property
    def names(self) -> PeopleNames:
        """The lookup from membership ids to the names that this council's pages display, cached for this request."""
        return PeopleNames(self.service, self.council)

    @cached_property
    def person(self) -> bytes:
        """The reader's personal public key, which is derived from their 24 recovery words.

        For a delegate who represents another council here, it is the delegate's own key, and not that council's.
        """
        acting = find_acting_person(self.council, self.me, self.hall.service.clock())
        return acting or self.council.head.members[self.me].person

    @cached_property
    def people(self) -> list[PersonAnswer]:
        """Everyone in the council, sorted by name.

        In a parent council these are the member councils, which can owe each other money, and whose delegates confirm
        for them.
        """
        return list(share_among_visitors(self.service, PersonAnswer, self._sort_people))

    def _sort_people(self) -> list[PersonAnswer]:
        people = [self.names.person(membership) for membership in self.council.head.members]
        return sorted(people, key=lambda person: person.name.casefold())

    @cached_property
    def mentions(self) -> MentionFinder:
        """The finder for mentions of this council's members."""
        return build_mention_finder(self.council, self.names)

    @cached_property
    def position(self) -> Position:
        """The operation that arrived last in any of the reader's councils."""
        return max(map(self.hall.find_position, self._councils))

    @cached_property
    def _councils(self) -> list[Council]:
        return [self.council, *(council for council, _ in self.hall.list_device_memberships(self.device))]

    @cached_property
    def seen_texts(self) -> list[str]:
        """The entries of `HallCookies.list_seen_texts`. A page may change them, and its response then sets
        the cookie.
        """
        return self.hall.cookies.list_seen_texts(self.browser)

    @cached_property
    def read_marks(self) -> ReadMarks:
        """How far this browser had read each discussion. A new one starts from its owner's last operation.

        After a restore, the cookie's rows may belong to other operations. It then starts again, from the first comment
        that was signed after the cookie was written.
        """
        hall = self.hall
        marks = self.hall.cookies.get_read_marks(self.browser)
        now = self.hall.local.clock()
        councils = hall.service.councils.values()
        if marks is None:
            rows = (hall.find_last_row(*membership) for membership in hall.list_device_memberships(self.device))
            return ReadMarks(self.position, now, max(rows, default=0), {})
        if any(hall.find_position(council, marks.top.row) == marks.top for council in councils):
            return marks
        later = [
            hall.service.get_rows(council.id)[council.dag.rows[id]] - 1
            for council in self._councils
            for id in council.discussion.since(marks.time)
            if council.discussion.remarks[id].time <= now
        ]
        return ReadMarks(self.position, now, min(later, default=self.position.row), {})

    @property
    def is_navigation(self) -> bool:
        """Whether a person opened this page, as opposed to a fetch by a script or the service worker."""
        return self.browser.headers.get("sec-fetch-mode", "navigate") == "navigate"

    @property
    def is_for_download(self) -> bool:
        """True if the page is saved in a file. People share such files, so it must not name the reader's groups."""
        return bool(self.browser.scope["state"].get("download"))

    @cached_property
    def is_newcomer(self) -> bool:
        """Whether the reader joined or founded the council within the last 12 hours.

        On the first evening, only a browser that may forget its key asks to write down the recovery words.
        """
        since = self.council.branch.links[self.council.head.members[self.me].since].operation
        return self.hall.local.clock() - self.council.time_of(since) < _NEWCOMER_MS

    def get_actions(self, id: str, who: bytes | None = None) -> MemberActions:
        """Return what the reader can do or undo on an open ballot, proposal or motion, such as agree to it.

        This determines the buttons of the item's page.

        id: the id of the ballot, proposal or other item.
        who: another member, if the reader acts on their behalf.
        """
        zone = self.hall.get_language(self.browser).zone
        return get_member_actions(self.service, self.council, id, self.me if who is None else who, zone)

    def find_open_motion(self, effect: object) -> str | None:
        """Return the id of the open motion that proposes exactly this change (`effect`), or None."""
        motions = self.council.pending().motions.values()
        return next((format_operation_id(motion.id) for motion in motions if motion.effect == effect), None)

    @cached_property
    def service(self) -> VisitorView:
        """The view from which the pages read their data, in the reader's language."""
        host = "" if self.hall.room is None else self.hall.room.host.name
        # People share saved pages, so those of a council below must not quote a log that only its delegate may read.
        is_shared = self.is_for_download and self.council.id not in self.hall.service.own_passes.list_borrowed()
        reader = None if is_shared else self.hall.find_reader(self.council, self.me, [self.device])
        return VisitorView(self.hall.local.service, self.hall.get_language(self.browser), host, self.council.id, reader)

    @property
    def path(self) -> str:
        """The URL prefix of this council's pages, `/c/<council id>`."""
        return f"/c/{format_operation_id(self.council.id)}"

    def get_version_path(self, version: bytes) -> str:
        """Return the path of the page that shows exactly this version of a proposal, even if it is the first."""
        return f"{self.get_page_path(self.council.discussion.proposal_of[version])}?text={format_operation_id(version)}"

    def get_page_path(self, id: bytes) -> str:
        """Return the path of the page that shows an operation, such as a ballot, proposal, motion or accounting entry.

        For a vote, this is its ballot's page. For an operation without a page, it is that of the latest comment on it.
        """
        ballots = self.council.ballot_box.ballots
        discussion = self.council.discussion
        if id in ballots or id in discussion.proposals:
            return f"{self.path}/{'b' if id in ballots else 'p'}/{format_operation_id(id)}"
        if id in discussion.proposal_of:
            return f"{self.get_page_path(discussion.proposal_of[id])}?text={format_operation_id(id)}"
        if (suggestion := self.council.annotations.suggestion(id)) is not None:
            return f"{self.get_page_path(discussion.proposal_of[suggestion.on])}/s/{format_operation_id(id)}"
        if (anchor := self.council.anchors.operations.get(id)) is not None:
            return f"{self.path}/question/{format_operation_id(anchor.body.on)}"
        if id in self.council.talks.operations:
            return f"{self.path}/t/{format_operation_id(id)}"
        envelope = self.service.find_envelope(self.council.id, id)
        kind = None if envelope is None else envelope.operation.kind
        if kind == "ballot.cast" and envelope is not None:
            ballot_id = envelope.operation.body.get("ballot")  # In a vote without effect, this can have any type.
            if isinstance(ballot_id, bytes) and ballot_id in ballots:
                return self.get_page_path(ballot_id)
        feature_path = operation_hooks.find_page_path.find(self.service.faults, self.council, id)
        if feature_path is not None:
            return f"{self.path}/{feature_path}"
        has_page = kind in _MOTION_KINDS and id not in self.council.without_effect
        if not has_page and id in discussion.thread:
            return f"{self.path}/w/{format_operation_id(discussion.thread[id][-1])}"
        return f"{self.path}/m/{format_operation_id(id)}"


def get_visit(hall: Hall, browser: BrowserRequest, council: str) -> Visit:
    """Identify the member who sent a request to a council's pages, and return both as a `Visit`.

    Raises `AccessDenied` if the council is unknown, or the browser is not signed in as one of its members.

    council: the council's id, as in the page's address.
    """
    try:
        loaded = hall.service.councils.get(parse_operation_id(council))
    except Malformed:
        loaded = None
    device = hall.find_device(browser)
    me = None if loaded is None else hall.find_membership(loaded, device)
    if loaded is None or me is None or device is None:
        raise AccessDenied
    visit = Visit(hall, browser, loaded, me, device)
    delegates = (child.head.mandates[own.council].delegates for child, own in hall.service.own_passes.list_current())
    if any(one[0][0] == visit.person for one in delegates) and visit.is_navigation:
        hall.service.own_passes.ask_soon()
    return visit


VisitDependency = NamedDependency[Visit]
"""The request of a signed-in member to the pages of a council, as a `Visit`.

A route under `/c/{council:str}` can ask for it with a parameter called `visit`.
"""
