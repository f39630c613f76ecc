"""A federation's question in one line: its stage, a mark for each commune, and what we and our delegate said."""

from collections.abc import Iterator, Mapping, Sequence, Set
from typing import Final, NamedTuple

from msgspec.structs import replace

from folkmoot.engine.councils.passed_questions import read_instruction
from folkmoot.formats.documents.instruction_text import describe_instruction
from folkmoot.views.messages.ballots.ballot_ends import describe_deadline, describe_until
from folkmoot.views.messages.ballots.shown_question import build_shown_question
from folkmoot.views.messages.ballots.vote_counts import format_choice
from folkmoot.views.messages.federation.answer_totals import VOTED_FIRST, describe_later_answer
from folkmoot.views.messages.federation.passed_progress import label_answer
from folkmoot.views.messages.federation.passed_words import read_whole_answer
from folkmoot.views.messages.federation.seat_status import translate_choice
from folkmoot.views.messages.federation.shared_votes import describe_sharing
from folkmoot.views.messages.outcomes import STAGE_TEXTS, label_stage, label_text_outcome
from folkmoot.views.messages.people import PeopleNames
from folkmoot.views.queries.ballots.ballot_states import find_standing
from folkmoot.views.queries.ballots.ballots import find_ballot_title
from folkmoot.views.queries.endings import is_ending
from folkmoot.views.queries.federation.answer_prospect import describe_obstacle, list_answered_questions
from folkmoot.views.queries.federation.answer_totals import build_answer_totals
from folkmoot.views.queries.federation.answer_windows import (
    AnswerWindow,
    find_answer_window,
    find_voting_seat,
    list_own_relays,
)
from folkmoot.views.queries.federation.delegate_votes import list_delegate_votes
from folkmoot.views.queries.federation.endorsers import list_endorsers
from folkmoot.views.queries.federation.federation_questions import (
    FederationQuestion,
    find_delegate_assent,
    find_question_title,
    get_lasting_id,
)
from folkmoot.views.queries.federation.helper_ballots import describe_vote_above, find_question_id, is_helper_ballot
from folkmoot.views.queries.federation.instructions import list_proposed_instructions, own_instruction
from folkmoot.views.queries.federation.leads import find_lead_standing
from folkmoot.views.queries.federation.matters import is_bound_by
from folkmoot.views.queries.federation.outcomes_above import OutcomesAbove
from folkmoot.views.queries.federation.part_votes import build_part_vote, list_votes_through
from folkmoot.views.queries.federation.passed_questions import PassedQuestion, find_question_behind
from folkmoot.views.queries.federation.recorded_outcomes import Stage
from folkmoot.views.queries.federation.seat_votes import FormerVote, build_seat_vote, list_predecessor_votes
from folkmoot.views.queries.federation.tier_ballots import (
    TierQuestion,
    find_original_question,
    find_tier_question,
    list_supporters,
)
from folkmoot.views.queries.federation.unasked_votes import is_left_until_endorsement
from folkmoot.views.schemas.answer_totals import AnswerTotals
from folkmoot.views.schemas.ballots import SeatVote, VoteAbove
from folkmoot.views.schemas.endorsements import EndorserAnswer
from folkmoot.views.schemas.leads import AnswerStanding
from folkmoot.views.schemas.news import TextOutcome
from folkmoot.web.components.federation.matters import get_ballot_matter
from folkmoot.web.components.federation.question_stages import describe_stage_above
from folkmoot.web.visits import Visit
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.voting.ballot import Ballot
from folkmoot_protocol.ids import Membership, format_operation_id, parse_operation_id

_MARK_ORDER: Final = ("yes", "abstain", "not asked", "deciding", "silent", "too few", "no")


class Mark(NamedTuple):
    """A commune's answer, as far as the federation's log shows it. state: its `EndorserAnswer.shown_state`."""

    name: str
    state: str
    why: str | None
    is_ours: bool
    is_lead: bool = False


