"""The API's requests and answers about ballots. `moot --json` prints the same types."""

from typing import Any, Literal

import msgspec

from folkmoot.engine.councils.count_wait import WaitReason
from folkmoot.views.schemas import Answer, PersonAnswer
from folkmoot.views.schemas.annotations import TouchAnswer, UndertakingAnswer
from folkmoot.views.schemas.attachments import FileAnswer
from folkmoot.views.schemas.effects import EffectRow
from folkmoot.views.schemas.endorsements import EndorsementAnswer
from folkmoot.views.schemas.fates import LastAnswer
from folkmoot.views.schemas.head_counts import HeadCounts, HeadLine
from folkmoot.views.schemas.leads import AnswerStanding
from folkmoot.views.schemas.posts import PostResult
from folkmoot.views.schemas.tallies import SharedVote
from folkmoot.views.schemas.votes import CastAnswer, EquivocationAnswer

Phase = Literal["waiting", "open", "counting", "decided", "failed"]
State = Literal["waiting", "open", "closed", "certified", "declined"]
TextRole = Literal["adopts", "endorses", "named", "current"]


class QuestionAnswer(Answer, frozen=True):
    """The options or fixed answers that voters choose from in a ballot, with the counting rule and its settings."""

    rule: str
    """The counting rule's name with its version, such as `approval/1`."""
    title: str
    """A short description of the rule."""
    options: list[str]
    """The options that voters choose from; empty if the rule has fixed answers."""
    answers: list[str]
    """The rule's fixed answers, such as `yes` and `no`; empty if there are options."""
    seats: int
    """The number of options that can win."""
    settings: dict[str, Any]
    """The rule's settings, as in the operation that opened the ballot.

    Thresholds are `[sort, a, b]`, such as `["at_least", 2, 3]`, and options are numbers from 0.
    """
    terms: list[str]
    """Sentences that describe how the votes are counted."""
    how: str
    """The format in which a voter types an answer."""
    round: bool = False
    """True if the ballot asks members what they can give, as three amounts: an easy one, a higher one, and the most.

    The first of the three counts with which all members together give enough.
    """
    election: bool = False
    """True if voters tick candidates for an office, each of whom needs more yes than no.

    The last option stands for no one. A vote ranks the ticked candidates above it, and all others below it.
    """


class BallotTeller(Answer, frozen=True):
    """A ballot's teller (a node that counts votes): who runs it, whether it agreed to count, and what it signed."""

    key: str
    """The teller's public key."""
    peer: str | None
    """The node that the teller runs on; null if that is not known here."""
    name: str | None
    """The name of the member who runs the teller's node; null if no member does."""
    here: bool
    """True if the teller runs on this node."""
    answer: Literal["accepted", "declined", "silent"]
    """Whether the teller agreed to count the ballot; `silent` if no answer has arrived."""
    why: str | None
    """Why the teller declined the ballot, in words."""
    closed: bool
    """True if the teller has said which votes it received on time."""
    signed: bool
    """True if the teller signed the result."""
    two_faced: bool
    """True if the teller signed two contradictory things. `EquivocationAnswer` has the proof."""
    rule: str | None = None
    """The rule by which the teller declined the ballot, such as `epoch`, `notice`, `text`, `discussion` or `key`."""


class ClassAnswer(Answer, frozen=True):
    """A class of voters, such as workers, whose votes in a ballot are weighted or counted separately."""

    name: str
    """The name of the class."""
    people: int
    """The number of voters in the class."""
    share: str | None
    """The class's share of all votes together, such as `1/3`; null if each class has to agree."""
    weight: str
    """The weight of the vote of each member of the class."""


class ClassResult(Answer, frozen=True):
    """The result within one class of voters, such as workers, for ballots that need a majority in every class."""

    name: str
    """The name of the class."""
    people: int
    """The number of voters in the class."""
    voted: int
    """The number of voters who voted."""
    adopted: bool
    """True if the class adopted the question."""
    words: str
    """The result in words, such as `workers: 4-1 of 7, adopted`."""
    result: dict[str, Any]
    """The count within the class, in the format of `ResultAnswer.result`."""


class SeatWish(Answer, frozen=True):
    """A choice that members want their council to vote for in its parent council, with its support so far.

    It becomes the council's vote once `needed` members support it.
    """

    words: str
    """The choice in words."""
    yes: int
    """The number of members who support this vote. Once there are `needed`, it is the council's vote."""
    needed: int
    """The number of members who have to support it."""


