"""The API's answers about decisions, news, and the operations that were signed in a member's name."""

from typing import Any, Literal

import msgspec

from folkmoot.views.schemas.annotations import UndertakingAnswer
from folkmoot.views.schemas.ballots import ResultLine
from folkmoot.views.schemas.base import Answer
from folkmoot.views.schemas.effects import EffectRow
from folkmoot.views.schemas.endorsements import BindingAnswer
from folkmoot.views.schemas.head_counts import HeadLine
from folkmoot.views.schemas.people import PersonAnswer
from folkmoot.views.schemas.tallies import OurShare


class TextOutcome(Answer, frozen=True):
    """What came of a text or another decision about which the member councils were asked, without their answers."""

    state: Literal["holds", "replaced", "refused", "soon", "answered", "lapsed"]
    """As in `BindingAnswer`."""
    since: int | None = None
    """The time at which it came into force; null if it has not."""
    is_text: bool = True
    """False for other decisions, such as giving a council a seat."""
    ending: bool = False
    """As in `EndorsementAnswer`."""
    taken_back: str | None = None
    """The matter that it names, if that was taken back, so that it does not apply here."""
    has_left: bool = False
    """As in `BindingAnswer`."""
    sent_back: bool = False
    """As in `BindingAnswer`."""
    reviewed: bool = False
    """As in `BindingAnswer`."""
    heads: HeadLine | None = None
    """The councils and people behind the outcome, if a teller's report has them; otherwise null."""
    late_end: int | None = None
    """As in `ResultLine`, for the ballot that asked the member councils."""


class DecidedAnswer(Answer, frozen=True):
    """A council's decision, or a ballot that ended without one: its title, outcome, time, and if it still holds."""

    sort: Literal["ballot", "proposal", "motion"]
    """Whether `id` is that of a ballot, of a proposal that members agreed to, or of another motion."""
    id: str
    """The id of the ballot, proposal or motion."""
    title: str | None
    """The title of a ballot or a proposal."""
    kind: str | None
    """The kind of change that the decision makes, as in `EffectAnswer`; null for a ballot without one."""
    words: str
    """The decision, as a sentence without its full stop."""
    time: int
    """The time of the decision, by the teller's clock."""
    epoch: int | None
    """The number of the council's signed state (epoch) that contains the decision or result; null if none does yet."""
    agreed: int | None
    """The number of members who agreed; null for a ballot."""
    brief: ResultLine | None
    """The result of a ballot."""
    ended: str | None = None
    """Why the decision is no longer valid, in words; null while it is."""
    deed: UndertakingAnswer | None = None
    """The members who carry out the decision, and their progress; null if no one has said anything about it."""
    on: str | None = None
    """The version or ballot to which members refer when they report on the work, in `talk.deed`.

    Null if there is nothing left to do after the decision.
    """
    above: BindingAnswer | None = None
    """For a text of a parent council, whether it is in force here; otherwise null.

    `id` is then the ballot in which the parent council asked this one.
    """
    by: str | None = None
    """The name of the parent council, for a vote there in which this council took part; otherwise null.

    `id` is then the ballot of the parent council.
    """
    rule: bool | None = None
    """True if the decision is a rule, false if it is something to do; null if no one said which."""
    committee: str | None = None
    """The committee that decided; null if the whole council did."""
    assessment: str | None = None
    """The grades as a sentence, if the ballot assessed a service; otherwise null."""
    council: str | None = None
    """The id of the council above that decided, which can be further up than a parent; null for this council's own.

    `id` then belongs to a council above.
    """
    council_name: str | None = None
    """The name of that council."""
    reported_by: str | None = None
    """The computer that reported `brief` or `outcome`, unchecked; null if it is from logs on this node."""
    outcome: TextOutcome | None = None
    """For a text of a council whose log is not here, what came of it. `above` only has what the logs here show."""
    federation: str | None = None
    """The name of the council, if it is a federation whose delegates decided. A council above is in `council_name`."""

    @property
    def is_from_above(self) -> bool:
        """Whether a council above decided this."""
        return self.council is not None or self.above is not None or self.by is not None

    @property
    def page(self) -> str:
        """The path of its page, relative to the council's address.
        For a text, it shows the version that was decided.
        """
        if self.is_from_above:
            return f"question/{self.id}"
        if self.sort == "proposal":
            return f"p/{self.id}" if self.on is None else f"p/{self.id}?text={self.on}"
        return f"{'b' if self.sort == 'ballot' else 'm'}/{self.id}"

    waits: bool = False
    """True if a motion decided it, and it is not in force until the member councils endorse it."""
    effect_title: str | None = None
    """The title of the change for people, such as `Let Ana join`; null without one. Its words may change."""
    effect_rows: list[EffectRow] = msgspec.field(default_factory=list)
    """What the change replaces, and with what. A decided change is compared with the state of its own time."""
    has_trace: bool = False
    """True if a council above decided this, and a trace of it has been delivered to this council."""
    our_share: OurShare | None = None
    """For a vote above, how this council shared its vote among its members' answers; null if it did not."""
    was_advice: bool = False
    """True for a vote above among options, if rules before `folkmoot/10` made the members' answers only advice."""


