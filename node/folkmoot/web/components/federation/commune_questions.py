"""Describe the votes and surveys that a parent council puts to its member councils (communes).

This includes how each commune told its delegate to vote, and how the delegate voted.
"""

from collections.abc import Iterator, Sequence
from fractions import Fraction
from typing import Any, Final, NamedTuple

from folkmoot.engine.councils.relayed_leads import is_idle_lead
from folkmoot.engine.federation.inner_seats import has_seats
from folkmoot.formats.i18n.languages import Language, gettext_noop
from folkmoot.support.white_space import collapse_spaces
from folkmoot.views.messages.ballots.ballot_ends import describe_until
from folkmoot.views.messages.ballots.ballot_status import describe_ballot_status
from folkmoot.views.messages.ballots.shown_question import build_shown_question
from folkmoot.views.messages.ballots.vote_counts import format_choice
from folkmoot.views.messages.federation.head_counts import TOO_FEW_ANSWERS
from folkmoot.views.messages.federation.shared_votes import describe_shared_vote, describe_unarrived_share
from folkmoot.views.messages.people import PeopleNames
from folkmoot.views.messages.reader_context import capitalize
from folkmoot.views.queries.ballots.ballot_states import find_standing
from folkmoot.views.queries.ballots.ballots import build_ballot_line, find_ballot_title
from folkmoot.views.queries.federation.answer_shortfall import has_too_few_answers
from folkmoot.views.queries.federation.binding_decisions import get_endorsement_title
from folkmoot.views.queries.federation.delegate_votes import DelegateVote, asks_member_councils, list_delegate_votes
from folkmoot.views.queries.federation.helper_ballots import describe_vote_above, keep_one_per_question
from folkmoot.views.queries.federation.shared_votes import build_shared_vote
from folkmoot.web import hooks
from folkmoot.web.components.federation.answer_totals import describe_unasked_members
from folkmoot.web.hooks import CommuneQuestion
from folkmoot.web.rendering import get_reader
from folkmoot.web.visits import Visit
from folkmoot_protocol.council.federation.seat_votes import SplitChoice
from folkmoot_protocol.council.voting.ballot import Ballot
from folkmoot_protocol.ids import format_operation_id
from folkmoot_protocol.light_client.instruction import Instruction
from folkmoot_protocol.tellers.ballot_question import check_choice

_MAX_HOME_QUESTIONS: Final = 3
_MAX_LISTED_COMMUNES: Final = 6
"""The most communes that a list of questions shows below each question. Otherwise they are on the question's page."""


class CommuneRow(NamedTuple):
    """A row on the page of a vote among communes: how one commune told its delegate to vote, and what happened.

    told: the commune's instruction or answer, in sentences.
    did: what its delegate did, in sentences.
    why: the commune's reasons.
    is_unusual: whether the delegate was overruled or replaced.
    """

    name: str
    told: str
    did: str
    why: str
    is_unusual: bool


class AskedQuestion(NamedTuple):
    """A vote or survey that a council puts to its member communes, as a page lists it.

    address: the path of its page.
    words: sentences about its state and how many have answered.
    ballot: the ballot's id, empty for a survey.
    rows: one row for each commune, empty if they are not listed.
    counts: `words` without the state, for a page that has given the result or a deadline already.
    asks_federations: whether all who vote are federations themselves.
    """

    title: str
    address: str
    words: str
    ballot: str = ""
    rows: Sequence[CommuneRow] = ()
    counts: str = ""
    asks_federations: bool = False


class OpenQuestions(NamedTuple):
    """The unfinished votes and surveys that a council has put to its member councils, as a page lists them.

    shown: those that fit on the page.
    more: how many others there are.
    """

    shown: list[AskedQuestion]
    more: int