class FormerSeatVote(Answer, frozen=True):
    """The last vote of a delegate who was recalled or replaced during a ballot. It has no effect."""

    delegate: str
    """Their name, as in `SeatVote`."""
    person: str | None
    """Their key, which is the same on every node; null if it is unknown."""
    said: str
    """Their vote, in words."""


class SeatVote(Answer, frozen=True):
    """The vote of a member council in its parent: how it decided to vote, how its delegate voted, and what counts.

    The delegate votes for the council, but a vote that contradicts the council's own decision has no effect.
    """

    told: str | None
    """The council's decision on how to vote, in words; null if the ballot has not received any."""
    discretion: bool
    """True if `told` lists the choices that its delegate has, instead of being the vote itself."""
    later: str | None
    """A later decision of the council on how to vote, in words, if the ballot has not received it; otherwise null."""
    late: bool
    """True if `later` does not count, because it came after the end of voting, or the tellers left it out."""
    delegate: str | None
    """The name of the delegate who votes for the council in this ballot; null if no one can.

    A node without that council's log may only have a description, such as `Barn's delegate`. So use `person` to tell
    delegates apart.
    """
    said: str | None
    """The delegate's vote, in words."""
    verdict: Literal["as told", "differs", "free", "silent"]
    """Whether the delegate voted as the council decided.

    `as told`: yes. `differs`: no, so the delegate's vote has no effect. `free`: the council did not decide how to vote.
    `silent`: the delegate did not vote. This is about the present delegate: see `former` for the others. `differs` need
    not be disobedience: see `voted_first`. Delegates have no vote in an endorsement, so there it is `as told` once the
    council's answer has arrived, and `silent` without one.
    """
    lapsed: list[str]
    """Votes by former delegates, in words. They have no effect."""
    vote: str | None
    """The vote that counts for the council at present, in words.

    Null if the council abstains, or while votes are hidden.
    """
    words: list[str]
    """A description of the council's vote in sentences without full stops. The first says what the vote is."""
    says: str | None = None
    """The vote that the council decided on, even if the ballot has not received it yet.

    Its delegate then has nothing to do, unless it is only a leading answer.
    """
    may: str | None = None
    """The choices that the council's decision leaves to the delegate, if there are several; otherwise null."""
    asked: bool = False
    """True if the delegate can still decide the vote, and has not."""
    before: list[str] = msgspec.field(default_factory=list)
    """The names of former delegates who voted for the council in this ballot."""
    people: int | None = None
    """The number of the council's members, at the end of voting if that is over; null if its log is not here."""
    wishes: list[SeatWish] = msgspec.field(default_factory=list)
    """Votes that members of the council propose while they discuss it, those with the most support first.

    Empty if the council's log is not on this node.
    """
    person: str | None = None
    """The key of the person who is that delegate; null if there is none, or it is unknown."""
    voted_first: bool | None = None
    """Whether the delegate's vote was signed before `told` reached this ballot, by the signers' clocks.

    Null unless there are both.
    """
    decided_later: bool = False
    """True if `voted_first` is, and the member council's own log is here and dates its decision after that vote."""
    former: list[FormerSeatVote] = msgspec.field(default_factory=list)
    """The votes in `lapsed`, as data."""
    is_lead: bool = False
    """True if `told` is no decision, but the answer that leads among the council's members (`folkmoot/9`).

    The delegate should still vote, because that vote counts if no answer leads at the end. `differs` is no
    disobedience then.
    """
    is_later_lead: bool = False
    """The same as `is_lead`, for `later`."""
    standing: AnswerStanding | None = None
    """How the members' answers stand, if a lead counts here and the council's log is on this node; otherwise null."""
    shared: SharedVote | None = None
    """How its vote is shared among its members' answers, if the ballot has received that (`folkmoot/10`).

    That is no decision, so `told` is null. The delegate's vote has no effect, and breaks no instruction.
    """
    later_shared: SharedVote | None = None
    """The same, if the ballot has not received it. `late` is about this too."""

    @property
    def standing_share(self) -> SharedVote | None:
        """The shared vote that counts, or will once it arrives."""
        if self.late or (self.later is None and self.later_shared is None):
            return self.shared
        return self.later_shared

    @property
    def says_lead(self) -> bool:
        """Whether `says` is only a leading answer."""
        is_later = self.later is not None and not self.late
        return self.says is not None and (self.is_later_lead if is_later else self.is_lead)


