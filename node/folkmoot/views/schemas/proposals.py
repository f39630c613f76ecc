"""The API's answers about proposals: their versions, suggested changes and support."""

from typing import Literal

import msgspec

from folkmoot.views.schemas.annotations import FoldingAnswer, SummaryAnswer, TouchAnswer, UndertakingAnswer
from folkmoot.views.schemas.attachments import FileAnswer
from folkmoot.views.schemas.base import Answer
from folkmoot.views.schemas.comments import CommentAnswer
from folkmoot.views.schemas.endorsements import EndorsementAnswer
from folkmoot.views.schemas.motions import MotionAnswer
from folkmoot.views.schemas.outcomes import Setback
from folkmoot.views.schemas.people import PersonAnswer


class VersionAnswer(Answer, frozen=True):
    """One version of a proposal: its title, text, attached files and author, and the version that it replaces."""

    version: str
    number: int
    """The position of the version among all versions in the log, from 1."""
    replaces: str | None
    author: PersonAnswer
    time: int
    title: str | None
    """Null if it has the title of the version that it replaces. Empty if that title was erased,
    or its own is not here.
    """
    text: str | None
    erased: bool
    note: str | None
    files: list[FileAnswer]
    motions: list[str]
    """The motions to adopt this version."""
    latest: bool
    """True if no other version replaces this one. That does not make it the proposal's text: see `current`."""
    matter: str | None = None
    """The subject with which a common council adopts this version, unless another is chosen. Null for none."""
    agree: list[str] = msgspec.field(default_factory=list)
    """The memberships of those who agree to this version in an open motion."""


class CurrentAnswer(Answer, frozen=True):
    """Says which version is the text of a proposal."""

    version: str
    why: Literal["decided", "proposed", "erased"]
    """`decided`: it is in force, or else adopted and waiting for endorsement. `proposed`: it is the proposer's last.

    `erased`: nothing of the proposer's is left, and this is the first version.
    """
    base: str
    """The version on which to base a change. It differs from `version` while a later one waits for endorsement."""
    copies: list[str] = msgspec.field(default_factory=list)
    """Other versions with the same title, text and files, to which someone agrees."""
    carries_data: bool = False
    """True if a rota, a closing of the accounts or an app belongs to the text. It then gets no suggestions."""


class AlternativeAnswer(Answer, frozen=True):
    """A version that competes with the text of a proposal, and can be adopted in its place."""

    version: str
    copies: list[str]
    """Other versions with the same title, text and files, to which someone agrees."""
    agree: list[str]
    """The memberships of those whose agreements to it count together."""
    needed: int
    """The number of members who have to agree."""


class AmendmentAnswer(Answer, frozen=True):
    """An amendment that was open when another was decided, merged into the new text. No agreement is carried over."""

    versions: list[str]
    """The amendment as its author wrote it, then its copies and earlier merges. They lack what was decided since."""
    title: str
    text: str | None
    """The merged text; null if the changes overlap."""
    merged: str | None
    """The alternative that equals the merge; null until someone has signed one."""


class ProposalVote(Answer, frozen=True):
    """A running ballot about a proposal. It goes on if the proposal is changed or withdrawn."""

    ballot: str
    title: str | None
    """The ballot's title; null if it has none."""
    version: str | None
    """The version that it is about; null if it names none."""
    end: int
    """When answers stop counting at the latest, in ms."""
    all_answered: bool
    """True if it ends early, because everyone has voted."""


class SuggestionAnswer(Answer, frozen=True):
    """A change that a member suggests to a proposal. It cannot be decided, unless someone makes a version from it."""

    suggestion: str
    on: str
    """The version on which it is based."""
    author: PersonAnswer
    time: int
    title: str | None
    """The title that it suggests; null if it keeps the title."""
    text: str | None
    """The whole text as its author would like it; null if it is `erased` or has not arrived on this node yet."""
    erased: bool
    """True if its text was erased, or that of the version on which it is based."""
    note: str | None
    likes: list[str]
    """The memberships of those who like it. That is no agreement."""
    folding: FoldingAnswer | None = None
    """The members' opinions on hiding it; null if no one gave one."""


