"""The API's requests and answers about invitations, requests, motions, proposals and comments."""

from typing import Any, Literal

import msgspec

from node.views.schemas.annotations import FoldingAnswer, SummaryAnswer, TouchAnswer, UndertakingAnswer
from node.views.schemas.base import Answer
from node.views.schemas.effects import EffectRow
from node.views.schemas.endorsements import EndorsementAnswer
from node.views.schemas.leads import AnswerStanding
from node.views.schemas.people import PersonAnswer


class InvitationAnswer(Answer, frozen=True):
    """An invitation to join a council.

    uses: how many people it can admit.
    used: how many it has admitted.
    """

    invitation: str
    inviter: PersonAnswer
    uses: int
    used: int
    expires: int | None
    withdrawn: bool


class RequestAnswer(Answer, frozen=True):
    """A person's request to join a council: their name and letter, the invitation used, and motions to admit them."""

    request: str
    invitation: str
    person: str
    name: str
    letter: str | None
    time: int
    motions: list[str]
    """The open motions to admit the person. There can be several if members proposed it at the same time."""
    waits: str | None = None
    """The subject under which the member councils have to endorse the admission; null until the delegates agree."""


class Assent(Answer, frozen=True):
    """A member's signed agreement to a motion: who gave it, when, on which device, and whether it still counts."""

    assent: str
    """The id of the operation with which the member agreed."""
    member: PersonAnswer
    """The member who agreed."""
    time: int
    """The time at which the member signed, by their own clock."""
    counts: bool
    """False if the agreement was withdrawn, or if the member or the device no longer belongs to the council."""
    device: str = ""
    """The key of the device that signed it."""
    ended: Literal["decided", "voted"] | None = None
    """Why the agreement does not count although no one withdrew it; otherwise null.

    `decided`: the council decided something else. `voted`: the member voted against it.
    """
    withdrawn: bool = False
    """True if the member has withdrawn the agreement, or a decision or vote has ended it."""


class Twin(Answer, frozen=True):
    """A motion that proposes the same change as another one, and whose support is counted together with it."""

    motion: str
    """The motion's id."""
    mover: PersonAnswer
    """The member who proposed the change."""
    time: int
    """The time at which it was proposed, by that member's clock."""
    reason: str | None
    """The reason that the mover gave, or null."""


class MotionAnswer(Answer, frozen=True):
    """A motion: a proposed change, such as admitting a member, that takes effect once enough members agree to it.

    It says who proposed what, who has agreed, how many have to, and whether it is open, in effect or has lapsed.
    """

    motion: str
    """The motion's id."""
    council: str
    """The council's id."""
    kind: str
    """The kind of change, such as `admit` or `adopt` (docs/protocol.md, 7.10)."""
    words: str
    """The change that the motion would make, as one sentence."""
    effect: dict[str, Any]
    """The change as data: its `kind` and its fields, with ids and keys in hex."""
    mover: PersonAnswer
    """The member who proposed the change."""
    time: int
    """The time at which it was proposed, by that member's clock."""
    reason: str | None
    """The reason that the mover gave, or null."""
    threshold: str
    """The majority that the motion needs, in words, such as `more than 1/2`."""
    yes: int
    """The number of members whose agreement counts."""
    of: int
    """The number of members from which the majority is calculated."""
    needed: int
    """The number of members who have to agree."""
    met: bool
    """True if enough members agree. `state` says whether the change has taken effect."""
    waits: str | None
    """Why the motion does not take effect yet although enough members agree; otherwise null."""
    state: Literal["open", "waiting", "effective", "lapsed"]
    """`waiting`: the delegates agree, but nothing changes until the member councils do. If they refuse, it is `lapsed`.

    A motion that adopts a text is `effective` at once. The text is not in force while `endorses` is set.
    """
    epoch: int | None
    """The number of the council's signed state (epoch) in which the motion took effect, began to wait or lapsed.

    Null until then, even if the motion has nothing left to change.
    """
    why: str | None
    """Why the motion lapsed, or would no longer change anything; otherwise null."""
    assents: list[Assent]
    """The agreements, including those that do not count."""
    endorses: str | None = None
    """The id of the adopted text, or the digest of another decision, while member councils have to endorse it."""
    ended: str | None = None
    """Why the motion's decision is no longer in force, or not yet, in words; null if it is."""
    comments: "list[CommentAnswer]" = msgspec.field(default_factory=list)
    """The comments on the motion, including the reasons of those who agreed."""
    done: str | None = None
    """The change that the motion made, as a sentence without its full stop; null if it has not taken effect."""
    forming: bool = False
    """True if the council needs more members before the motion can be decided, however many agree now."""
    idle: bool = False
    """True if enough members agree only because someone left or the rules changed.

    One more signature is then needed, from anyone, so that nothing is decided by someone leaving.
    """
    final: bool = False
    """True if the motion is decided and only waits for the tellers, so that no one can withdraw their agreement."""
    gone: str | None = None
    """Why the motion's decision is no longer valid, as a text that follows a colon.

    Null if it is valid, or never took effect.
    """
    twins: list[Twin] = msgspec.field(default_factory=list)
    """The other motions for the same change, under the rules `folkmoot/6`.

    They are not listed separately, and their ids lead to this answer. `yes` and `assents` include their support.
    """
    shares: int | None = None
    """The shares of those who agree, while an undecided motion also needs more than half of all; otherwise null."""
    all_shares: int | None = None
    """The shares of all members, if `shares` is not null."""
    lacks_shares: bool = False
    """True if enough members agree, but they hold too few shares.
    `needed` is then `yes` plus one, which is a minimum.
    """
    lacking_classes: list[str] = msgspec.field(default_factory=list)
    """The classes of members in which more than half still have to agree. `needed` is then a minimum."""
    unaware: list[str] = msgspec.field(default_factory=list)
    """The memberships of those who agreed without knowing of a competing decision, if more have to agree for that
    reason. Each of them can help by agreeing again.
    """
    needs_councils: bool = False
    """True if the motion is open, and the member councils will have to endorse it."""
    referred: str | None = None
    """The subject under which the member councils are or were asked; null for a text, and if they have no say."""
    effect_title: str = ""
    """The title of the change for people, such as `Let Ana join`. Its words may change."""
    effect_rows: list[EffectRow] = msgspec.field(default_factory=list)
    """What the change replaces, and with what. A decided change is compared with the state of its own time."""
    carried_over: dict[str, Any] | None = None
    """For a rule change that another has overtaken: the effect that makes the same change to the present charter.

    Null if the two conflict, and for all other motions. Members have to agree to it in a new motion.
    """
    effect_notes: list[str] = msgspec.field(default_factory=list)
    """Warnings and consequences for those who are about to agree. Empty once the change is decided."""
    standing: AnswerStanding | None = None
    """For an undecided answer to a ballot above in which a lead counts: how all answers stand. Otherwise null.

    Such an answer can be the council's vote with fewer than `needed`. It is `lapsed` after the count, even if it led.
    """
    is_lead: bool = False
    """True if this answer is the `lead` of `standing`."""
    key_refusal: str | None = None
    """Why no one can agree on this node: a proposed teller has reported another key. Do not offer a yes then."""
    federation: str | None = None
    """The name of the council, if it is a federation whose delegates decide on the motion; otherwise null."""