class VoterAnswer(Answer, frozen=True):
    """A member or a member council that may vote in a ballot, with their latest vote."""

    voter: PersonAnswer
    """The member or the member council."""
    in_class: str | None
    """The name of the voter's class; null if the council does not divide its members into classes."""
    weight: str
    """The weight of the vote: `1`, or a fraction such as `2/3`."""
    cast: CastAnswer | None
    """The voter's vote; null if there is none."""
    earlier: int
    """The number of the voter's earlier votes that `cast` replaces."""
    seat: SeatVote | None = None
    """For a member council: how it decided to vote, and whether its delegate does so. `cast` is the delegate's vote."""
    unheard: list[PersonAnswer] = msgspec.field(default_factory=list)
    """While the ballot is open: strongly affected members whose statements this voter did not have when voting."""
    last: LastAnswer | None = None
    """What has become of the voter's last answer, or of their proxy's; null if there is none."""
    can_vote: bool = False
    """True if the voter, or its delegate, is offered a vote now. Only the route for one ballot says so."""


class InstanceAnswer(Answer, frozen=True):
    """One attempt of the tellers to close a ballot, by agreeing on which votes arrived on time.

    It has the deadline, how many tellers took part, and whether the ballot was then counted, extended, or lapsed.
    """

    number: int
    """The number of the attempt, which rises with each extension."""
    deadline: int
    """The time at which voting ends in this attempt."""
    closes: int
    """The number of tellers that have said which votes they received on time."""
    attended: int
    """The number of tellers that have said which votes they received and that were online at the deadline, in contact
    with the others.
    """
    round: int | None
    """The round of the tellers' agreement in which the outcome was decided; null until it is."""
    outcome: Literal["counted", "extended", "lapsed"] | None
    """What the tellers agreed to do with the ballot; null until they have."""


class ResultAnswer(Answer, frozen=True):
    """A ballot's result as the tellers signed it: outcome, winners, turnout, details of the count, and signatures."""

    outcome: Literal["decided", "no quorum", "lapsed"]
    """`decided`: there is a result, yes or no. `no quorum`: too few voted. `lapsed`: it ended without a count."""
    words: str
    """The outcome, such as `Adopted.`; if the result has no effect now, the reason, and what the result was."""
    figures: str
    """The result in short: `412-97`, or who was elected."""
    certified: str
    """The result and its signatures in words, such as `certified 412-97, round 0, 4 of 4 tellers`."""
    adopted: bool
    """True if the question was adopted. For a choice between options, see `elected`."""
    elected: list[str]
    """The winning options, in order, without those in `dropped`; empty if the question had fixed answers."""
    voted: int
    """The number of voters who voted."""
    people: int
    """The number of voters who could vote."""
    quorum: str
    """The quorum in words: the charter's, or the ballot's own if that is higher."""
    explanation: list[str]
    """All rounds of the count, in sentences."""
    ties: list[str]
    """All lots that were drawn, in sentences; empty if votes alone decided."""
    result: dict[str, Any] | None
    """The result as the tellers signed it; null where nothing was counted.

    Under `folkmoot/10`, a federation signs the figures of `stv-scottish/1` times 1,000. Here they are divided again.
    """
    equal: dict[str, Any] | None
    """The result as it would be with one vote for each person, if votes have different weights; otherwise null."""
    equal_words: str | None
    """`equal` as a sentence, or null."""
    classes: list[ClassResult]
    """The result in each class, if every class has to adopt the question; otherwise empty."""
    instance: int
    """The `number` of the attempt to close the ballot that led to this result."""
    round: int
    """The round of the tellers' agreement in which they decided."""
    record: str
    """The digest of the signed result."""
    signatures: list[str]
    """The keys of the tellers that signed the result."""
    certificate: str
    """The id of the operation that contains the result with the tellers' signatures."""
    beyond_recall: bool
    """True if the council's next signed state includes the result, so that the result is final."""
    epoch: int | None
    """The number of the epoch (the council's signed state) that contains the result; null if none does yet."""
    effect: str | None
    """The changes to the council that the result made, in words."""
    lapsed: str | None
    """Why the result had no effect, or that the council has set it aside; otherwise null."""
    vain: str | None = None
    """Why the adopted result has no effect, although it should have one."""
    endorses: str | None = None
    """The id of the adopted text, or the digest of another decision, while member councils have to endorse it."""
    left: int = 0
    """The number of people who were asked, but had left the council by the end of the ballot. They are not included in
    `people`.
    """
    votes: list[Any] | None = None
    """The opened votes of a secret ballot, in an order that does not reveal who chose what."""
    dropped: list[str] | msgspec.UnsetType = msgspec.UNSET
    """The winners of the count who do not take office, because too few votes were for them. Otherwise left out."""
    heads: HeadCounts | msgspec.UnsetType = msgspec.UNSET
    """Each member council's answer, and the people behind it. Left out unless only member councils were asked."""