class QuestionRow(NamedTuple):
    """A question in a list.

    is_turn: whether the reader has yet to answer it as a member of a commune.
    we_said, delegate_did: a word or two each, empty for the federation's own members.
    is_overruled: whether the commune's instruction, which may have come later, replaced the delegate's vote.
    former: the translated votes of delegates who were recalled or replaced during the ballot.
    totals: the members' answers, if they were only advice.
    prevails: whether the commune's instruction gives a vote, and does not just rule out some of the delegate's.
    order: a sentence, if the overruled vote came before the members' answers, or on their leading answer.
    obstacle: what keeps the commune's answer from counting two tiers up.
    """

    title: str
    address: str
    words: str
    is_turn: bool
    marks: list[Mark]
    we_said: str = ""
    delegate_did: str = ""
    is_overruled: bool = False
    former: Sequence[FormerVote] = ()
    totals: AnswerTotals | None = None
    prevails: bool = False
    order: str = ""
    obstacle: str = ""

    @property
    def has_conflict(self) -> bool:
        """Whether the commune's instruction differs from the vote of any of its delegates."""
        return self.is_overruled or any(one.is_overruled for one in self.former)


def list_marks(visit: Visit, endorsers: Sequence[EndorserAnswer]) -> list[Mark]:
    """Return a mark for each commune, the yeses first. It drops all that is known only from a commune's own log."""
    ours = format_operation_id(visit.council.id), visit.names.person(visit.me).person
    marks = (Mark(one.name, one.shown_state, one.why, one.council in ours, one.is_lead) for one in endorsers)
    return sorted(marks, key=lambda mark: _MARK_ORDER.index(mark.state))


def find_own_seat(visit: Visit, ballot: Ballot, child: Council | None = None) -> Membership | None:
    """Return the membership with which the reader's council, or `child`, votes in a ballot above, or None."""
    return find_voting_seat(child or visit.council, ballot)


def describe_stage(visit: Visit, parent: Council, question: FederationQuestion) -> str:
    """Say in a few words where a question stands, such as `With the communes · until Friday`."""
    language = visit.names.language
    ballot = question.asking or question.vote
    words = label_stage(question.stage, question.setback, language)
    if not question.is_open and ballot is not None and question.relays is not None:
        asked = question.relays.ballot if parent is visit.council else ballot.id
        return describe_stage_above(visit, OutcomesAbove(visit.service, visit.council), asked) or words
    if question.stage == "decided" and ballot is not None and ballot.body.committee:
        return language.gettext("Decided by the committee “%(name)s”", name=ballot.body.committee)
    if question.stage == "in force":
        outcome = TextOutcome("holds", ending=is_ending(visit.service, parent, question.id))
        if ballot is not None and ballot.council in visit.council.head.parents:
            matter = get_ballot_matter(visit.service.councils[ballot.council], ballot)
            is_bound = is_bound_by(visit.council, ballot.council, matter)
            outcome = outcome if is_bound else replace(outcome, taken_back=matter)
        return label_text_outcome(outcome, language)
    if question.stage == "delegates" and (number := len(question.assents)):
        count = language.ngettext("%(number)s agrees so far", "%(number)s agree so far", number, number=number)
        return f"{words} · {count}"
    if question.takes_answers:
        return _describe_open_stage(visit, parent, question, words)
    if question.standing is not None and question.standing.phase == "counting":
        return " · ".join((words, language.gettext("waiting for the count")))
    return words


def _describe_open_stage(visit: Visit, parent: Council, question: FederationQuestion, stage: str) -> str:
    """Add to a running ballot's stage the deadline of the reader's council, or else the ballot's own."""
    ballot = question.asking or question.vote
    assert ballot is not None
    assert question.standing is not None
    window = find_answer_window(visit.service, visit.council, ballot)
    if window is not None and window.tier is not None:
        return describe_request(visit, visit.names.council(parent.id), window)
    until = describe_until(window or question.standing, visit.names.language, visit.service.clock())
    return f"{stage} · {describe_wait(visit, question) or until}"


def describe_request(visit: Visit, asker: str, window: AnswerWindow) -> str:
    """Say who asks the reader's council and for how long, such as `Valley asks us · until Friday`."""
    language = visit.names.language
    words = language.gettext("%(name)s asks us", name=asker)
    return f"{words} · {describe_until(window, language, visit.service.clock())}"