class AdoptedAnswer(Answer, frozen=True):
    """Says which version of a proposal was adopted, in which signed state (epoch), and which councils it binds."""

    version: str
    number: int
    epoch: int
    matter: str | None
    """The subject that the text is about, and that member councils can delegate to this one.

    The text then binds only those that did. Null if it binds all member councils.
    """
    binds: list[str]
    """The names of the member councils that have to follow the text once it is in force."""


class Reservation(Answer, frozen=True):
    """Why only a general assembly can adopt a version of a proposal."""

    why: Literal["agenda", "cancelled", "decided"]
    """`agenda`: it is on the agenda of one. `cancelled`: that assembly was cancelled, which does not free it earlier.
    `decided`: an assembly has adopted or rejected it.
    """
    begins: int | None = None
    """The time at which that assembly begins; null for `decided`."""
    until: int | None = None
    """The earliest time from which members can agree to it again if the assembly does not decide;
    null for `decided`.
    """


class StandingAnswer(Answer, frozen=True):
    """The members who agree to a proposal, and the conditions that it still has to meet."""

    agree: list[str]
    """The memberships of those who agree to the proposal's text. Empty once it is decided."""
    agreed: list[str]
    """The memberships of those who agree to an earlier text by the proposer, but not to the present one."""
    needed: int
    """The number of members who have to agree."""
    people: int
    """The number of the council's members."""
    smallest: int
    """The number of members that the council needs to decide anything."""
    forming: bool
    """True if the council has fewer members than `smallest`."""
    met: bool
    """True if enough members agree, although the proposal is not adopted yet."""
    lapsed: bool
    """True if too few members agreed for so long that they have to be asked again."""
    texts: list[PersonAnswer]
    """The authors of the latest versions. There are several if members changed the same one at the same time."""
    comments: int
    ballot: str | None
    """The open ballot about the proposal's text; null if there is none."""
    until: int | None
    """The time at which the ballot in `ballot` ends at the latest, unless it is extended."""
    settled: int | None
    """The time at which the proposal was adopted or withdrawn; null if it is open."""
    decided: int | None
    """The number of members who agreed when the proposal was adopted; null if it was adopted in a vote."""
    final: bool = False
    """True if a version is decided and only waits for the tellers, so that no one can withdraw it."""
    idle: bool = False
    """True if enough members agree, but one more signature is needed, from anyone.

    This happens after someone has left, or the rules have changed.
    """
    voted: str | None = None
    """The ballot in which too few were in favour of its text; null if there is none."""
    assembly: Reservation | None = None
    """Why members cannot agree to the proposal, or vote on it outside an assembly; null if they can."""
    lacking_classes: list[str] = msgspec.field(default_factory=list)
    """The classes of members in which more than half still have to agree. `needed` is then a minimum."""
    draft: bool = False
    """Whether it is a draft, about which no one is asked yet. Any motion, ballot or agenda item ends that."""
    all_answered: bool = False
    """True if everyone has voted in `ballot`, so that it ends ten minutes after the last vote."""
    committee: str | None = None
    """The committee that alone is asked about the open proposal; null if there is none."""
    federation: str | None = None
    """The name of the council, if it is a federation whose delegates decide on the proposal; otherwise null."""
    setback: Setback | None = None
    """Why the last attempt to adopt the text failed; null if none has. A rejection outlasts later failures."""

    @property
    def end(self) -> int | None:
        """`until`, under the name that ballots use."""
        return self.until


class ProposalLine(Answer, frozen=True):
    """A summary of a proposal for lists: its title, author, state and number of versions."""

    proposal: str
    title: str | None
    author: PersonAnswer
    time: int
    state: Literal["open", "adopted", "withdrawn"]
    versions: int
    stands: str = ""
    """The state in words, including whether the member councils still have to agree to an adopted text."""
    standing: StandingAnswer | None = None


class RipeAnswer(Answer, frozen=True):
    """The time from which a proposal can be put to a vote, because its period of discussion is over.

    at: that time, in ms since 1970.
    """

    at: int
    sure: bool
    """True if `at` is certain. False if it may be later.

    Each teller counts the period of discussion from when it received the proposal, which this node may not know.
    """