class GivenLine(Answer, frozen=True):
    """The totals that members pledged towards one need, such as money or hours, and whether they are enough.

    Each member pledges three amounts (easy, higher, highest), so there are three totals.

    need: the required amount.
    """

    name: str
    """The name of the thing that is needed; empty if there is only one."""
    need: int
    sums: list[int]
    """The totals of the three amounts that each member pledged: the easy ones, the higher ones, and the highest."""
    enough: int | None
    """The index of the first total that is enough, from 0; null if none is."""
    short: int
    """The amount that is missing even if all give the most that they can."""
    leans: int = 0
    """The amount that would be missing without the largest pledge, if much depends on it; otherwise 0."""


class HereLine(Answer, frozen=True):
    """The money, hours or the like that current members pledged in a ballot, and who pledged but has left since."""

    gone: list[PersonAnswer]
    """The people who pledged something and have left the council since."""
    given: list[GivenLine]
    """What the other members pledged; empty if no one knows who gave how much."""


class CandidateLine(Answer, frozen=True):
    """The votes for and against one candidate in an election."""

    name: str
    """The candidate's name."""
    yes: str
    """The number of people who ticked the candidate, or their weight."""
    no: str
    """The number of people who voted against the candidate, or their weight."""


class ShareTurnout(Answer, frozen=True):
    """The turnout of a vote at an assembly, in shares."""

    voted: int
    """The shares of the members who voted or abstained."""
    all: int
    """The shares of all members who could vote."""
    needed: int
    """The shares that have to take part."""


class UnwantedLine(Answer, frozen=True):
    """What the winners of a vote among options do not show. It counts voters, whatever their weights."""

    voters: int
    """The number of voters who ticked nothing, ranked nothing, or rated nothing above 0."""
    outnumber: bool
    """True if they are more than those who chose any one winner."""
    winners: list[str]
    """The winning options that no one chose."""

    @property
    def is_prominent(self) -> bool:
        """Whether naming the winners alone would misrepresent the voters."""
        return self.outnumber or bool(self.winners)