def describe_wait(visit: Visit, question: FederationQuestion) -> str | None:
    """Say what a running endorsement waits for once the reader's district, or every district, has stopped asking.

    None until then.
    """
    service = visit.service
    language = visit.names.language
    if (asking := question.asking) is None:
        return None
    ours = set[str]()
    for relay in list_own_relays(service, visit.council, asking):
        standing = find_standing(service, service.councils[relay.council], relay)
        if standing.takes_votes:
            return None
        if not standing.never_opened:
            ours.add(format_operation_id(relay.council))
    others = [
        one for one in list_endorsers(service, service.councils[asking.council], asking) if one.council not in ours
    ]
    # A commune with a seat of its own can change its answer until the end.
    if all(one.is_federation and one.state != "deciding" for one in others):
        return language.gettext("waiting for the count")
    if ours and find_answer_window(service, visit.council, asking) is None:
        return language.gettext("waiting for the others")
    return None


def merge_tier_answers(visit: Visit, questions: Sequence[FederationQuestion]) -> list[FederationQuestion]:
    """Keep one of a middle tier's ballots for each vote above: one that has passed, or else the first."""
    passed = set[bytes]()

    def find_vote_above(vote: Ballot) -> bytes | None:
        if (effect := read_instruction(vote)) is not None and effect.ballot in passed:
            return effect.ballot  # Each passed vote has several ballots, and one lookup serves them all.
        if (question := find_question_behind(visit.service, visit.council, vote.id)) is not None:
            passed.add(question.id)
            return question.id
        tier = find_original_question(visit.service, visit.council, vote)
        return None if tier is None else tier.above.id

    kept = dict[bytes, FederationQuestion]()
    for one in questions:
        above = None if one.vote is None else find_vote_above(one.vote)
        id = above or one.id
        if id not in kept or (one.entry is not None and kept[id].entry is None):
            kept[id] = one
    return list(kept.values())


def add_unstarted_votes(
    visit: Visit, parent: bytes, questions: Sequence[FederationQuestion]
) -> list[FederationQuestion]:
    """Add to a middle tier's questions the votes above for which it has no helper ballot.

    These are the ones that members answered, and those for which it adds up lists.
    """
    found = list(questions)
    for tier in list_answered_questions(visit.service, visit.council):
        if tier.middle.id == parent and all(one.standing.never_opened for one in tier.opened):
            above = tier.above
            question = FederationQuestion(id=above.id, time=tier.origin.time_of(above.id), proposer=None, vote=above)
            question.stage = "voting" if tier.standing.takes_votes else "decided"
            declined = {one.ballot.id for one in tier.opened}
            found = [question, *(one for one in found if one.id not in declined)]
    middle = visit.service.councils.get(parent)
    for above in () if middle is None else list_votes_through(visit.service, visit.council, middle):
        time = visit.service.councils[above.council].time_of(above.id)
        stage: Stage = "decided" if above.certified else "voting"
        found.append(FederationQuestion(id=above.id, time=time, proposer=None, vote=above, stage=stage))
    return sorted(found, key=lambda one: (not one.is_open, -one.time, one.id))


def merge_helper_ballots(
    visit: Visit, parent: Council, questions: Sequence[FederationQuestion], listed: Set[bytes]
) -> list[FederationQuestion]:
    """Keep one helper ballot for each vote above, and none for the votes that are `listed` already."""
    kept = dict[bytes, FederationQuestion]()
    for one in questions:
        id = one.id
        if one.vote is not None and is_helper_ballot(visit.service, parent, one.vote):
            id = find_question_id(visit.service, parent, one.vote)
        if id not in listed and (id not in kept or one.entry is not None):
            kept[id] = one
    return list(kept.values())


def _find_vote_above(visit: Visit, parent: Council, question: FederationQuestion) -> VoteAbove | None:
    return None if question.vote is None else describe_vote_above(visit.service, parent, question.vote)


