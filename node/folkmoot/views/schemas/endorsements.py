"""The API's answers about texts that member councils have to endorse, and subjects on which parent councils decide."""

from typing import Literal

from msgspec import field

from folkmoot.views.schemas.base import Answer
from folkmoot.views.schemas.head_counts import HeadCounts
from folkmoot.views.schemas.reviews import ReviewAnswer


class EndorserAnswer(Answer, frozen=True):
    """A member council's answer to whether it agrees to (endorses) its parent's text.

    It includes the answers of its own member councils, if it passed the question on to them.
    """

    council: str
    """The council's id."""
    name: str
    """The council's name."""
    people: int
    """The number of people that the council claims to have, at least 1. They count with its answer."""
    state: Literal["not asked", "deciding", "yes", "no", "abstain", "silent"]
    """The council's answer. `silent`: no valid answer arrived in time, which counts as no endorsement."""
    why: str | None
    """The council's reason, in its own words; null if it gave none."""
    words: str
    """The answer, or how far the council's decision is, as a text that follows the council's name."""
    here: bool
    """True if this node has the council's log."""
    councils: "list[EndorserAnswer]"
    """The council's own member councils, if it asked them."""
    earlier: Literal["yes", "no", "abstain"] | None = None
    """If the councils are asked again, this one's earlier answer, which does not count; otherwise null."""
    too_few_agreed: bool = False
    """True if the `no` is that of a federation. It says no whenever too few of its councils agree, even by silence."""
    is_federation: bool = False
    """True if the council has shown that it has member councils itself."""
    is_lead: bool = False
    """True if `state` is no decision of the council, but the leading answer of its members (`folkmoot/9`)."""
    too_few_answered: bool = False
    """True if `state` is `silent`, and this node knows that members answered, but too few gave the same answer."""

    @property
    def shown_state(self) -> str:
        """The `state`, or `too few` for a no that may only be silence."""
        return "too few" if self.too_few_agreed else self.state


class EndorsementAnswer(Answer, frozen=True):
    """The progress of an adopted text that needs the approval (endorsement) of member councils to come into force.

    It has each council's answer, the deadline, and how many councils and people have approved and are needed.
    """

    council: str
    """The id of the council that asks its member councils."""
    council_name: str
    """The name of the council that asks its member councils."""
    subject: str
    """What is to come into force: the id of a proposal's version, or the digest of a charter or another effect."""
    proposal: str | None
    """The proposal with this text; null for other decisions, and for a text of a council further up."""
    title: str
    """The name of the text: `version 2 of 'Heat the workshop'`."""
    text: str | None
    """The text itself, if only this endorsement was requested; null in lists, and if it was erased or is not here."""
    matter: str | None
    """The subject that the text is about. It only binds the councils that let this one decide on that subject.

    Null if the text binds all member councils.
    """
    above: str | None
    """The name of the parent council whose question this council passes on; null if the text is its own."""
    state: Literal["waits", "asked", "endorsed", "returned", "in force", "answered", "lapsed"]
    """`waits`: no one has been asked yet. `endorsed`: by enough councils, and in force as soon as nothing delays it.

    `answered`: the council has its answer to a text from above. `lapsed`: the ballot had no result, or the decision
    could not take effect. `returned`: too few councils agreed.
    """
    words: str
    """The status of the endorsement, as a text that follows the title: `waits for endorsement: ...`."""
    epoch: int | None
    """The number of the council's signed state (epoch) in which it adopted the text.

    Null for a text from a parent council.
    """
    since: int | None
    """The time at which the text came into force; null if it has not."""
    before: str | None
    """The version that is in force until the text replaces it, in words; null if there is none."""
    ballot: str | None
    """The ballot in which the councils are asked."""
    deadline: int | None
    """The time at which that ballot ends; null if there is none."""
    notice: int
    """The minimum time that the councils have to answer, in seconds."""
    threshold: str
    """The share that has to agree, both of the councils that are asked and of their people."""
    endorsed: int
    """The number of councils that have endorsed the text so far."""
    needed: int
    """The number of councils that have to endorse the text."""
    people_endorsed: int
    """The number of people in the councils that have endorsed it so far."""
    people_needed: int
    """The number that `people_endorsed` has to reach."""
    people: int
    """The number of people in all councils that are asked."""
    councils: list[EndorserAnswer]
    """All councils that are asked, by name; before the ballot, those that would be asked."""
    review: ReviewAnswer | None
    """The questions and answers of the council that reviews what this one adopts; null if there is none."""
    kind: str = "adopt"
    """The kind of the effect, such as `seat`. Except for `adopt`, `title` and `text` are derived from the effect."""
    concerned: str | None = None
    """The name of the member council whose seat the decision is about. The figures leave it out, and all people."""
    relay_text: str | None = None
    """The text for a ballot that passes this question on, which ends with the signed effect;
    null in lists and for texts.
    """
    closed: bool = False
    """True if it no longer waits, so that the councils cannot be asked again."""
    again: Literal["seats", "tellers", "uncounted", "split"] | None = None
    """Why an earlier ballot had no effect: the member councils changed, the tellers did, or it could not be counted.

    `split`: the question was opened twice, and a council approved in the other ballot.
    """
    origin: str | None = None
    """For a question that is passed on, the name of the council that decided it; otherwise, or if unknown, null."""
    caution: str | None = None
    """A sentence to show if `origin`, `title` and `text` are from a copy that this node cannot check."""
    missing: str | None = None
    """If a question that is passed on lacks its wording, a sentence that says why. Do not offer a yes then."""
    ending: bool = False
    """True if the text came into force and thereby ended what it is about, such as a service."""
    end: int | None = None
    """Until when answers count: `deadline`, or the earlier one of a vote that they lead to.
    Null if they no longer do.
    """
    all_answered: bool = False
    """True if the councils agree, so that it ends ten minutes after the last answer, once the tellers are on."""

    @property
    def asker(self) -> str:
        """The name of the council from which members are told that the question comes."""
        return self.origin or self.council_name

    key_refusal: str | None = None
    """Why no one can say yes on this node: a proposed teller has reported another key. Do not offer a yes then."""
    heads: HeadCounts | None = None
    """The answers that `ballot` counted, and the people behind them; null until it is counted."""
    late_end: int | None = None
    """As in `ResultLine`, for `ballot`."""

    @property
    def choices(self) -> str:
        """The answers that can be given, as a command shows them."""
        return "no | abstain" if self.missing or self.key_refusal else "yes | no | abstain"