class ResultLine(Answer, frozen=True):
    """A ballot's result in short: the votes for each answer, the winners, the turnout, and whether it is in force."""

    outcome: Literal["decided", "no quorum", "lapsed"]
    """`decided`: there is a result, yes or no. `no quorum`: too few voted. `lapsed`: it ended without a count."""
    adopted: bool
    """True if the question was adopted. For a choice between options, see `elected`."""
    answers: dict[str, str]
    """Each answer to a question -> the number of people who gave it, or their weight. Empty if there are options.

    If too few people voted in the open, it has the answers that they gave.
    """
    elected: list[str]
    """The winning options, in order, without those in `dropped`."""
    persons: bool
    """True if the winning options are people."""
    tied: list[str]
    """The options between which a lot decided who won, if one was needed."""
    against: list[str]
    """The classes of voters without a majority for the proposal, if every class has to have one."""
    voted: int
    """The number of voters who voted."""
    people: int
    """The number of voters who could vote."""
    needed: int
    """The number of votes that were needed, also because the vote was secret or at an assembly."""
    final: bool
    """True if the council's next signed state includes the result, so that the result is final."""
    lapsed: str | None
    """Why the decision has no effect; null if it has one."""
    idle: bool
    """True if the proposal was adopted, but by too few of all members for what it would change."""
    drawn: bool
    """True if lots were drawn instead of a vote."""
    waits: bool
    """True if the decision only comes into force once the member councils endorse it."""
    returned: bool = False
    """True if the member councils were asked, and too few endorsed it."""
    ended: str | None = None
    """Why the decision no longer holds, in words; null while it does."""
    withdrawn: Literal["opener", "council"] | None = None
    """Who withdrew the ballot; null if no one did.

    `opener`: the member who opened it, before anyone else had voted. `council`: most of those who were asked.
    """
    left: int = 0
    """The number of people who were asked, but had left the council by the end of the ballot. They are not included in
    `people`.
    """
    given: list[GivenLine] = msgspec.field(default_factory=list)
    """The pledges, if members were asked what they can give."""
    separate_ties: list[list[str]] | msgspec.UnsetType = msgspec.UNSET
    """The options of each tie, if `tied` has those of several. Otherwise left out."""
    marks: dict[str, str] | msgspec.UnsetType = msgspec.UNSET
    """The median grade of each option, if the ballot only asked for grades. Otherwise left out."""
    here: HereLine | msgspec.UnsetType = msgspec.UNSET
    """The pledges without those of people who have left the council since. Left out if no one who pledged something has
    left.
    """
    candidates: list[CandidateLine] | msgspec.UnsetType = msgspec.UNSET
    """Each candidate's votes, the winners first, if voters ticked candidates. Otherwise left out."""
    lacks_shares: bool = False
    """True if the change needs more than half of the shares, and those in favour do not hold them."""
    departed: list[str] | msgspec.UnsetType = msgspec.UNSET
    """Those in `elected` who did not get the office because they had left the council. Otherwise left out."""
    shares: ShareTurnout | msgspec.UnsetType = msgspec.UNSET
    """The turnout in shares, if the vote needed a number of them. Otherwise left out."""
    lacks_heads: bool = False
    """True if the question needed a majority of both shares and members, and only had that of the shares."""
    only_by_weights: bool = False
    """True if the opener chose weights, and the result does not count because it differs with one vote each."""
    dropped: list[str] | msgspec.UnsetType = msgspec.UNSET
    """The winners of the count who do not take office, because too few votes were for them. Otherwise left out."""
    unwanted: UnwantedLine | msgspec.UnsetType = msgspec.UNSET
    """Left out unless a voter chose none of the options, or an option won that no one chose."""
    split_approval: bool = False
    """True if it is an endorsement that lapsed because a needed approval is in another ballot on the same question."""
    repeat: Literal["cut off", "voters missing"] | msgspec.UnsetType = msgspec.UNSET
    """Why the only teller let an assembly's vote lapse, so that the chair has to repeat it. Otherwise left out.

    `cut off`: votes may not have reached it. `voters missing`: it would undo the votes of an earlier lapsed vote.
    """
    heads: HeadLine | msgspec.UnsetType = msgspec.UNSET
    """The member councils and the people behind the result. Left out unless only member councils were asked."""
    by_weight: bool = False
    """True if member councils voted with weights, so that `answers` and `candidates` are no numbers of votes."""
    late_end: int | None = None
    """Until when voting may have stayed open, if the only teller closed it over two seconds late; otherwise null.

    It is the time of the close, or the end of the overtime that the charter allows if that is earlier.
    """
    lacks_councils: bool | msgspec.UnsetType = msgspec.UNSET
    """True if member councils were asked, and too few votes were counted. Otherwise left out.

    Members of a council without a counted vote may still have answered.
    """

    @property
    def is_void(self) -> bool:
        """Whether the ballot has no result, or one without effect. A no is a result, and so is electing no one."""
        has_no_effect = self.lapsed or self.only_by_weights or (self.idle and not self.candidates)
        return self.outcome != "decided" or bool(self.withdrawn or has_no_effect)

    @property
    def is_decision(self) -> bool:
        """Whether the ballot approved or chose something, and an epoch has confirmed this."""
        return (
            self.final
            and (self.adopted or bool(self.elected))
            and not (self.withdrawn or self.lapsed or self.idle or self.only_by_weights)
        )


class VoteAbove(Answer, frozen=True):
    """A vote of a parent council, which a middle tier answers by holding one ballot on each answer."""

    ballot: str
    """The id of that vote."""
    title: str
    """Its title, or a phrase such as `A vote in Region` if that cannot be read here."""
    answer: str | None
    """The answer that the middle tier's ballot offers, in words; null if that cannot be read here."""
    label: str
    """What a yes in the middle tier's ballot supports, such as `The answer “No” to “A ferry?”`."""