def list_open_questions(visit: Visit) -> OpenQuestions:
    """List the votes, endorsements and surveys among the member communes that have no result yet.

    Those that are still open come first, sorted by deadline. Only those that fit on the home page are described.
    """
    faults = visit.service.faults
    language = get_reader(visit).language
    now = get_reader(visit).now
    surveys = hooks.list_commune_questions.collect(faults, visit)
    questions: list[tuple[bool, int, Ballot | CommuneQuestion]] = []
    running = filter(asks_member_councils, visit.council.ballot_box.running.values())
    undecided = (one for one in running if find_standing(visit.service, visit.council, one).phase != "failed")
    for ballot in keep_one_per_question(visit.service, visit.council, undecided):
        standing = find_standing(visit.service, visit.council, ballot)
        questions.append((not standing.takes_votes, standing.end, ballot))
    questions += [(survey.until <= now, survey.until, survey) for survey in surveys]
    questions.sort(key=lambda entry: entry[:2])
    shown = [question for *_, question in questions[:_MAX_HOME_QUESTIONS]]

    def describe(question: Ballot | CommuneQuestion) -> AskedQuestion:
        if isinstance(question, CommuneQuestion):
            return AskedQuestion(
                question.title,
                f"{visit.path}/{question.page}",
                f"{capitalize(language.until(question.until, now), language)}. {question.words}",
            )
        above = describe_vote_above(visit.service, visit.council, question)
        if above is None:
            return describe_question(visit, question, most=_MAX_LISTED_COMMUNES)
        address = f"{visit.path}/question/{format_operation_id(question.id)}"
        return AskedQuestion(above.title, address, describe_question(visit, question, most=0).words)

    described = faults.build_each("features", "a question to the communes", shown, describe)
    return OpenQuestions(described, len(questions) - len(shown))


def get_question_title(visit: Visit, ballot: Ballot) -> str:
    """Return the title of a vote, or that of the text to which it asks the communes to agree."""
    find = get_endorsement_title if ballot.endorsing else find_ballot_title
    return find(visit.service, visit.council, ballot) or get_reader(visit).language.gettext("A vote")


def describe_question(visit: Visit, ballot: Ballot, most: int | None = None) -> AskedQuestion:
    """Describe a ballot among the member communes: its state, and each commune's instruction and vote.

    most: if there are more communes than this, leave out their rows.
    """
    reader = get_reader(visit)
    votes = [_drop_idle_leads(visit, ballot, vote) for vote in list_delegate_votes(visit.council, ballot)]
    line = build_ballot_line(visit.service, visit.council, visit.names, ballot)
    language = reader.language
    is_over = line.phase not in ("waiting", "open")
    if line.phase == "open":
        state = f"{capitalize(describe_until(line, language, reader.now), language)}."
    else:
        state = describe_ballot_status(line, reader).words
    texts = _RowTexts(visit.names, ballot, language, is_over)
    rows = list[CommuneRow]()
    if most is None or len(votes) <= most:
        for vote in votes:
            name = visit.names.person(vote.seat).name
            instruction = " ".join(texts.describe_instruction(vote))
            delegate = " ".join(texts.describe_delegate(vote))
            reason = "" if vote.instruction is None else collapse_spaces(vote.instruction.why)
            is_unusual = vote.is_overruled or vote.is_replaced or vote.is_being_replaced
            rows.append(CommuneRow(name, instruction, delegate, reason, is_unusual))
    counts = " ".join(
        [*_summarize_votes(visit, ballot, votes, language), describe_unasked_members(visit, ballot)]
    ).strip()
    return AskedQuestion(
        get_question_title(visit, ballot),
        f"{visit.path}/b/{line.ballot}",
        f"{state} {counts}",
        format_operation_id(ballot.id),
        sorted(rows, key=lambda row: (not row.is_unusual, row.name.casefold())),
        counts,
        _asks_federations(visit, votes),
    )


def _asks_federations(visit: Visit, votes: Sequence[DelegateVote]) -> bool:
    seats = [vote.seat for vote in votes if vote.is_asked]
    return bool(seats) and all(has_seats(visit.service, visit.council, seat) for seat in seats)


def _drop_idle_leads(visit: Visit, ballot: Ballot, vote: DelegateVote) -> DelegateVote:
    """Return a commune's vote without any lead that cannot help. Such a lead is not shown as its answer."""
    if is_idle_lead(visit.service, ballot, vote.undelivered):
        vote = vote._replace(undelivered=None)
    if is_idle_lead(visit.service, ballot, vote.instruction):
        vote = vote._replace(instruction=None, counted=None)
    return vote


