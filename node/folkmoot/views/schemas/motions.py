"""The API's answers about motions, and what a member signs to agree to one."""

from typing import Any, Literal

import msgspec

from folkmoot.views.schemas.base import Answer
from folkmoot.views.schemas.comments import CommentAnswer
from folkmoot.views.schemas.effects import EffectRow
from folkmoot.views.schemas.leads import AnswerStanding
from folkmoot.views.schemas.people import PersonAnswer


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
    comments: list[CommentAnswer] = msgspec.field(default_factory=list)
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
    by_vote: bool = False
    """True for a middle tier's answer that no motion can decide. Sign the votes from `POST .../said/{ballot}/votes`."""
    implied: bytes | None = None
    """With a yes to the delegates' proposed answer: that answer as an effect in CBOR, which the member supports too."""