class HandoverAnswer(Answer, frozen=True):
    """The committee to which a proposal was left: what it may decide is the proposal's title."""

    committee: str
    request: str | None = None
    """The motion or ballot that would form the committee; null once it was formed."""
    ballot: str | None = None
    """Its latest vote whose result stands, or that can still get a result."""


class ProposalAnswer(Answer, frozen=True):
    """A proposal in full: all versions of its text, the motions to adopt them, and the comments.

    It also says whether the proposal is open, adopted or withdrawn, who agrees to it, and who carries it out.
    """

    proposal: str
    council: str
    title: str | None
    author: PersonAnswer
    time: int
    state: Literal["open", "adopted", "withdrawn"]
    adopted: AdoptedAnswer | None
    endorsement: EndorsementAnswer | None
    """Whether the member councils agree that the adopted version takes effect; null if they need not be asked."""
    versions: list[VersionAnswer]
    motions: list[MotionAnswer]
    comments: list[CommentAnswer]
    """A flat list in reading order: each comment is followed by its replies."""
    standing: StandingAnswer | None = None
    touched: list[TouchAnswer] = msgspec.field(default_factory=list)
    """Members whom the proposal strongly affects, in the order in which they said so."""
    deed: UndertakingAnswer | None = None
    """The members who carry out the adopted text, and their progress; null if no one has said anything about it."""
    summaries: list[SummaryAnswer] = msgspec.field(default_factory=list)
    """Summaries of the reasons for and against the proposal. The last one is current."""
    ripe: RipeAnswer | None = None
    """The time from which a ballot on the proposal can be opened."""
    closes: bool | None = None
    """True if a report on the accounts closes its period, or did; null for any other text."""
    rule: bool | None = None
    """True if the proposal is about a rule, false if about something to do; null if no one said which."""
    current: CurrentAnswer | None = None
    """The version that is the proposal's text."""
    alternatives: list[AlternativeAnswer] = msgspec.field(default_factory=list)
    """The versions that compete with the text, the best supported first."""
    suggestions: list[SuggestionAnswer] = msgspec.field(default_factory=list)
    """The suggested changes that were not withdrawn, in the order of the log."""
    amendments: list[AmendmentAnswer] = msgspec.field(default_factory=list)
    """The amendments that were open when another was decided."""
    voting: list[str] = msgspec.field(default_factory=list)
    """The versions that running ballots would adopt. Deciding another version first makes those ballots pointless."""
    votes: list[ProposalVote] = msgspec.field(default_factory=list)
    """The running ballots on any of its versions, the one that ends first at the start."""
    vote_warnings: dict[str, list[str]] = msgspec.field(default_factory=dict)
    """Each open version -> sentences about any votes, blocks or committee that agreeing to it would overrule."""
    deciding_votes: dict[str, str] = msgspec.field(default_factory=dict)
    """Each open version to which no one can agree for now -> the id of the running ballot that decides on it."""
    handover: HandoverAnswer | None = None
    """The committee that decides on the proposal, or is proposed for that."""

    def get_version(self, version: str) -> VersionAnswer:
        """Return the version with this id."""
        return next(one for one in self.versions if one.version == version)

    def get_text(self) -> VersionAnswer:
        """Return the version that is the proposal's text."""
        assert self.current is not None, "a node of this version says which version is the text"
        return self.get_version(self.current.version)

    def find_undisputed_version(self, membership: str) -> VersionAnswer | None:
        """Return the version that the proposal's title or id stands for if a script of this member names no version.

        That is its text. A later copy of that, or a later version by the member, takes its place. None if another
        member has changed it since.
        """
        assert self.current is not None, "a node of this version says which version is the text"
        latest = [one for one in self.versions if one.latest]
        if len(latest) != 1:
            return None
        (last,) = latest
        if last.version in (self.current.base, *self.current.copies) or last.author.membership == membership:
            return last
        text = self.get_text()
        return text if last is text or (last.text is not None and last.text == text.text) else None

    def list_disputed_versions(self) -> list[VersionAnswer]:
        """List the versions that a script may mean if `find_undisputed_version` finds none. The text comes first."""
        text = self.get_text()
        return [text, *(one for one in self.versions if one.latest and one is not text)]
