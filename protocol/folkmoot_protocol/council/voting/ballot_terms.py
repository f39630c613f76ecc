"""The terms of a ballot: the question, and who is asked. They are fixed when it opens."""

from collections.abc import Collection, Mapping
from dataclasses import replace
from fractions import Fraction
from typing import Final

from ...codec import encode
from ...counting.elections import ApprovalElection, QuestionElection, RankedElection, ScoreElection
from ...counting.rules import CountingRule, find_rule
from ...counting.sortition import Pool
from ...errors import Malformed, Refusal
from ...ids import Digest, Membership, digest
from ...light_client.tally import STV_SCALE
from ...log.operation import MAX_PARTS
from ...tellers.ballot_close import compute_cast_limit, compute_proxy_limits
from ...tellers.ballot_question import BallotQuestion, check_question
from ...tellers.secret_votes import MAX_GRADE, compute_turn_size, get_choice_type
from ...text import is_blank, quote
from ...time_units import DAY_SECONDS
from ..assembly.charter_rules import AssemblyRules, Counted, SecondCall
from ..charter import TELLER_PROFILES, Charter, TellerProfile, Threshold
from ..epoch.motions import REKEYING_EFFECTS, needs_share_majority
from ..member_classes import Classes, Division, check_classes, compute_class_weights, divide_roll
from ..membership.roll import Member, Teller
from ..operations.assemblies import OpenItem
from ..operations.ballot_effects import read_effect
from ..operations.ballots import OpenBallot
from ..operations.kinds import Adopt, Elect
from ..operations.seats import Believe, ElectDelegates, Instruct, Mandated, Recall

__all__ = [
    "SECRET_SEATS",
    "SECRET_SIZE",
    "SECRET_WEIGHTS",
    "BallotTerms",
    "can_accept_rescues",
    "check_opening",
    "compute_endorsement_limit",
    "compute_keys_digest",
    "filter_voters",
    "get_notice_period",
    "get_petition_threshold",
    "is_standard_answer",
    "read_effect",
]

SECRET_WEIGHTS: Final = Refusal("ballot-secret", "votes with different weights, or counted by class, cannot be secret.")
SECRET_SEATS: Final = Refusal(
    "ballot-secret", "votes cannot be secret here, because delegates vote on behalf of their councils."
)
SECRET_SIZE: Final = Refusal("ballot-secret", "there are too many people and options for a secret ballot.")