def _add_outcome_above(visit: Visit, row: QuestionRow, vote: bytes) -> QuestionRow:
    """Replace the end of a ballot on one answer with the stage of the vote above, if the reader may know that."""
    outcomes = OutcomesAbove(visit.service, visit.council)
    if (result := outcomes.find_final(vote)) is not None:
        row = row._replace(title=result.title or row.title)
    unknown = visit.names.language.gettext(STAGE_TEXTS["answered"])
    return row._replace(words=describe_stage_above(visit, outcomes, vote) or unknown)


def build_question_row(
    visit: Visit, parent: Council, question: FederationQuestion, child: Council | None = None
) -> QuestionRow:
    """Describe a question of the federation `parent`, which is the reader's council or one in which that has a seat.

    child: the council whose answers to show, if one lies in between.
    """
    service = visit.service
    language = visit.names.language
    asking = question.asking
    endorsers = [] if asking is None else list_endorsers(service, parent, asking)
    row = QuestionRow(
        find_question_title(service, parent, question),
        f"{visit.path}/question/{format_operation_id(get_lasting_id(question))}",
        describe_stage(visit, parent, question),
        False,
        list_marks(visit, endorsers),
    )
    if (above := _find_vote_above(visit, parent, question)) is not None:
        row = row._replace(title=above.title)
        if not question.is_open:
            row = _add_outcome_above(visit, row, parse_operation_id(above.ballot))
    passed = None if question.vote is None else find_question_behind(service, visit.council, question.vote.id)
    if passed is not None and passed.middle is parent and passed.has_vote:
        return _describe_passed(visit, passed, row)
    if question.vote is not None and (tier := find_original_question(service, visit.council, question.vote)):
        row = row._replace(title=find_ballot_title(service, tier.origin, tier.above) or row.title)
        return row if parent is visit.council else _add_tier_answers(visit, tier, row, is_open=question.is_open)
    if parent is visit.council:
        return row
    child = child or visit.council
    window = find_answer_window(service, visit.council, asking) if asking and question.takes_answers else None
    if window is not None and visit.me in window.members and not _has_answer(visit, window.ballot):
        row = row._replace(is_turn=True, words=describe_until(window, language, service.clock()))
    silence = language.gettext("not yet") if question.is_open else language.gettext("nothing")
    has_agreed = any(seat in question.assents for seat in parent.branch.seats_of(child.id))
    row = row._replace(we_said=silence, delegate_did=language.gettext("agreed") if has_agreed else "–")
    if question.vote is not None and (seat := find_own_seat(visit, question.vote, child)) is not None:
        vote = build_seat_vote(service, parent, question.vote, seat)
        if former := list_predecessor_votes(service, parent, question.vote, seat):
            translated = [one._replace(choice=translate_choice(one.choice, language)) for one in former]
            row = row._replace(former=translated)
        if (totals := build_answer_totals(service, child, question.vote)) and totals.summary:
            row = row._replace(we_said=language.gettext("advice"), totals=totals)
        if vote.said is not None:
            row = row._replace(
                delegate_did=translate_choice(vote.said, language),
                is_overruled=vote.verdict == "differs" and not vote.is_lead,
            )
        if vote.standing_share is not None:
            return row._replace(we_said=describe_sharing(vote.standing_share, language), totals=None)
        if row.is_overruled and totals and totals.voted_first:
            row = row._replace(order=language.gettext(VOTED_FIRST, name=vote.delegate))
        elif row.is_overruled and vote.voted_first:
            row = row._replace(order=describe_later_answer(vote.delegate, language, was_decided=vote.decided_later))
        if (
            row.has_conflict and vote.told is not None and not vote.is_lead
        ):  # A later instruction has not replaced anything.
            return row._replace(we_said=translate_choice(vote.told, language), prevails=not vote.discretion)
    if any(one.too_few_agreed and one.council == format_operation_id(child.id) for one in endorsers):
        return row._replace(we_said=language.gettext("too few agreed"))
    for ballot in filter(None, (question.vote, asking)):
        row = _add_our_answer(visit, row, parent, child, ballot)
    return row