def _summarize_votes(visit: Visit, ballot: Ballot, votes: Sequence[DelegateVote], language: Language) -> Iterator[str]:
    """Yield sentences with counts for a ballot among communes, such as "Communes that have voted: 3 of 5."

    Further ones count the instructions, the votes that they replaced, and the delegates who were recalled or
    replaced, or say that the votes are hidden. None of them says how a commune voted.
    """
    votes = [vote for vote in votes if vote.is_asked]
    counted = [vote for vote in votes if vote.counted is not None]
    if ballot.certified and ballot.listed() is None:  # It lapsed, so none of the answers was counted.
        counted = [vote for vote in votes if vote.own or (vote.instruction and vote.instruction.split)]
    numbers = {"number": language.number(len(counted)), "communes": language.number(len(votes))}
    if ballot.endorsing:
        yield language.gettext("Do the communes agree to this? Answers: %(number)s of %(communes)s.", **numbers)
        return
    if _asks_federations(visit, votes):
        yield language.gettext("Member federations that have voted: %(number)s of %(communes)s.", **numbers)
    else:
        yield language.gettext("Communes that have voted: %(number)s of %(communes)s.", **numbers)
    if ballot.secret or (ballot.body.hidden and not ballot.certified):
        yield language.gettext("The votes are hidden, so the communes cannot give instructions.")
    received = [vote.instruction for vote in votes if vote.instruction is not None]
    for message, number in (
        (gettext_noop("Instructions: %(number)s."), sum(not one.is_lead for one in received)),
        (gettext_noop("Leading answers: %(number)s."), sum(one.is_lead and not one.is_tally for one in received)),
        (gettext_noop("Votes that are shared among answers: %(number)s."), sum(one.is_tally for one in received)),
        # The log cannot show what a delegate knew, and a council is usually slower than one person.
        (gettext_noop("Votes that an instruction replaced: %(number)s."), sum(vote.is_overruled for vote in votes)),
        (gettext_noop("Delegates recalled or replaced: %(number)s."), sum(vote.is_replaced for vote in votes)),
    ):
        if number:
            yield language.gettext(message, number=language.number(number))