class BallotTerms:
    """The question and the voters of a ballot.

    roll, charter, tellers: the members, the charter and the tellers in the epoch on which it was opened.
    voters: the members who are asked, or None for all.
    opener: the member who opened it, or None for a teller.
    remit: what the committee may decide, if it is a committee's ballot.
    again: whether councils are asked about a text that was sent back for a second reading.
    people: under the rules `folkmoot/4`, the members who are asked, if some were admitted before the ballot began or
        left before it ended.
    """

    def __init__(
        self,
        operation: bytes,
        council: bytes,
        opener: Membership | None,
        body: OpenBallot,
        number: int,
        charter: Charter,
        roll: Mapping[Membership, Member],
        tellers: tuple[Teller, ...],
        voters: frozenset[Membership] | None = None,
        remit: str = "",
        *,
        again: bool = False,
        people: Mapping[Membership, Member] | None = None,
    ) -> None:
        self.id = operation
        self.council = council
        self.opener = opener
        self.body = body
        self.epoch = number
        self.charter = charter
        self.voters = voters
        self.remit = remit
        self.again = again
        effect = read_effect(body.effect)
        self.adopts = effect.version if isinstance(effect, Adopt) else None
        """The version of a text that the ballot would adopt, or None."""
        self.whole = roll
        """The complete roll of the epoch on which the ballot was opened."""
        self.roll = filter_voters(roll, voters) if people is None else people
        """The members who are asked. The quorum and every threshold refer to them."""
        self.named = voters is not None or people is not None
        """True if the roll alone does not determine who is asked."""
        self.profile: TellerProfile = TELLER_PROFILES[charter.tellers]
        self.tellers = tuple(sorted(teller.key for teller in tellers))
        self.rule = find_rule(body.question.rule)
        self.ruled = _get_charter_classes(charter, voters)
        """The classes into which the charter divides the roll, or None."""
        self.classes = self.ruled or body.classes
        """The classes of the roll, set by the charter or otherwise by the operation that opened the ballot."""
        self.division: Division = {} if self.classes is None else divide_roll(self.classes, self.roll)
        if people is not None:  # a class without any members left has no say
            self.division = {name: members for name, members in self.division.items() if members}
        self.weights = {Membership(m): Fraction(a, b) for m, a, b in body.weights}
        if self.classes is not None and self.classes.by == "shares" and not self.drawn and all(self.division.values()):
            self.weights = compute_class_weights(self.classes, self.division)
        if self.endorsing:
            # A council's weight is the number of people that it reports. The record lists a weight for each council,
            # even if they are all equal.
            self.weights = {id: Fraction(m.seat.people or 1) for id, m in self.roll.items() if m.seat is not None}
        self.of: Counted = body.of if isinstance(body, OpenItem) else "heads"
        """What the majority of a vote in an assembly counts."""
        if self.of != "heads":
            self.weights = self.list_shares()
        self.share = compute_cast_limit(
            len(self.roll) + sum(1 for member in self.roll.values() if member.seat is not None), body.hidden
        )
        """The highest number of votes that the tellers list for one voter."""
        self.proxy_share = 0
        """In an assembly, the highest number of votes by others that the tellers list for one voter."""
        if self.assembly is not None:
            self.share, self.proxy_share = compute_proxy_limits(len(self.roll))

    @property
    def secret(self) -> bool:
        """True if the ballot is secret: no one learns how anyone voted."""
        return bool(self.body.secret)

    @property
    def stated(self) -> bool:
        """True if the member who opened the ballot chose the weights of its votes, instead of the charter."""
        return bool(self.weights) and self.ruled is None and self.assembly is None

    @property
    def endorsing(self) -> bool:
        """True if the ballot asks councils whether they agree to an adopted text (endorse it). They answer themselves,
        not by their delegates.
        """
        return self.body.endorses is not None

    @property
    def asks_councils(self) -> bool:
        """True if the ballot cannot be withdrawn, because that would silence member councils."""
        if self.endorsing or self.drawn or not self.charter.behaviour.delegates_only_propose:
            return self.endorsing
        return any(member.seat is not None for member in self.whole.values())

    @property
    def scale(self) -> int:
        """The factor of all weights in the count. A quota of whole votes is too coarse for seats that divide theirs."""
        has_seats = any(member.seat is not None for member in self.whole.values())
        is_scaled = self.charter.behaviour.tallies_count and has_seats and self.body.question.rule == "stv-scottish/1"
        return STV_SCALE if is_scaled else 1

    def is_suspended(self, member: Member) -> bool:
        """Return whether a seat counts as suspended in this ballot. From `folkmoot/7` on, the opening decides."""
        if self.charter.behaviour.delegates_only_propose:
            member = self.whole.get(member.membership, member)
        return member.seat is not None and member.seat.suspended

    def has_delegate(self, member: Member) -> bool:
        """Return whether a member is a seat that is not suspended, and whose mandate lasts until the deadline."""
        seat = member.seat
        return seat is not None and replace(seat, suspended=self.is_suspended(member)).speaks(self.body.deadline)

    @property
    def assembly(self) -> AssemblyRules | None:
        """The charter's rules for assemblies if the ballot is about an item of an agenda, otherwise None."""
        return self.charter.assembly if isinstance(self.body, OpenItem) else None

    @property
    def quorum_rules(self) -> AssemblyRules | SecondCall | None:
        """The charter's rules that set the quorum of a ballot at an assembly, or None for other ballots.

        A ballot that repeats one that missed its quorum has rules of its own (`SecondCall`).
        """
        is_repeat = isinstance(self.body, OpenItem) and self.body.again is not None
        return self.assembly.second if is_repeat and self.assembly is not None else self.assembly

    @property
    def quorum(self) -> Threshold:
        """The share of the people asked that must vote, such as at least 1/2."""
        return self.charter.ballots.quorum if self.quorum_rules is None else self.quorum_rules.quorum

    def list_shares(self) -> dict[Membership, Fraction]:
        """Return how many voting shares each member has whom the ballot asks.

        People who joined after it was opened have the default number in the charter.
        """
        default = self.charter.shares or 0
        return {who: Fraction(self.whole[who].shares if who in self.whole else default) for who in self.roll}

    def quorate(self, voters: Collection[bytes]) -> bool:
        """Return whether the ballot's turnout meets its quorum, in people, voting shares or both, as the charter says.

        Always true for drawing lots, and for asking councils whether they agree to an adopted text.

        voters: the memberships of those whose votes count.
        """
        # An endorsement's threshold refers to everyone asked, so it needs no separate quorum.
        if self.drawn or self.endorsing:
            return True
        basis = "heads" if self.quorum_rules is None else self.quorum_rules.of
        if basis in ("shares", "both"):
            shares = self.list_shares()
            voted = sum((shares[Membership(who)] for who in voters), Fraction(0))
            if not self.quorum.met(int(voted), int(sum(shares.values()))):
                return False
        return basis == "shares" or self.quorum.met(len(voters), len(self.roll))

    @property
    def each(self) -> bool:
        """Whether the question needs a majority in every class of members, as well as among all voters together."""
        return (
            self.classes is not None and self.classes.by == "each" and _get_election_type(self.rule) is QuestionElection
        )

    @property
    def drawn(self) -> bool:
        """True if the ballot draws lots, so that no one votes."""
        return _get_election_type(self.rule) is Pool

    @property
    def notice(self) -> int:
        """The minimum time between the ballot reaching the tellers and its deadline, in seconds."""
        if self.assembly is not None:
            return self.assembly.vote // 2
        if self.endorsing and self.body.effect is not None and self.charter.behaviour.delegates_only_propose:
            return self.charter.durations.notice  # The answer has to reach the parent council in time.
        if self.endorsing and self.charter.endorsement is not None:
            stay_period = self.charter.check.stay if self.again and self.charter.check is not None else 0
            return max(self.charter.endorsement.notice, stay_period)
        return get_notice_period(read_effect(self.body.effect), self.charter)

    def weight(self, voter: Membership) -> Fraction:
        """Return the factor by which a member's vote is multiplied in the count: 1 unless the ballot has weights.

        Weights are set by the ballot's opener, or follow from classes of members, voting shares or councils' sizes.
        """
        return self.weights.get(voter, Fraction(1))