def _add_our_answer(visit: Visit, row: QuestionRow, parent: Council, child: Council, ballot: Ballot) -> QuestionRow:
    """Put the answer of `child` to a ballot of `parent` into a row, if it has any."""
    if (instruction := own_instruction(child, parent.id, ballot.id)) is None:
        return _add_standing(visit, row, find_lead_standing(visit.service, child, ballot))
    words = describe_instruction(build_shown_question(PeopleNames(visit.service, parent), ballot), instruction)
    return row._replace(we_said=translate_choice(words, visit.names.language))


def _add_standing(visit: Visit, row: QuestionRow, standing: AnswerStanding | None) -> QuestionRow:
    """Put a commune's leading answer and its numbers into a row, if a lead counts and anyone has answered."""
    if standing is None or not (standing.answers or standing.lead):
        return row
    we_said = visit.names.language.gettext("no lead") if standing.lead is None else standing.lead.words
    return row._replace(we_said=we_said, order=standing.summary, totals=None)


def _describe_passed(visit: Visit, question: PassedQuestion, row: QuestionRow) -> QuestionRow:
    """Turn the row of a ballot on one answer into that of the passed vote, with our answer and our delegate's."""
    language = visit.names.language
    row = row._replace(address=f"{visit.path}/question/{format_operation_id(question.id)}")
    if question.running:
        asks = language.gettext("%(name)s asks us", name=question.asker)
        row = row._replace(words=f"{asks} · {describe_deadline(question.deadline, language, visit.service.clock())}")
    if question.is_by_vote:
        return row
    told = read_whole_answer(question.instruction)
    silence = language.gettext("not yet") if question.running else language.gettext("nothing")
    votes = [
        (one.choice, vote)
        for one in question.ballots
        for vote in list_delegate_votes(question.middle, one.ballot, question.seat)
    ]
    supported = [choice for choice, vote in votes if vote.own is not None and vote.own.choice == "yes"]
    is_asked = told is None and visit.me in question.voters - list_supporters(visit.council, question.id)
    row = row._replace(
        is_turn=is_asked and not is_left_until_endorsement(question),
        we_said=silence if told is None else label_answer(told, language),
        delegate_did=language.join_parts(label_answer(one, language) for one in supported) or "–",
        is_overruled=any(vote.is_overruled for _, vote in votes),
        prevails=told is not None,
    )
    return _add_standing(visit, row, question.standing)


def _add_tier_answers(visit: Visit, tier: TierQuestion, row: QuestionRow, *, is_open: bool) -> QuestionRow:
    """Add what the commune and its delegates said in all ballots on the answers, in the original question's terms."""
    service = visit.service
    home = visit.council
    middle = tier.middle
    language = visit.names.language
    question = build_shown_question(PeopleNames(service, tier.origin), tier.above)
    told = list[tuple[str, bool]]()
    did = list[tuple[str, bool]]()
    former = list[FormerVote]()

    def describe(votes: list[tuple[str, bool]]) -> str:
        supported = [words for words, is_yes in votes if is_yes]
        others = [language.gettext("not for “%(answer)s”", answer=words) for words, _ in votes]
        return language.join_parts(dict.fromkeys(supported or others))

    for one in tier.leading:
        if (seat := find_own_seat(visit, one.ballot)) is None:
            continue
        words = format_choice(question, one.choice, language)
        vote = build_seat_vote(service, middle, one.ballot, seat)
        if vote.said is not None:
            did.append((words, vote.said == "yes"))
            row = row._replace(is_overruled=row.is_overruled or (vote.verdict == "differs" and not vote.is_lead))
        if (instruction := own_instruction(home, middle.id, one.ballot.id)) is not None:
            told.append((words, "yes" in instruction.choices))
        for cast in list_predecessor_votes(service, middle, one.ballot, seat):
            former.append(cast._replace(choice=describe([(words, cast.choice == "yes")])))
    we_said = language.gettext("not yet") if is_open else language.gettext("nothing")
    if (totals := build_answer_totals(service, home, tier.above)) and totals.summary:
        we_said = language.gettext("advice")
        row = row._replace(totals=totals)
    row = row._replace(
        we_said=describe(told) or we_said,
        delegate_did=describe(did) or "–",
        former=former,
        prevails=any(is_yes for _, is_yes in told),
    )
    return _add_standing(visit, row, find_lead_standing(service, home, tier.above))