class AnswerTime(Answer, frozen=True):
    """Until when a council's members can answer a question from above.
    That can be days before the ballot there ends.
    """

    end: int
    """The deadline of the council's members."""
    all_answered: bool
    """True if all councils have answered, so that it ends ten minutes after the last answer."""


class AskedAnswer(Answer, frozen=True):
    """A parent council's request that a member council agree to (endorse) a text, with the member council's answer."""

    council: str
    """The id of the council that has to answer."""
    council_name: str
    """The name of the council that has to answer."""
    passes: bool
    """True if the council asks its own member councils, and passes on their decision."""
    answer: EndorserAnswer
    """That council's answer so far, as in `endorsement.councils`."""
    endorsement: EndorsementAnswer
    """The text that the parent council asks about, and its status."""
    answer_time: AnswerTime | None = None
    """The deadline of this council's members; null if they cannot answer now."""
    automatic: bool = False
    """True if the council's tellers ask its member councils, so that no delegate has to."""


class PassedAnswer(Answer, frozen=True):
    """A federation's answer to a question from further up, while no outcome is known."""

    agreed: bool
    """True if enough of its member councils agreed."""
    decider: str | None = None
    """The name of the council that has yet to decide; null if this node cannot tell whether it has."""
    end: int | None = None
    """The time at which the ballot of that council ends; null if it has ended, or is unknown."""


class BindingAnswer(Answer, frozen=True):
    """The status of a text that a parent council adopted: whether it is in force, and which councils endorsed it."""

    state: Literal["holds", "replaced", "refused", "soon", "answered", "lapsed"]
    """`holds`: the text is in force. `replaced`: another text has replaced it. `refused`: too few councils endorsed it.

    `soon`: enough councils endorse it, but it waits, and a reviewer can still send it back. `answered`: the parent
    council has its answer for a council further up. `lapsed`: the ballot had no result.
    """
    endorsement: EndorsementAnswer
    """The text and the answers of the councils that were asked, as far as the parent council's log shows them here."""
    taken_back: bool = False
    """True if the text names a matter that this council has since taken back, so that it does not apply here."""
    has_left: bool = False
    """True if this council is no longer part of the one that decided, so that the text does not apply here."""
    sent_back: bool = False
    """True if it `lapsed` because the reviewer demanded a second reading."""
    reviewed: bool = False
    """True if this council reviewed the text, and was not asked to endorse it."""
    passed: PassedAnswer | None = None
    """For the state `answered`, the answer and who decides; otherwise null."""


class EndorsementsAnswer(Answer, frozen=True):
    """The adopted texts that still need the agreement (endorsement) of member councils, as seen from one council.

    waits: the council's own texts, which wait for its member councils.
    asked: the texts of parent councils that the council itself is asked to endorse.
    """

    waits: list[EndorsementAnswer]
    asked: list[AskedAnswer]
    ended: list[EndorsementAnswer] = field(default_factory=list)
    """The latest decisions other than texts that no longer wait, of the council and of its parents."""


class HandedAnswer(Answer, frozen=True):
    """A subject, such as transport, that a council has delegated to a parent council, with the parent's id and name."""

    matter: str
    """The subject."""
    parent: str
    """The parent council's id."""
    parent_name: str
    """The parent council's name."""
    heard: bool | None
    """True if the parent council's log already shows that it may decide on the subject.

    Null if that log is not on this node, or if the council is no member there.
    """


class MatterAnswer(Answer, frozen=True):
    """A subject, such as transport, that member councils have delegated to this council, with their names."""

    matter: str
    """The subject."""
    councils: list[str]
    """The names of the councils that let this one decide on the subject. Texts about it bind only them."""


class MattersAnswer(Answer, frozen=True):
    """The subjects (matters), such as transport, on which decisions are delegated from or to a council.

    handed: the subjects on which the council lets its parent councils decide.
    here: the subjects on which its member councils let it decide.
    """

    handed: list[HandedAnswer]
    here: list[MatterAnswer]
    councils: list[str]
    """The names of all member councils. Texts that are about none of the subjects bind them all."""