class BallotHead(Answer, frozen=True):
    """A ballot's title, deadline, state and turnout: the fields that `BallotLine` and `BallotAnswer` have in common."""

    ballot: str
    """The ballot's id."""
    title: str | None
    """The ballot's title; null if it was erased or has not arrived on this node yet."""
    opener: PersonAnswer
    """The member who opened the ballot. Without a `membership`, a counting computer opened it."""
    time: int
    """The time at which the ballot was opened, by the opener's clock."""
    deadline: int
    """The time at which voting ends, after extensions."""
    drawn: bool
    """True if no one votes, and lots are drawn at the close."""
    hidden: bool
    """True if votes are hidden until the close. The tellers see them."""
    state: State
    """The state of the ballot.

    `waiting`: the tellers have not accepted it yet. `open`: members can vote. `closed`: voting has ended. `certified`:
    the tellers have signed the result. `declined`: the tellers did not accept it.
    """
    committee: str | None
    """The committee that decides instead of the council, and whose members are asked; null if the council decides."""
    void: str | None
    """Why the ballot can have no effect, such as that its committee no longer exists; null if it can."""
    people: int
    """The number of people who may vote."""
    voted: int
    """The number of voters who have voted so far."""
    words: str
    """The ballot's status, in a few words."""
    phase: Phase
    """`state`, `void` and `brief` in one word.

    An answer counts while it is `open`. `counting` takes no answers.
    `failed` means that there is no result, and will be
    none: the ballot was declined, is void, was withdrawn, or lapsed without a count.
    """
    brief: ResultLine | None = None
    """The result in short; null until the tellers have signed it."""
    withdrawn: str | None = None
    """A text that says that the ballot was withdrawn, or who wants to withdraw it; null if no one does."""
    counting: int = 1
    """The number of tellers that count the votes."""
    secret: bool = False
    """True if the log never shows who voted how. A quorum of the tellers could find out.

    This differs from `hidden`, where votes become visible at the close.
    """
    missed: int | None = None
    """The previous deadline; null if the ballot was not extended."""
    cut_off: bool = False
    """Whether the only teller was on at that deadline, but was too busy, or could not be reached.

    False if it closed the ballot over a minute late, since the log then does not show whether it was on.
    """
    split_approval: bool = False
    """True if it is an endorsement that was extended because a needed approval was in a duplicate of this ballot."""
    voters_missing: bool = False
    """True if it repeats an assembly's lapsed vote, and was extended because people who voted then are missing."""
    federation: str | None = None
    """The name of the council, if it is a federation whose delegates vote in the ballot; otherwise null."""

    @property
    def is_final(self) -> bool:
        """Whether an epoch has applied the ballot's result, or let it lapse."""
        return self.brief is not None and self.brief.final

    adopted_since: Literal["same", "other"] | None = None
    """Whether a text of its proposal was adopted since the ballot opened, by the ballot or in another way.

    `same`: the adopted text has the ballot's wording. `other`: it has another one. Null if none was adopted.
    """
    awaited_openers: list[str] = msgspec.field(default_factory=list)
    """Who runs the tellers that a closed secret ballot waits for, because another teller has lost its key.

    A name is empty if no member lists that node.
    """
    delayed: bool = False
    """Whether it takes no more votes, and the result is waiting for tellers."""
    limit: int | None = None
    """For an endorsement, its earlier end if it is settled, or that of a vote that its answers lead to; else null."""
    all_answered: bool = False
    """True if everyone has answered, so that it ends ten minutes after the last answer, once the tellers are on."""
    part_of: VoteAbove | None = None
    """The vote above, if this ballot only offers one answer to it; otherwise null."""

    @property
    def question_id(self) -> str:
        """The id of the vote that members are asked about."""
        return self.part_of.ballot if self.part_of else self.ballot

    @property
    def question_title(self) -> str | None:
        """The title of the vote that members are asked about."""
        return self.part_of.title if self.part_of else self.title

    may_continue: bool = False
    """True if it takes no answers now, but the tellers may still extend it."""
    called_off: bool = False
    """True if it takes no answers because a majority has asked to withdraw it, and the tellers have yet to act."""
    stuck: bool = False
    """Whether its result is a day overdue, and one of its tellers was replaced. It can still get a result."""
    latest_end: int | None = None
    """When answers stop counting even if the only teller has not closed the ballot, unless it is then extended.

    Null unless it is open and can go into overtime.
    """
    overtime: bool = False
    """True if it is still open five seconds after its deadline. An answer counts if it arrives before the count."""
    waits_for: WaitReason | None = None
    """What the only teller waits for in overtime. Only its own node knows this. Other nodes say null.

    `gate`: the phones' gate. `connection`: anyone outside its local network. `successors`: the tellers that have
    replaced it. `listening`: it can be reached again, and takes answers for a few more minutes.
    """
    awaits_gate: bool = False
    """True if `waits_for` is `gate`."""
    waits_until: int | None = None
    """Until when at the latest it waits for that, unless a connection breaks again. Null if `waits_for` is."""

    @property
    def takes_votes(self) -> bool:
        """Whether it is open, or may still be accepted by its tellers."""
        return self.phase in ("waiting", "open")

    @property
    def is_due(self) -> bool:
        """Whether its result is due: it is closed, or in overtime."""
        return self.state == "closed" or self.overtime

    @property
    def is_undecided(self) -> bool:
        """Whether it has no result, and can still get one."""
        return self.phase in ("waiting", "open", "counting")

    @property
    def end(self) -> int:
        """The deadline for answers. Sentences use this, and not `deadline`."""
        return self.limit or self.deadline

    @property
    def last_moment(self) -> int:
        """Until when an answer is worth sending, including any overtime."""
        return self.latest_end or self.end