def filter_voters(
    roll: Mapping[Membership, Member], voters: frozenset[Membership] | None
) -> Mapping[Membership, Member]:
    """Return the members who can vote in a ballot, which excludes suspended member councils and people without shares.

    roll: all members of the council.
    voters: the members whom the ballot asks, or None for all.
    """
    return {who: member for who, member in roll.items() if (voters is None or who in voters) and member.has_vote}


def _get_charter_classes(charter: Charter, voters: frozenset[Membership] | None) -> Classes | None:
    """Return the classes of members, such as workers and users, that the charter defines for a ballot, or None.

    Classes divide the whole council, so they do not apply if only a part of it votes.

    voters: the members who may vote, or None for everyone.
    """
    return charter.ballots.classes if voters is None else None


def compute_keys_digest(profile: str, tellers: tuple[bytes, ...]) -> Digest:
    """Return the SHA-256 by which a ballot's signed result names its tellers and how many of them must agree.

    profile: a key of `TELLER_PROFILES`, such as `4` for four tellers of which three must agree.
    tellers: their public keys, sorted.
    """
    return digest(encode([profile, list(tellers)]))


def _get_election_type(rule: CountingRule | Refusal) -> type | None:
    return rule.takes if isinstance(rule, CountingRule) else None


def get_petition_threshold(effect: object, charter: Charter) -> Threshold | None:
    """Return the share of the members who can force a ballot by petition, or None if no petition is possible.

    Only the recall of a delegate can be petitioned for. The charter's other conditions for opening a ballot then do not
    apply.

    effect: the change that the ballot would make.
    """
    return charter.mandates.petition if isinstance(effect, Recall) and charter.mandates is not None else None


_REKEY_NOTICE: Final = 14 * DAY_SECONDS


def can_accept_rescues(charter: Charter) -> bool:
    """Return whether a ballot that is opened under a charter can accept a rescue in place of an endorsement."""
    return charter.behaviour.ballots_accept_rescues and charter.endorsement is not None