class _RowTexts:
    """Builds the sentences that say how each commune instructed its delegate in a ballot, and how the delegate voted.

    is_over: whether no one can vote any more.
    """

    def __init__(self, names: PeopleNames, ballot: Ballot, language: Language, is_over: bool) -> None:
        self._service = names.service
        self._ballot = ballot
        self._language = language
        self._is_over = is_over
        self._question = build_shown_question(names, ballot)
        self._is_hidden = ballot.body.hidden or ballot.secret

    def describe_instruction(self, vote: DelegateVote) -> Iterator[str]:
        """Yield sentences about how a commune told its delegate to vote, or that it gave no instruction."""
        language = self._language
        instruction = vote.instruction
        undelivered = vote.undelivered
        is_final = self._is_over or vote.has_left
        if not vote.is_asked:
            yield language.gettext("This commune no longer takes part in this vote.")
        elif vote.has_left:
            yield language.gettext("This commune has since left.")
        if self._is_hidden:
            return
        if instruction is not None:
            yield self._format_decision(instruction)
        elif vote.counted is None and has_too_few_answers(self._service, self._ballot, vote.seat):
            yield language.gettext(TOO_FEW_ANSWERS)
        elif self._ballot.endorsing and undelivered is None:
            yield language.gettext("No answer arrived.") if is_final else language.gettext("No answer yet.")
        elif undelivered is None:
            yield language.gettext("No instruction.") if is_final else language.gettext("No instruction yet.")
        if (shared := build_shared_vote(self._ballot, self._question, undelivered)) is not None:
            yield describe_unarrived_share(shared, language, is_over=self._is_over)
        elif undelivered is not None and undelivered.is_lead:
            message = (
                gettext_noop("Its leading answer “%(what)s” was not counted.")
                if self._is_over
                else gettext_noop("Its leading answer “%(what)s” is on its way, and counts once it reaches this vote.")
            )
            yield language.gettext(message, what=self._format_instruction(undelivered))
        elif undelivered is not None:
            message = (
                gettext_noop("Its decision “%(what)s” was not counted.")
                if self._is_over
                else gettext_noop("Its decision “%(what)s” is on its way, and counts once it reaches this vote.")
            )
            yield language.gettext(message, what=self._format_instruction(undelivered))

    def _format_decision(self, instruction: Instruction) -> str:
        language = self._language
        if (shared := build_shared_vote(self._ballot, self._question, instruction)) is not None:
            return describe_shared_vote(shared, language)
        if not self._is_valid(instruction):
            return language.gettext("Its instruction does not fit the question, so it has no vote.")
        if instruction.is_lead:
            message = gettext_noop("Its members’ leading answer: %(what)s.")
        elif self._ballot.endorsing:
            message = gettext_noop("Its answer: %(what)s.")
        elif instruction.allowed:
            message = gettext_noop("The delegate may choose from: %(what)s.")
        elif len(instruction.split) > 1:
            message = gettext_noop("Instruction to split the vote: %(what)s.")
        else:
            message = gettext_noop("Instruction: %(what)s.")
        return language.gettext(message, what=self._format_instruction(instruction))

    def describe_delegate(self, vote: DelegateVote) -> Iterator[str]:
        """Yield sentences about how a commune's delegate voted, or that they did not vote or were replaced.

        Yields nothing for a ballot that asks the communes to endorse a text.
        """
        language = self._language
        if self._ballot.endorsing:
            return
        if vote.is_replaced:
            yield language.gettext("Its delegate was recalled or replaced during this vote.")
        if vote.former is not None:
            yield self._describe_former_vote(vote, vote.former.choice)
        if vote.own is not None:
            yield self._describe_own_vote(vote, vote.own.choice)
        elif vote.instruction is not None and vote.instruction.is_tally:
            pass  # The delegate is not asked.
        elif vote.counted is not None and vote.instruction is not None and vote.instruction.is_lead:
            yield language.gettext("The leading answer counts as its vote.")
        elif vote.counted is not None and vote.instruction is not None:
            yield language.gettext("The instruction counts as its vote.")
        elif not vote.has_delegate:
            yield language.gettext("It has no delegate in this vote.")
        elif self._is_over or vote.has_left:
            yield language.gettext("The delegate did not vote.")
        elif vote.instruction is None and vote.undelivered is None:
            yield language.gettext("The delegate is free to choose, and has not voted yet.")
        else:
            yield language.gettext("The delegate has not voted yet.")
        if vote.is_being_replaced:
            yield language.gettext(
                "The commune has recalled or replaced its delegate. The counting computer has yet to confirm this."
            )

    def _describe_former_vote(self, vote: DelegateVote, choice: Any) -> str:
        language = self._language
        if vote.counted is not None and vote.former is not None and vote.counted.id == vote.former.id:
            return language.gettext("The earlier vote counts, unless a new delegate changes it.")
        if self._is_hidden:
            return language.gettext("The earlier vote no longer counts.")
        return language.gettext("The earlier vote “%(what)s” no longer counts.", what=self._format_choice(choice))

    def _describe_own_vote(self, vote: DelegateVote, choice: Any) -> str:
        language = self._language
        counted = vote.counted
        if self._is_hidden:
            if counted is None:
                return language.gettext("The delegate has voted, but that does not count.")
            if self._ballot.secret or not self._ballot.certified:
                return language.gettext("The delegate has voted.")
            choice = counted.choice
        is_bound = vote.instruction is not None and bool(vote.instruction.split)
        if vote.instruction is not None and vote.instruction.is_tally:
            message = gettext_noop("The delegate voted: %(what)s. The members’ answers count instead.")
        elif vote.instruction is not None and vote.instruction.is_lead:
            message = gettext_noop("The delegate voted: %(what)s. That only counts without a leading answer.")
        elif counted is None:
            message = gettext_noop("The delegate voted: %(what)s. That does not count.")
        elif is_bound and vote.is_overruled:
            message = gettext_noop("The delegate voted: %(what)s. The instruction counts instead.")
        elif is_bound:
            return language.gettext("The delegate voted as instructed.")
        elif counted.choice != choice:
            # If a later vote breaks the instruction, an earlier vote that follows it still counts.
            return language.gettext(
                "The delegate voted: %(what)s. Their earlier vote counts instead: %(earlier)s.",
                what=self._format_choice(choice),
                earlier=self._format_choice(counted.choice),
            )
        else:
            message = gettext_noop("The delegate voted: %(what)s.")
        return language.gettext(message, what=self._format_choice(choice))

    def _is_valid(self, instruction: Instruction) -> bool:
        return all(check_choice(self._ballot.body.question, choice) is None for choice in instruction.choices)

    def _format_instruction(self, instruction: Instruction) -> str:
        if not self._is_valid(instruction):
            return self._language.gettext("an invalid answer")
        if instruction.allowed:
            return " / ".join(map(self._format_choice, instruction.allowed))
        return self._format_choice(SplitChoice(instruction.split))

    def _format_choice(self, choice: Any) -> str:
        if not isinstance(choice, SplitChoice):
            return format_choice(self._question, choice, self._language)
        return self._language.join_parts(self._format_part(share, part) for share, part in choice.parts)

    def _format_part(self, share: Fraction, choice: Any) -> str:
        return self._format_choice(choice) if share == 1 else f"{share} {self._format_choice(choice)}"