class AgreeingAnswer(Answer, frozen=True):
    """The data that a member signs to agree to a text, a request to join or a motion, or to withdraw that agreement.

    It lists the motions to assent to, a new motion to start if none is open, and the member's earlier assents.
    """

    motions: list[str]
    """All motions for the same change, the one with the most support first."""
    assent: list[str]
    """The open motions to agree to: those to which the member has not agreed yet, or that need one more signature.

    A member whose answers have crossed agrees again.
    """
    effect: dict[str, Any] | None
    """The change that the member proposes in a new motion if none is open, as in `MotionAnswer`."""
    needs: list[str]
    """The ids that the operation for a new motion has to name."""
    given: list[str]
    """The member's own agreements that still count, and that `motion.withdraw` can withdraw."""
    back: list[str] = msgspec.field(default_factory=list)
    """The member's agreements to other versions of the same proposal, which have to be withdrawn first.

    Under the rules before `folkmoot/3`, they could cause an earlier version to be adopted.
    """
    version: str | None = None
    """The version of a proposal to which the member would agree; null if this is not about a proposal."""
    choices: list[str] = msgspec.field(default_factory=list)
    """For a new motion that upgrades a group's rules: the open choices of people to withdraw by `council.uninvite`."""
    after: list[str] = msgspec.field(default_factory=list)
    """The member's last answers. Each new operation names them in its `needs`, to show that it is later."""
    crossed: list[str] = msgspec.field(default_factory=list)
    """Agreements from the member's other devices to withdraw together with `given`, which may be empty."""
    riders: str = ""
    """A digest of the rotas and closings of accounts that are attached to the text; empty if there are none."""
    unseen: dict[str, str] = msgspec.field(default_factory=dict)
    """Only for pages: sentences on what was left out because the form did not show it, by the keys to send next."""
    riders_to_read: bool = False
    """For a version: whether someone else has attached one of its `riders`, or one confirms waiting entries."""
    key_warnings: list[str] = msgspec.field(default_factory=list)
    """What to tell the member before a yes to new tellers: which computers have not confirmed their keys."""
    implied: bytes | None = None
    """With a yes to the delegates' proposed answer: that answer as an effect in CBOR, which the member supports too."""


class FileAnswer(Answer, frozen=True):
    """An attached file. `GET .../operations/{id}/contents/{index}` returns its bytes."""

    index: int
    """The position of the file among the operation's attachments."""
    size: int
    """The size in bytes."""
    state: Literal["here", "fetching", "erased"]
    """Whether the file is on this node, has yet to arrive, or was erased."""
    name: str | None = None
    """The name that the author gave the file, if known."""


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


class CommentAnswer(Answer, frozen=True):
    """A comment or reply: its author, time, text and nesting level, and whether it was edited or erased.

    on: the id of the operation that it comments on.
    """

    comment: str
    """The comment's id."""
    on: str
    level: int
    """0 for a comment on the proposal or a motion, 1 for a reply to it, and so on."""
    author: PersonAnswer
    """The member who wrote it."""
    time: int
    """The time at which it was written, by its author's clock."""
    text: str | None
    """The comment; null if it was erased or has not arrived on this node yet."""
    erased: bool
    """True if the text was erased."""
    folding: FoldingAnswer | None = None
    """The members' opinions on hiding it; null if no one gave one."""
    edited: int | None = None
    """The time at which its author last edited it; null if `text` is what the comment first said."""
    to_earlier: bool = False
    """True if it replies to what another comment said before that was edited."""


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
