"""What a member is shown before answering a version: its changes, the reason and the objections (`change.html`)."""

from base64 import urlsafe_b64encode
from collections.abc import Sequence
from hashlib import sha256
from typing import Final, Literal, NamedTuple

from msgspec.structs import replace

from folkmoot.formats.texts.changes import MAX_SHORT_LENGTH, Differences
from folkmoot.formats.texts.text_diff import MAX_TEXT_LENGTH
from folkmoot.views.messages.discussion.attachments import (
    attachment_text,
    find_missing_part,
    format_version_title,
    proposal_title,
)
from folkmoot.views.queries.ballots.ballot_texts import build_pinned_text
from folkmoot.views.queries.ballots.text_votes import find_deciding_vote
from folkmoot.views.queries.discussion.proposal_status import trace_version
from folkmoot.views.queries.discussion.text_changes import (
    Basis,
    Why,
    compare_in_thread,
    compare_versions,
    find_basis,
    find_discarded,
    find_lookalike,
    list_effects,
    locate_version,
)
from folkmoot.views.schemas import PersonAnswer
from folkmoot.views.schemas.ballots import PinnedText
from folkmoot.web.components.discussion.voices import Voices, list_voices
from folkmoot.web.visits import Visit
from folkmoot_protocol.council.operations.ballot_effects import read_effect
from folkmoot_protocol.council.operations.kinds import Adopt
from folkmoot_protocol.council.voting.ballot import Ballot

_MAX_SEEN: Final = 40
"""The number of proposals for which a browser remembers a version. Of any other, its owner gets the whole text."""
Obstacle = Literal["erased", "text", "file", "long"]


class Lookalike(NamedTuple):
    """A rule in force that a new proposal resembles, but would not replace."""

    title: str
    address: str
    differences: Differences


class ChangeView(NamedTuple):
    """A version as one reader has to see it.

    differences: those from the version `basis`, which was chosen because of `why`. All None if there is none.
    obstacle: why it cannot be answered: it was erased, its text or a file has not arrived, or no page can show it.
    effects: what adopting it does besides its words and files.
    has_seen_basis: whether this browser is known to have shown `basis`. People can say no to a text that is missing.
    discarded: the differences from a decided version that lacks endorsement, and that this one would replace.
    vote: the address of the running vote that takes the place of agreeing, if there is one.
    matter: the subject that `effects` names, and that a yes has to sign. None if the page itself takes care of that.
    """

    text: PinnedText
    title: str
    author: PersonAnswer
    address: str
    basis: bytes | None
    basis_title: str
    why: Why | None
    differences: Differences | None
    lookalike: Lookalike | None
    reason: str | None
    voices: Voices
    obstacle: Obstacle | None
    effects: Sequence[str]
    has_seen_basis: bool
    discarded: Differences | None
    vote: str | None
    matter: str | None = None

    @property
    def total(self) -> int:
        """The number of differences."""
        return 0 if self.differences is None else self.differences.total

    @property
    def can_answer(self) -> bool:
        """Whether the reader can see all that they would agree to."""
        return self.obstacle is None

    @property
    def needs_whole(self) -> bool:
        """Whether the whole text has to precede the buttons."""
        is_unread = self.why in ("first", "lookalike") or (self.why == "answered" and not self.has_seen_basis)
        return self.differences is None or not self.differences.is_known or is_unread

    @property
    def fits_now(self) -> bool:
        """Whether all that has to precede the buttons is short enough for the home page."""
        lists = self.differences, self.discarded, None if self.lookalike is None else self.lookalike.differences
        is_long = self.needs_whole and len(self.text.text or "") > MAX_SHORT_LENGTH
        return self.can_answer and not is_long and all(one is None or one.is_short for one in lists)


async def build_change(
    visit: Visit, id: bytes, ballot: Ballot | bytes | None = None, also: Sequence[bytes] = ()
) -> ChangeView:
    """Return the version `id` as the reader has to see it. ballot, also: as for `list_voices`."""
    if decided := find_discarded(visit.council, id):
        await compare_in_thread(visit.service, visit.council, decided, id)
    change = build_quick_change(visit, id, ballot, also)
    if change.basis is None or (change.differences and change.differences.is_known and not change.lookalike):
        return change
    for old in filter(None, {change.basis, find_lookalike(visit.service, visit.council, id)}):
        await compare_in_thread(visit.service, visit.council, old, id)
    return build_quick_change(visit, id, ballot, also)


