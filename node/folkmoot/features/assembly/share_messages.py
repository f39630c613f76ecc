"""Count and describe votes that are weighted by members' shares, such as the thousandths of a house that each owns."""

from collections.abc import Callable, Collection, Iterable, Mapping
from typing import Any, Literal, NamedTuple

from folkmoot.features.assembly.messages import VOTE_LABELS, ResultText, format_figures
from folkmoot.formats.i18n.languages import Language
from folkmoot.views.messages.people import PeopleNames
from folkmoot.views.schemas.ballots import ResultLine, ShareTurnout
from folkmoot_protocol.council.assembly.charter_rules import MajoritySettings
from folkmoot_protocol.council.assembly.item_ballot import ItemBallot
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.epoch.agenda_state import ItemResult
from folkmoot_protocol.council.voting.decision_record import read_decision
from folkmoot_protocol.ids import Membership


def is_quorate(ballot: ItemBallot, people: Iterable[bytes]) -> bool:
    """Return whether the turnout of an assembly's ballot reaches its quorum, and what a further round needs.

    people: the membership ids of those who have voted. Any who are not eligible are ignored.
    """
    voters = {ballot.place(Membership(voter)) for voter in people} & ballot.roll.keys()
    shares = ballot.list_shares()
    count = ItemResult(ballot.id, len(voters), int(sum(shares.get(voter, 0) for voter in voters)), ballot.adopts)
    return ballot.quorate(voters) and (ballot.earlier is None or ballot.earlier.has_turnout(count))


def describe_needed_shares(count: ShareTurnout, language: Language) -> str:
    """Describe a quorum of shares, and how many there are: `Needed: 501 of 1,000 shares. So far: 250.`"""
    return language.gettext(
        "Needed: %(needed)s of %(all)s shares. So far: %(voted)s.",
        needed=language.number(count.needed),
        all=language.number(count.all),
        voted=language.number(count.voted),
    )


def add_shares(result: ResultText, ballot: ItemBallot, line: ResultLine, language: Language) -> ResultText:
    """Return the text of a ballot's `result`, extended for votes that are weighted by ownership shares.

    The turnout is then stated in shares, and the totals both by shares and by members.
    """
    count = line.shares or None
    rules = ballot.quorum_rules
    if count is not None and rules is not None and result.turnout:
        turnout = language.gettext(
            "People with %(voted)s of %(all)s shares took part. Needed: %(needed)s.",
            voted=language.number(count.voted),
            all=language.number(count.all),
            needed=language.number(count.needed),
        )
        has_heads = rules.of != "shares" or line.needed > 1
        result = result._replace(turnout=f"{result.turnout} {turnout}" if has_heads else turnout)
    if ballot.of == "heads" or ballot.final is None or ballot.body.question.options or not result.figures:
        return result
    if count is None:
        total = language.gettext(
            "Shares of all voters: %(number)s.", number=language.number(sum(ballot.list_shares().values()))
        )
        result = result._replace(turnout=f"{result.turnout} {total}")
    heads = read_decision(ballot.final.record)["equal"]["rounds"][0]["answers"]
    by_heads = format_figures({answer: str(number) for answer, number in heads}, language)
    return result._replace(figures=_join_figures(result.figures, by_heads, language))


def describe_share_changes(council: Council, names: PeopleNames, ballot: ItemBallot, language: Language) -> str:
    """Say whose shares at a vote differ from those at the time of the invitation. Empty if no one's do."""
    if ballot.charter.shares is None:
        return ""
    first = council.branch.persons.first
    links = council.branch.links
    before, after = (
        {first(id): member.shares for id, member in links[epoch].members.items()}
        for epoch in (council.assemblies[ballot.body.call].epoch, ballot.epoch)
    )
    changes = sorted(
        language.gettext(
            "%(name)s from %(old)s to %(new)s",
            name=names.person(member).name,
            old=language.number(before.get(member, 0)),
            new=language.number(after.get(member, 0)),
        )
        for member in before.keys() | after.keys()
        if before.get(member, 0) != after.get(member, 0)
    )
    if not changes:
        return ""
    return language.gettext("Shares changed since the invitation: %(changes)s.", changes=language.join_parts(changes))


def _join_figures(shares: str, heads: str, language: Language) -> str:
    by_shares = language.gettext("By shares:")
    by_members = language.gettext("By members:")
    return f"{by_shares} {shares}. {by_members} {heads}"


# --- counting without some members ------------------------------------------------------------


class AnswerCount(NamedTuple):
    """The tally of a yes/no question, in members or in ownership shares.

    answers: `yes`, `no` or `abstain` -> its total.
    asked: the total of everyone who may vote.
    """

    answers: dict[str, int]
    asked: int

    def is_met(self, majority: MajoritySettings) -> bool:
        """Return whether the yes votes reach the required `majority`."""
        voted = sum(self.answers.values())
        base = {"decided": voted - self.answers["abstain"], "cast": voted, "roll": self.asked}[majority.base]
        return majority.threshold.met(self.answers["yes"], base)


def count_answers(
    ballot: ItemBallot, choices: Mapping[Membership, Any], without: Collection[bytes]
) -> dict[Literal["shares", "heads"], AnswerCount]:
    """Count the answers to a yes/no question by shares, by members (`heads`), or both, as its majority requires.

    without: the members to exclude from the electorate.
    """
    shares = {member: int(number) for member, number in ballot.list_shares().items()}
    asked = [member for member in ballot.roll if ballot.now(member) not in without]

    def count(weigh: Callable[[Membership], int]) -> AnswerCount:
        answers = {
            answer: sum(weigh(ballot.place(member)) for member, choice in choices.items() if choice == answer)
            for answer in VOTE_LABELS
        }
        return AnswerCount(answers, sum(map(weigh, asked)))

    counts: dict[Literal["shares", "heads"], AnswerCount] = {}
    if ballot.of in ("shares", "both"):
        counts["shares"] = count(lambda member: shares[member])
    if ballot.of in ("heads", "both"):
        counts["heads"] = count(lambda _: 1)
    return counts


def format_counts(counts: Mapping[Literal["shares", "heads"], AnswerCount], language: Language) -> str:
    """Format the number of votes for each answer, by shares and by members if both count."""
    figures = {
        basis: format_figures({answer: str(number) for answer, number in count.answers.items()}, language)
        for basis, count in counts.items()
    }
    return (
        _join_figures(figures["shares"], figures["heads"], language)
        if len(figures) > 1
        else next(iter(figures.values()))
    )
