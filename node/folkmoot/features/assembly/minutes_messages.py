"""The parts of an assembly's minutes, as sentences for their reader."""

from typing import Any, NamedTuple

from folkmoot.features.assembly.messages import ResultText
from folkmoot.views.schemas.ballots import PinnedText
from folkmoot_protocol.ids import Membership


class CountedVote(NamedTuple):
    """A counted vote on an agenda item, as the minutes of an assembly list it.

    id, member: the voter's membership, as text and as bytes.
    signer: the member who cast the vote: the voter or their proxy.
    proxy: the signer's name, if that was not the voter.
    choice, words: what was voted for, as stored in the log and as text for the reader.
    shares: those of the voter, if they mattered in this vote.
    """

    id: str
    member: Membership
    signer: Membership
    name: str
    proxy: str
    choice: Any
    words: str
    shares: str


class VoteMinutes(NamedTuple):
    """One vote on an agenda item in the minutes.

    label: what tells it from the item's other votes, such as `Round 2:`. Empty for a single vote.
    explanation: how options were counted, if the result has no figures.
    text: the version that it was about, if any.
    held: who opened it, and when it began and ended.
    votes: who took part. Only their names are known if it `is_secret`.
    is_shown: whether it determines the item's state.
    """

    label: str
    result: ResultText
    explanation: str
    text: PinnedText | None
    held: str
    votes: list[CountedVote]
    is_secret: bool
    is_second_call: bool
    is_shown: bool


class TextMinutes(NamedTuple):
    """A version of a text on the agenda.

    outcome: whether the assembly adopted it. Empty while it is being voted on, and if it had no vote.
    announced: the version in the invitation, if it is another one.
    """

    text: PinnedText
    outcome: str
    announced: PinnedText | None


class ItemMinutes(NamedTuple):
    """The entry for one agenda item in the minutes.

    needs: how the item is decided, in sentences.
    terms: whom an election replaces, or who may not vote.
    rounds: all votes on the item, the oldest first.
    elected: what all rounds of an election have decided.
    winners: the names of those who were elected.
    texts: the versions that were voted on, or else the announced one.
    without: the result without the members who are excluded from this vote, or None.
    people: the id and the name of each member who can be left out: those who answered a question, also for others.
    changes: for each effect that its votes had, the title and then the lines of the rows.
    """

    number: int
    title: str | None
    needs: str
    terms: str
    is_election: bool
    rounds: list[VoteMinutes]
    elected: str
    winners: list[str]
    texts: list[TextMinutes]
    without: str | None
    people: list[tuple[str, str]]
    changes: list[list[str]]


class AssemblyMinutes(NamedTuple):
    """The minutes of an assembly, in sentences. Those that do not apply are empty.

    warning: why the assembly could not decide anything.
    unconfirmed: what people read instead of `warning` if this node may only be behind.
    notice: how early the invitation came.
    chairs: who called and who chaired the assembly.
    span: when voting began and ended.
    seal_note: why there are several `seals`.
    """

    when: str
    where: str | None
    warning: str
    unconfirmed: str
    notice: str
    chairs: str
    attendance: str
    span: str
    items: list[ItemMinutes]
    seals: list[str]
    seal_note: str