def build_quick_change(
    visit: Visit, id: bytes, ballot: Ballot | bytes | None = None, also: Sequence[bytes] = ()
) -> ChangeView:
    """Return the result of `build_change`, but without comparing long texts for the first time."""
    service = visit.service
    council = visit.council
    origin, earlier = trace_version(service, council, visit.names, id)
    text = replace(build_pinned_text(service, council, visit.names, id), author=visit.names.person(origin.author))
    me, seen = (None, None) if visit.is_for_download else (visit.me, _find_seen(visit, id))
    basis = find_basis(service, council, id, me, seen, latest=ballot is not None)
    lookalike = None
    if basis is not None and (rule := find_lookalike(service, council, id)) is not None:
        differences = compare_versions(service, council, rule, id, quick=True)
        lookalike = Lookalike(format_version_title(service, council, rule), visit.get_version_path(rule), differences)
    found = None if basis is None else compare_versions(service, council, basis.id, id, quick=True)
    effect = read_effect(ballot.body.effect) if isinstance(ballot, Ballot) else None
    if found and isinstance(effect, Adopt) and (old := council.coming().in_force(effect.proposal)):
        # A ballot has a subject of its own, whatever the motions on its version name.
        found = found._replace(matters=None if old.matter == effect.matter else (old.matter, effect.matter))
    decided = find_discarded(council, id)
    vote = find_deciding_vote(service, council, id)
    return ChangeView(
        text=text,
        title=proposal_title(service, council, *locate_version(council, id)) or text.title,
        author=text.author,
        address=visit.get_version_path(id),
        basis=None if basis is None else basis.id,
        basis_title="" if basis is None else format_version_title(service, council, basis.id),
        why=None if basis is None else basis.why,
        differences=found,
        lookalike=lookalike,
        reason=attachment_text(service, council, origin.id, getattr(origin.body, "note", None)),
        voices=list_voices(visit, id, ballot, [*also, *earlier]),
        obstacle=_find_obstacle(visit, id, text),
        effects=list_effects(service, council, id),
        has_seen_basis=bool(seen and basis and seen.id == basis.id),
        discarded=compare_versions(service, council, decided, id, quick=True) if decided else None,
        vote=None if vote is None else visit.get_page_path(vote.id),
    )


def _find_obstacle(visit: Visit, id: bytes, text: PinnedText) -> Obstacle | None:
    if text.erased:
        return "erased"
    is_long = len(text.text or "") > MAX_TEXT_LENGTH
    return "long" if is_long else find_missing_part(visit.service, visit.council, id)


def mark_opened(visit: Visit, id: bytes) -> None:
    """Have the browser remember a version that this page shows, if it is the first of its proposal that it opens."""
    is_decided = visit.council.head.in_force(visit.council.discussion.proposal_of[id]) is not None
    is_first = visit.is_navigation and not is_decided and _find_seen(visit, id) is None
    if is_first and not _find_obstacle(visit, id, build_pinned_text(visit.service, visit.council, visit.names, id)):
        remember_version(visit, Basis(id, "opened"))


def remember_version(visit: Visit, seen: Basis) -> None:
    """Add a version to `visit.seen_texts`. Only the browser stores these, so the hall has no list of who reads what."""
    visit.seen_texts[:] = [*visit.seen_texts, seen.why[0] + _hash_version(visit, seen.id)][-_MAX_SEEN:]


def _find_seen(visit: Visit, id: bytes) -> Basis | None:
    versions = {_hash_version(visit, one): one for one in locate_version(visit.council, id)[0].versions}
    for entry in reversed(visit.seen_texts):
        if entry[1:] in versions:
            return Basis(versions[entry[1:]], "read" if entry[0] == "r" else "opened")
    return None


def _hash_version(visit: Visit, id: bytes) -> str:
    """Return a hash that is too long for an author to write two versions that share it."""
    return urlsafe_b64encode(sha256(visit.me + id).digest()[:18]).decode()