def list_record(
    visit: Visit,
    parent: Council,
    child: Council,
    questions: Sequence[FederationQuestion],
    delegate: str,
    consents: Mapping[bytes, Ballot],
) -> Iterator[tuple[QuestionRow, str | None]]:
    """Yield each question's row, with the name of who voted or agreed for `child`, unless that is `delegate`.

    consents: the result of `map_consents`. The answer to a relay is shown, unless the vote before it had a conflict.
    """
    for question in questions:
        is_from_above = question.vote is not None and question.vote.council != parent.id
        if is_from_above and (tier := find_tier_question(visit.service, child, question.id)):
            yield _build_unstarted_row(visit, tier), None
            continue
        if is_from_above and question.vote and (vote := build_part_vote(visit.service, child, parent, question.vote)):
            is_hers = vote.said is None or vote.delegate == delegate
            yield _build_part_row(visit, question.vote, vote), None if is_hers else vote.delegate
            continue
        assent = find_delegate_assent(visit.service, parent, child, question)
        name = assent.name if assent else None
        if question.vote is not None and (seat := find_own_seat(visit, question.vote, child)) is not None:
            vote = build_seat_vote(visit.service, parent, question.vote, seat)
            name = name if vote.said is None else vote.delegate
        row = build_question_row(visit, parent, question, child)
        above = _find_vote_above(visit, parent, question)
        passed = None if above is None else find_question_behind(visit.service, child, parse_operation_id(above.ballot))
        if (
            above
            and passed is None
            and find_tier_question(visit.service, visit.council, parse_operation_id(above.ballot)) is None
        ):
            row = row._replace(title=above.label)  # Without the vote above, the row has the yes or no to one answer.
        elif question.vote is not None and (
            tier := find_original_question(visit.service, visit.council, question.vote)
        ):
            row = row._replace(obstacle=describe_obstacle(tier, visit.council)[0])
        if question.id in consents and not row.has_conflict:
            row = _add_our_answer(visit, row, parent, child, consents[question.id])
        yield row, None if name == delegate else name


def _build_part_row(visit: Visit, above: Ballot, vote: SeatVote) -> QuestionRow:
    """Return the row of a vote further up, for which the reader's federation adds up its communes' lists."""
    language = visit.names.language
    we_said = language.gettext("nothing") if above.certified else language.gettext("not yet")
    if (shared := vote.shared or vote.later_shared) is not None:
        we_said = describe_sharing(shared, language)
    elif vote.told is not None:
        we_said = translate_choice(vote.told, language)
    return QuestionRow(
        title=find_ballot_title(visit.service, visit.service.councils[above.council], above) or "",
        address=f"{visit.path}/question/{format_operation_id(above.id)}",
        words="",
        is_turn=False,
        marks=[],
        we_said=we_said,
        delegate_did="–" if vote.said is None else translate_choice(vote.said, language),
        is_overruled=vote.verdict == "differs" and not vote.is_lead,
        prevails=vote.says is not None,
    )


def _build_unstarted_row(visit: Visit, tier: TierQuestion) -> QuestionRow:
    row = QuestionRow(
        title=find_ballot_title(visit.service, tier.origin, tier.above) or "",
        address=f"{visit.path}/question/{format_operation_id(tier.above.id)}",
        words="",
        is_turn=False,
        marks=[],
        obstacle=describe_obstacle(tier, visit.council)[0],
    )
    return _add_tier_answers(visit, tier, row, is_open=tier.is_open)


def _has_answer(visit: Visit, asking: Ballot) -> bool:
    """Return whether the reader has answered an endorsement, or her commune has."""
    if own_instruction(visit.council, asking.council, asking.id) is not None:
        return True
    return any(visit.me in one.yes for one in list_proposed_instructions(visit.council, asking.id))