class NewsAnswer(Answer, frozen=True):
    """A piece of news since a member last opened the pages, such as a decision, replies to them, or new members."""

    kind: Literal[
        "decided",
        "answered",
        "joined",
        "left",
        "gone",
        "folded",
        "unopened",
        "minutes",
        "mentioned",
        "commented",
        "talk",
        "taken",
        "erased",
    ]
    """`left`: a member council. `gone`: a member, perhaps with parting words.

    `unopened`: a vote that the reader asked for, and the tellers declined. `folded`: someone wants to hide a comment
    of the reader. `minutes`: a meeting is over. `mentioned`: a text names the reader after an `@`. `commented`: there
    are comments or suggestions where the reader wrote. `talk`: someone began a talk. `taken`: a suggestion of the
    reader is now in the text. `erased`: one was deleted together with the text that it would change. A discussion has
    one item, about the most important of these and `answered`.
    """
    time: int
    """For `minutes`, the time at which the meeting began."""
    people: list[PersonAnswer]
    """The people who wrote, the latest first, who joined or left, or who want to hide the reader's comment."""
    decided: DecidedAnswer | None = None
    on: str | None = None
    """The subject of the discussion, such as a proposal. For `folded`, the comment; for `minutes`, the meeting."""
    title: str | None = None
    """The title of the proposal, ballot, motion or meeting in `on`; for `left`, the name of a federation above."""
    text: str | None = None
    """The latest comment; for `folded`, the reason; for `gone`, the parting words; for `minutes`, the place."""
    rules: list[str] = msgspec.field(default_factory=list)
    """The rules by which an `unopened` vote was declined, as in `BallotTeller`."""
    latest: str | None = None
    """The latest comment, suggestion or talk that this news of a discussion is about; for `taken`, the version.

    For `erased`, the operation that deleted the text.
    """
    elsewhere: int = 0
    """The number of other discussions with news from the same member, which have no items of their own."""


class DeedAnswer(Answer, frozen=True):
    """An operation that a member's device signed, such as a vote: its id, kind, time, subject and description."""

    operation: str
    kind: str
    time: int
    about: str | None
    """The proposal or ballot that the operation is about; null if there is none."""
    title: str | None
    """The title of that proposal or ballot."""
    choice: Any
    """The choice of a vote, as in the operation; null if it is hidden, and for other operations."""
    words: str
    """A description of the operation, as a sentence without its full stop."""


class DeviceAnswer(Answer, frozen=True):
    """A member's current or former phone or computer: its key, when it could sign, and the latest things it signed."""

    device: str
    since: int
    until: int | None
    """The time at which the device was revoked, or at which the membership ended; null while it can sign."""
    signed: int
    """The number of operations that the device has signed."""
    deeds: list[DeedAnswer]
    """The latest operations that the device has signed, newest first."""
    kinds: list[str] | None = None
    """For a program's key, the kinds of operations that it may sign; null for a phone or a computer."""


class OwnNodeAnswer(Answer, frozen=True):
    """A node that receives the council's log because a member lists it."""

    peer: str
    device: str
    """The device that listed the node, or was added together with it."""
    since: int
    """The time at which the node was last listed."""
    orphaned: int | None
    """The time at which a device that listed it or belongs to it was removed; null if none was, or for this node."""
    counts: bool
    """Whether it also receives the log as a teller."""
    shared: bool
    """Whether another member lists it too."""
    personal: bool
    """Whether it is removed together with its device: it is not this node, not shared, and never was a teller."""
    removed_by: str | None = None
    """After the member got new keys: the new device, if it has yet to remove this older, personal node."""


class OwnAnswer(Answer, frozen=True):
    """A member's current and former devices, each with the latest operations that it signed in the member's name."""

    membership: str
    devices: list[DeviceAnswer]
    """The member's devices with their operations: active devices first, then the newest first."""
    nodes: tuple[OwnNodeAnswer, ...] = ()
    """The member's current nodes."""
    node_removals: dict[str, str] = msgspec.field(default_factory=dict)
    """For each node that the member has ever removed, the id of the last operation that did so."""


class EffectAsked(Answer, frozen=True):
    """A request to describe a change that no one has proposed yet."""

    effect: bytes
    """The change as a motion or ballot would contain it: canonical CBOR, in base64."""


class EffectWords(Answer, frozen=True):
    """The description of a change."""

    words: str
    """What it would do, such as `let Ana in`."""
    effect_title: str = ""
    """The title of the change for people, such as `Let Ana join`. Its words may change."""
    effect_rows: list[EffectRow] = msgspec.field(default_factory=list)
    """What the change replaces, and with what. A decided change is compared with the state of its own time."""
    effect_notes: list[str] = msgspec.field(default_factory=list)
    """Warnings and consequences for those who are about to agree. Empty once the change is decided."""