def get_notice_period(effect: object, charter: Charter) -> int:
    """Return the minimum time between a ballot reaching the tellers and its deadline, in seconds.

    effect: the change that the ballot would make. The charter can allow less time for recalling a delegate. New keys
        take longer where members have shares, since an owner who does not vote is not counted. A ballot that may
        accept a rescue takes as long as the endorsement that it replaces.
    """
    notice = charter.durations.notice
    if isinstance(effect, Believe) and charter.behaviour.ballots_accept_rescues and charter.endorsement is not None:
        notice = max(charter.endorsement.notice, notice)
    if isinstance(effect, REKEYING_EFFECTS) and needs_share_majority(charter, effect):
        return max(_REKEY_NOTICE, notice)
    if isinstance(effect, Recall) and charter.mandates is not None:
        return min(charter.mandates.notice, notice)
    return notice


def is_standard_answer(body: OpenBallot) -> bool:
    """Return whether a ballot asks if most members give one whole answer to a parent's vote, and has no other terms.

    It can have a text, which shows the question to councils that lack the parent's log.
    """
    effect = read_effect(body.effect)
    if not isinstance(effect, Instruct) or effect.why or [part[:2] for part in effect.split] != [(1, 1)]:
        return False
    question = BallotQuestion("majority-absolute/1")
    return body == OpenBallot(body.epoch, question, body.title, body.deadline, body.text, effect=body.effect)


def compute_endorsement_limit(notice: int) -> int:
    """Return the longest time that tellers let an endorsement ballot run, given the shortest. Both are in seconds."""
    return max(2 * notice, 31 * DAY_SECONDS)


_ELECTION_TYPES: Final = (RankedElection, ApprovalElection, ScoreElection, Pool)


def _is_majority(comparison: str, a: int, b: int) -> bool:
    return a * 2 > b or (a * 2 == b and comparison == "more_than")


def check_opening(
    body: OpenBallot, whole: Mapping[Membership, Member], charter: Charter, voters: frozenset[Membership] | None = None
) -> Refusal | None:
    """Return why a new ballot's question, voters, weights or other terms are invalid, or None if they are valid.

    Who opens the ballot, and on which epoch, is checked elsewhere.

    body: the fields of the operation that opens the ballot.
    whole: all members of the council.
    voters: the members whom the ballot asks, or None for all.
    """
    roll = filter_voters(whole, voters)
    if not roll:
        return Refusal("ballot-voters", "there is no member who could vote in this ballot.")
    if body.hidden and charter.behaviour.delegates_only_propose and any(member.seat for member in whole.values()):
        return SECRET_SEATS
    fault = check_question(body.question, len(roll))
    if fault is not None:
        return fault
    if body.committee is not None and body.effect is not None:
        return Refusal(
            "ballot-committee", "a committee's decisions cannot change the council. Open the ballot without an effect."
        )
    election_type = _get_election_type(find_rule(body.question.rule))
    fault = _check_effect(body, election_type, whole) or _check_status_quo(body, charter)
    if fault is not None:
        return fault
    weighted = [membership for membership, _, _ in body.weights]
    if len(set(weighted)) != len(weighted) or not set(weighted) <= roll.keys():
        return Refusal(
            "ballot-weights", "the ballot sets a weight for someone twice, or for someone who is not a member."
        )
    fault = _check_division(
        body,
        election_type,
        roll,
        _get_charter_classes(charter, voters),
        ignore_empty=charter.behaviour.empty_classes_ignored,
    )
    if fault is not None:
        return fault
    if election_type is Pool and (body.hidden or body.weights or body.classes is not None):
        return Refusal("ballot-lot", "this ballot draws lots, so there are no votes to hide or to weigh.")
    if not compute_cast_limit(len(roll), body.hidden):
        return Refusal(
            "ballot-hidden", "there are too many members for hidden votes: the tellers could not open them all."
        )
    return _check_secret(body, roll, _get_charter_classes(charter, voters)) if body.secret else None


def _check_secret(
    body: OpenBallot, roll: Mapping[Membership, Member], charter_classes: Classes | None
) -> Refusal | None:
    """Return why the ballot that `body` opens cannot be secret, or None.

    The keys that open the votes are checked elsewhere.

    roll: the members who are asked.
    """
    rule = find_rule(body.question.rule)
    options = len(body.question.options)
    if not isinstance(rule, CountingRule) or get_choice_type(rule) is None:
        return Refusal("ballot-lot", "this ballot draws lots, so there are no votes to keep secret.")
    if body.hidden:
        return Refusal("ballot-secret", "votes can be hidden until the end, or stay secret, but not both.")
    if body.weights or body.classes is not None or charter_classes is not None:
        return SECRET_WEIGHTS
    if any(member.seat is not None for member in roll.values()):
        return SECRET_SEATS
    if get_choice_type(rule) == "grades" and body.question.settings["best"] > MAX_GRADE:
        return Refusal("ballot-secret", f"in a secret ballot the best grade is {MAX_GRADE} at most.")
    if compute_turn_size(options, len(roll)) > MAX_PARTS:
        return SECRET_SIZE
    return None