class BallotLine(BallotHead, frozen=True, kw_only=True):
    """A ballot as lists show it: its title, deadline, state, turnout and counting rule, without the single votes."""

    rule: str
    """The counting rule's name with its version, such as `approval/1`."""


class PinnedText(Answer, frozen=True):
    """The full text that a ballot decides on.

    It is included because voters from member councils may have no other access to this council's log.
    """

    version: str
    """The id of the version."""
    title: str
    """The title of the version."""
    text: str | None
    """The text; null if it was erased or has not arrived on this node yet."""
    proposal: str
    """The id of the proposal to which the version belongs."""
    author: PersonAnswer
    """The author of this version, who need not be the proposer."""
    time: int
    """When this version was written, by its author's clock."""
    erased: bool
    """True if the text was erased."""
    files: list[FileAnswer]
    """The files that are attached to the version."""
    role: TextRole
    """`adopts`: the ballot adopts it if it passes. `endorses`: member councils are asked to endorse it.

    `named`: the ballot only pins it. `current`: the ballot names no version, and this is its proposal's text now.
    """

    @property
    def page(self) -> str:
        """The path of this version's page, relative to the council's address."""
        return f"p/{self.proposal}?text={self.version}"


class BallotAnswer(BallotHead, frozen=True, kw_only=True):
    """A ballot with its terms, its votes and its result."""

    council: str
    """The council's id."""
    text: str | None
    """The ballot's description, or null. The texts that it decides on are in `texts`."""
    question: QuestionAnswer
    """What voters choose from, and how their votes are counted."""
    epoch: int
    """The number of the epoch (signed state of the council) whose members, charter and tellers apply to the ballot."""
    opening_deadline: int
    """The deadline with which the ballot was opened, before any extension."""
    remit: str | None
    """The decisions that the committee may take, in words; null if the ballot is not by a committee."""
    quorum: str
    """The required turnout, in words: `at least 1/2`."""
    quorum_needed: int
    """The number of voters who have to vote."""
    profile: str
    """The number of tellers and the faults that they tolerate, such as `1`, `3-absence`, `3-liar` or `4`."""
    needed: int
    """The number of tellers that have to agree on the result."""
    liars: int
    """The number of tellers that can be dishonest without doing harm."""
    tellers: list[BallotTeller]
    """The tellers that were asked to count this ballot."""
    proposal: str | None
    """The id of the proposal that the ballot is about; null if there is none."""
    pins: list[str]
    """The versions of texts that are voted on; their ids are their hashes, so they cannot change."""
    pinned: list[str]
    """The texts that are voted on, described in words."""
    supports: int
    """The number of members who asked for the ballot, including its opener."""
    effect: dict[str, Any] | None
    """The change that follows if the proposal is adopted, with ids in hex; null if none does."""
    effect_words: str | None
    """`effect` in words, or null."""
    weighted: bool
    """True if the votes have weights. `votes` lists them."""
    by_class: Literal["each", "shares"] | None
    """How classes of voters count. `each`: every class has to adopt it too.
    `shares`: each class has a share of the vote.

    Null if the council does not divide its members into classes.
    """
    classes: list[ClassAnswer]
    """The classes of voters; empty if there are none."""
    votes: list[VoterAnswer]
    """Everyone who may vote, with their votes."""
    equivocations: list[EquivocationAnswer]
    """The proofs that voters or tellers signed contradictory things."""
    instances: list[InstanceAnswer]
    """The tellers' attempts to close the ballot: one for each deadline."""
    revisions: int
    """The number of times that a vote can be changed."""
    result: ResultAnswer | None
    """The result; null until the tellers have signed it. It is final once its `beyond_recall` is true."""
    asks_councils: bool = False
    """True if the ballot cannot be withdrawn, because that would silence member councils."""
    endorsement: EndorsementAnswer | None = None
    """The text that the member councils are asked to endorse; null if members vote."""
    asks_touch: bool = False
    """True if members are asked whether the ballot's subject strongly affects them.

    They are not if someone is to be elected, admitted or removed.
    """
    touched: list[TouchAnswer] = msgspec.field(default_factory=list)
    """Members whom the ballot or its text strongly affects, in the order in which they said so."""
    deed: UndertakingAnswer | None = None
    """The members who carry out the decision, and their progress; null if no one has said anything about it."""
    rule: bool | None = None
    """True if the ballot decides on a rule, false if on something to do; null if no one said which."""
    openers: list[str] = msgspec.field(default_factory=list)
    """The administrators of the computers that open a secret ballot's votes.

    Together, `needed` of them could read the votes. There is a name for each computer, empty if no one has listed it.
    """
    secrecy: list[str] = msgspec.field(default_factory=list)
    """Information about a secret ballot that voters should read before voting, in sentences.

    The first says who could read the votes.
    """
    voiceless: list[str] = msgspec.field(default_factory=list)
    """The memberships of member councils that are not asked, because they are suspended or only review texts."""
    early: bool | msgspec.UnsetType = msgspec.UNSET
    """True if the ballot ends ten minutes after the last vote, once everyone has voted before the deadline."""
    texts: list[PinnedText] = msgspec.field(default_factory=list)
    """The version that the ballot adopts or asks to endorse, else those of `pins`, else the text of `proposal`."""
    seal: str = ""
    """The seal of the ballot's certificate, by which strangers know that it is from this council."""
    needed_turnout: str | msgspec.UnsetType = msgspec.UNSET
    """The least turnout of a vote at an assembly, such as `6 of the members`. Left out for other ballots."""
    without_shares: list[str] = msgspec.field(default_factory=list)
    """The memberships of the people who are not asked, and who have no shares."""
    notes: list[str] = msgspec.field(default_factory=list)
    """Sentences about classes, and about the weights, quotas and misleading labels that the opener chose.

    While it takes votes, also about consequences that its title need not name.
    """
    needs: list[str] = msgspec.field(default_factory=list)
    """While there is no result: sentences on what it needs from today's members in order to take effect."""
    doubt: str | None = None
    """A warning if the result counted under older rules, although the newest would refuse it; otherwise null.

    Also set for the result of an assembly under terms that the council had given up.
    """
    warnings: list[str] = msgspec.field(default_factory=list)
    """While there is no result: warnings about a reversed decision, a seat without a voice, or a candidate who left."""
    effect_title: str | None = None
    """The title of the change for people, such as `Let Ana join`; null without one. Its words may change."""
    effect_rows: list[EffectRow] = msgspec.field(default_factory=list)
    """What the change replaces, and with what. A decided change is compared with the state of its own time."""
    newcomers: dict[str, LastAnswer] = msgspec.field(default_factory=dict)
    """The last answers of new members who are not in `votes`, although tellers confirmed their votes, by membership."""
    post_result: PostResult | None = None
    """What an election did to a federation's post; null for other ballots, and until the result is final."""


class SettledAnswer(Answer, frozen=True):
    """The answer to whether a ballot can be opened now: it can if no change to its list of voters is pending.

    If a change of the members is decided but has not taken effect yet, the tellers decline new ballots.
    """

    settled: bool
    """True if no change to the list of voters is pending."""


class SupportAnswer(Answer, frozen=True):
    """A member's signed request that a proposal be put to a ballot, with who made it and when."""

    support: str
    """The id of the request."""
    member: PersonAnswer
    """The member who asks for a ballot."""
    time: int
    """The time at which the member signed, by their own clock."""


class BallotEvent(Answer, frozen=True):
    """Event `ballot`: a ballot was opened, or the tellers signed its result."""

    council: str
    """The council's id."""
    what: Literal["opened", "result"]
    """Whether the ballot was opened, or got its result."""
    words: str
    """What happened, in words."""
    ballot: BallotLine
    """The ballot as it is now."""