def _check_effect(body: OpenBallot, election_type: type | None, roll: Mapping[Membership, Member]) -> Refusal | None:
    if body.effect is None:
        return None
    effect = read_effect(body.effect)
    if effect is None:
        return Refusal("ballot-effect", "the ballot has an unknown effect.")
    if isinstance(effect, Mandated | ElectDelegates) and effect.since > body.deadline:
        return Refusal("ballot-mandate", "the mandate would begin after the end of the ballot.")
    if isinstance(effect, Elect):
        return _check_election(effect, body, election_type, roll)
    if isinstance(effect, ElectDelegates):
        return _check_delegates(effect, body, election_type)
    if election_type is not QuestionElection:
        return Refusal("ballot-effect", "only a yes-or-no question can have this effect.")
    if "threshold" in body.question.settings and not _is_majority(*body.question.settings["threshold"]):
        return Refusal("ballot-effect", "a ballot with an effect needs more than half. This threshold is too low.")
    return None


def _check_status_quo(body: OpenBallot, charter: Charter) -> Refusal | None:
    """Refuse an election whose settings would let one voter rule out the candidates whom all others prefer."""
    effect = read_effect(body.effect)
    settings = body.question.settings
    if not charter.behaviour.one_door or not isinstance(effect, Elect | ElectDelegates) or "status_quo" not in settings:
        return None
    if effect.candidates[settings["status_quo"]] is None and "threshold" not in settings:
        return None
    return Refusal("ballot-election", "an election cannot have a threshold, or a candidate as its status quo.")


def _check_election(
    effect: Elect, body: OpenBallot, election_type: type | None, roll: Mapping[Membership, Member]
) -> Refusal | None:
    people = [membership for membership in effect.candidates if membership is not None]
    if election_type not in _ELECTION_TYPES or len(effect.candidates) != len(body.question.options):
        return Refusal(
            "ballot-election", "an election needs a counting rule for several options, and a candidate for each option."
        )
    if not people or len(set(people)) != len(people) or not set(people) <= roll.keys():
        return Refusal("ballot-election", "every candidate has to be a member, and can be listed only once.")
    if is_blank(effect.office):
        return Refusal("ballot-election", "the office has no name.")
    return None


def _check_delegates(effect: ElectDelegates, body: OpenBallot, election_type: type | None) -> Refusal | None:
    persons = [delegate.person for delegate in effect.candidates if delegate is not None]
    if election_type not in _ELECTION_TYPES or len(effect.candidates) != len(body.question.options):
        return Refusal(
            "ballot-election", "an election needs a counting rule for several options, and a candidate for each option."
        )
    if not persons or len(set(persons)) != len(persons):
        return Refusal("ballot-election", "every candidate has to be a person, and can be listed only once.")
    return None


def _check_division(
    body: OpenBallot,
    election_type: type | None,
    roll: Mapping[Membership, Member],
    charter_classes: Classes | None,
    *,
    ignore_empty: bool,
) -> Refusal | None:
    classes = body.classes
    if classes is not None:
        if charter_classes is not None:
            return Refusal(
                "ballot-classes", "the charter already divides the members into classes, so a ballot cannot."
            )
        try:
            check_classes(classes)
        except Malformed as fault:
            return Refusal("ballot-classes", fault.message)
        if classes.by == "each" and election_type is not QuestionElection:
            return Refusal("ballot-classes", "only a yes-or-no question can require a majority in each class.")
    effective = charter_classes or classes
    if effective is None or election_type is Pool:
        return None
    if body.weights:
        return Refusal("ballot-weights", "the members vote by class, so individual members cannot have weights.")
    empty = [name for name, members in divide_roll(effective, roll).items() if not members]
    if empty and not (ignore_empty and effective.by == "each"):
        return Refusal("ballot-classes", f"no member is in the class {quote(empty[0])}. Choose other classes.")
    return None
