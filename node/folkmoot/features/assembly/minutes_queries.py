"""Build the minutes of an assembly: the invitation, every vote on each item, and who took part."""

from collections.abc import Iterator, Sequence
from typing import NamedTuple

from folkmoot.engine.councils.visitor_view import CouncilSource
from folkmoot.features.assembly import queries
from folkmoot.features.assembly.agenda_messages import describe_election, describe_terms
from folkmoot.features.assembly.messages import (
    VOTE_LABELS,
    ResultText,
    describe_item,
    describe_notice,
    describe_result,
    format_time,
)
from folkmoot.features.assembly.minutes_messages import (
    AssemblyMinutes,
    CountedVote,
    ItemMinutes,
    TextMinutes,
    VoteMinutes,
)
from folkmoot.features.assembly.notice_queries import has_missed_notice
from folkmoot.features.assembly.queries import ItemStatus
from folkmoot.features.assembly.round_queries import get_vote_state, list_office_changes
from folkmoot.features.assembly.share_messages import add_shares, count_answers, describe_share_changes, format_counts
from folkmoot.formats.i18n.languages import Language
from folkmoot.formats.parsing.dates import today
from folkmoot.formats.parsing.elections import is_election
from folkmoot.formats.parsing.opened_ballots import opens_election
from folkmoot.views.messages.ballots.ballot_outcomes import describe_late_end
from folkmoot.views.messages.ballots.ballot_status import describe_ballot_status
from folkmoot.views.messages.ballots.count_rounds import describe_count
from folkmoot.views.messages.ballots.shown_question import build_shown_question
from folkmoot.views.messages.ballots.vote_counts import format_choice
from folkmoot.views.messages.motions.effect_lines import list_row_lines
from folkmoot.views.messages.motions.effect_wording import word_entry
from folkmoot.views.messages.people import PeopleNames
from folkmoot.views.messages.reader_context import Reader
from folkmoot.views.queries.ballots.ballot_results import build_result_line, find_counted_votes, find_epoch_effect
from folkmoot.views.queries.ballots.ballot_texts import build_pinned_text
from folkmoot.views.queries.ballots.ballots import build_ballot_line, build_question
from folkmoot.views.queries.ballots.turnout import count_share_turnout
from folkmoot.views.queries.outcomes.late_ends import find_late_end
from folkmoot.views.queries.tellers.seals import compute_ballot_seal, compute_council_seal
from folkmoot.views.schemas.ballots import PinnedText
from folkmoot_protocol.council.assembly.assemblies import Assembly
from folkmoot_protocol.council.assembly.charter_rules import AssemblyRules
from folkmoot_protocol.council.assembly.item_ballot import ItemBallot
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.voting.decision_record import read_decision
from folkmoot_protocol.ids import Membership, format_operation_id


class MinutesSource(NamedTuple):
    """The council whose minutes are built, and their reader.

    off, held: why the tellers cannot count now, as `describe_ballot_status` takes them.
    """

    service: CouncilSource
    council: Council
    names: PeopleNames
    reader: Reader
    off: bool = False
    held: bool = False


def build_minutes(
    source: MinutesSource, assembly: Assembly, without: frozenset[bytes] = frozenset(), item: int | None = None
) -> AssemblyMinutes:
    """Build the minutes of an assembly, even while it is in progress.

    without, item: the members who are excluded from voting on an item, and that item's position in the agenda. The
        minutes then also give its result without them.
    """
    council = source.council
    reader = source.reader
    rules = queries.get_rules(council, assembly)
    notice = queries.build_notice(council, assembly)
    items = [
        _build_item(source, assembly, status, without if status.place == item else frozenset())
        for status in queries.list_items(source.service, council, assembly)
    ]
    seals = sorted({compute_ballot_seal(council, vote) for vote in assembly.votes.values() if vote.final is not None})
    seal_note = reader.language.gettext(
        "The counting computers changed during the assembly. To check the proof, type all of these seals."
    )
    warning = _describe_obstacle(source, assembly, is_noticed=notice.at is not None)
    return AssemblyMinutes(
        when=format_time(assembly.body.begins, reader),
        where=queries.load_place(source.service, council, assembly),
        warning=warning,
        unconfirmed=_describe_missing_confirmation(source, assembly) if notice.at is None else "",
        notice="" if notice.at is None else describe_notice(assembly.body.begins, notice.at, rules, reader),
        chairs=_describe_chairs(source, assembly, is_held=not warning),
        attendance=_describe_attendance(items, reader.language),
        span=_describe_span(source, assembly),
        items=items,
        seals=seals or [compute_council_seal(council)],
        seal_note=seal_note if len(seals) > 1 else "",
    )


def _describe_obstacle(source: MinutesSource, assembly: Assembly, *, is_noticed: bool) -> str:
    """Say that an assembly was cancelled, has not begun, or was not called in time. Otherwise empty."""
    language = source.reader.language
    stage = queries.get_stage(assembly, source.service.clock())
    if stage == "cancelled":
        return language.gettext("This assembly was cancelled, and decided nothing.")
    if stage == "called":
        return language.gettext("This assembly has not begun yet.")
    if is_noticed:
        return ""
    return language.gettext("The invitation was not confirmed in time, so this assembly could not decide anything.")


def _describe_missing_confirmation(source: MinutesSource, assembly: Assembly) -> str:
    """Say that an assembly which has begun is unconfirmed, unless the log shows that its invitation came too late."""
    now = source.service.clock()
    if queries.get_stage(assembly, now) in ("called", "cancelled") or has_missed_notice(source.council, assembly, now):
        return ""
    return source.reader.language.gettext("This assembly is unconfirmed.")


def _describe_chairs(source: MinutesSource, assembly: Assembly, *, is_held: bool) -> str:
    language = source.reader.language
    name = source.names.person(assembly.caller).name
    chairs = [source.names.person(chair).name for chair in queries.list_acting_chairs(source.council, assembly)]
    if not chairs or not is_held:
        return language.gettext("%(name)s has called this assembly.", name=name)
    return language.gettext(
        "%(name)s called the assembly. In the chair: %(people)s.", name=name, people=language.format_list(chairs)
    )


def _describe_span(source: MinutesSource, assembly: Assembly) -> str:
    """Say when the first vote was opened, and when the last one ended. Empty without votes, and while one is open."""
    votes = [vote for vote in assembly.votes.values() if vote.accepted()]
    ends = [_find_end(source, vote) for vote in votes]
    if not votes or None in ends:
        return ""
    return source.reader.language.gettext(
        "Voting began on %(first)s. The last vote ended on %(last)s.",
        first=format_time(min(_get_start(source.council, vote) for vote in votes), source.reader),
        last=format_time(max(filter(None, ends)), source.reader),
    )


def _get_start(council: Council, ballot: ItemBallot) -> int:
    """Return when a vote began, in ms. A chair cannot date this before the time at which a teller accepted the vote."""
    return max(council.time_of(ballot.id), min(map(council.time_of, ballot.accepts), default=0))


def _find_end(source: MinutesSource, ballot: ItemBallot) -> int | None:
    """Return when a vote ended, in ms, or None if it has not. One that was withdrawn ends before its deadline."""
    if ballot.final is None and not ballot.withdrawn():
        return None
    if (late_end := find_late_end(ballot)) is not None:
        return late_end
    deadline = ballot.get_end(ballot.current, source.service.clock())
    closes = [close.at for close in ballot.current.closes.values()] if ballot.withdrawn() else []
    return min(deadline, max(closes, default=deadline))


def find_text(source: MinutesSource, version: bytes | None) -> PinnedText | None:
    """Return a version of a text with its title and author, or None if `version` is None."""
    return None if version is None else build_pinned_text(source.service, source.council, source.names, version)


def describe_vote(source: MinutesSource, ballot: ItemBallot) -> ResultText:
    """Describe the result of a vote on an agenda item, or the vote's state if it has no valid result."""
    line = build_result_line(source.council, source.names, ballot)
    language = source.reader.language
    result = ResultText("")
    if line is not None:
        result = add_shares(describe_result(line, ballot, source.names, language), ballot, line, language)
        changes = describe_share_changes(source.council, source.names, ballot, language)
        result = result._replace(turnout=f"{result.turnout} {changes}".strip())
        if line.waits:
            note = language.gettext("It only comes into force once enough of our communes agree.")
            result = result._replace(turnout=f"{note} {result.turnout}")
        if line.lapsed is None:
            return result
    ballot_line = build_ballot_line(source.service, source.council, source.names, ballot)
    status = describe_ballot_status(ballot_line, source.reader, off=source.off, held=source.held)
    if ballot_line.overtime:  # The big screen has little room in its headline.
        return ResultText(status.words, " ".join(status.more))
    return result._replace(headline=str(status))


def _build_item(
    source: MinutesSource, assembly: Assembly, status: ItemStatus, without: frozenset[bytes]
) -> ItemMinutes:
    language = source.reader.language
    rules = queries.get_rules(source.council, assembly)
    results = [vote for vote in status.votes if get_vote_state(source.service, source.council, vote) == "decided"]
    if results and status.state in ("no quorum", "declined"):  # A further vote without a result changes nothing.
        status = status._replace(shown=results[-1], state="decided")
    rounds = [_build_vote(source, assembly, status, vote) for vote in status.votes]
    is_question = rules.find_majority(status.item.how) is not None
    votes = next((one.votes for one in rounds if one.is_shown and is_question and not one.is_secret), [])
    people = {member for vote in votes for member in (vote.member, vote.signer)}
    without = frozenset(member for member in without if member in people or member in source.council.head.members)
    terms = describe_terms(status.item, source.names, language)
    if status.item.barred and not all(vote.secret for vote in status.votes):
        terms += " " + language.gettext("They could only choose “Abstention”.")
    named_people = [(format_operation_id(member), source.names.person(member).name) for member in people]
    named_people.sort(key=lambda person: (person[1].casefold(), person[0]))
    return ItemMinutes(
        number=status.place + 1,
        title=status.title,
        needs=_describe_needs(status, rules, language),
        terms=terms,
        is_election=status.item.office is not None,
        rounds=rounds,
        elected=_describe_outcome_of_election(source, assembly, status),
        winners=[source.names.person(winner).name for winner in _list_elected(source, status)],
        texts=_list_texts(source, status),
        without=_describe_result_without(source, rules, status, votes, without) if without and votes else None,
        people=named_people,
        changes=[*_list_changes(source, status)],
    )


def _list_changes(source: MinutesSource, status: ItemStatus) -> Iterator[list[str]]:
    language = source.reader.language
    for _, entry in filter(None, (find_epoch_effect(source.council, vote) for vote in status.votes)):
        if (wording := word_entry(source.service, source.council, source.names, entry)) is not None:
            yield [language.gettext("Decided: %(title)s", title=wording.title), *list_row_lines(wording.rows, language)]


def _describe_needs(status: ItemStatus, rules: AssemblyRules, language: Language) -> str:
    """Describe the majority that an item needs, or the office that it fills."""
    words = describe_item(status.item, rules, language)
    if rules.find_majority(status.item.how) is not None:
        return language.gettext("Required: %(words)s.", words=words)
    if status.votes and all(opens_election(vote.body) for vote in status.votes):
        rule = language.gettext("A candidate needs more yes than no. Among those, the most yes votes win.")
        return f"{words}. {rule}"
    return f"{words}."


def _describe_outcome_of_election(source: MinutesSource, assembly: Assembly, status: ItemStatus) -> str:
    """Say whom all rounds of an election have elected, and who had the role afterwards. Empty for other items."""
    council = source.council
    language = source.reader.language
    progress = status.progress
    if progress is None or progress.item.office is None:
        return ""
    if progress.winners:
        return describe_election(
            council, source.names, progress, list_office_changes(council, assembly, progress), language
        )
    processed = [find_epoch_effect(council, vote) for vote in status.votes]
    if status.state in ("sent", "open", "counting") or not any(processed):
        return ""
    holders = council.branch.links[max(one[0] for one in processed if one)].offices.get(progress.item.office, ())
    if not holders:
        return language.gettext("The role was not filled.")
    people = language.format_list([source.names.person(holder).name for holder in holders])
    return language.gettext("Nothing changed. In this role after the election: %(people)s.", people=people)


def _list_texts(source: MinutesSource, status: ItemStatus) -> list[TextMinutes]:
    """List the versions that were voted on under an item, that of its result first.
    Without a vote, the announced one.
    """
    language = source.reader.language
    announced = status.item.version
    first = announced if status.shown is None else status.shown.adopts
    texts = []
    for version in filter(None, dict.fromkeys([first, *(vote.adopts for vote in status.votes)])):
        votes = [vote for vote in status.votes if vote.adopts == version]
        effects = [processed[1]["kind"] for vote in votes if (processed := find_epoch_effect(source.council, vote))]
        states = {get_vote_state(source.service, source.council, vote) for vote in votes}
        outcome = ""
        if "adopt" in effects:
            outcome = language.gettext("The assembly approved the following text.")
        elif states and states <= {"decided", "no quorum", "declined"}:
            outcome = language.gettext("The assembly did not approve the following text.")
        text = build_pinned_text(source.service, source.council, source.names, version)
        texts.append(TextMinutes(text, outcome, None if version == announced else find_text(source, announced)))
    return texts


def _list_elected(source: MinutesSource, status: ItemStatus) -> Sequence[bytes]:
    """List the members who took office by the votes on an item."""
    if status.progress is not None:
        return status.progress.winners
    processed = None if status.shown is None else find_epoch_effect(source.council, status.shown)
    return processed[1]["members"] if processed is not None and processed[1]["kind"] == "office" else ()


def _build_vote(source: MinutesSource, assembly: Assembly, status: ItemStatus, ballot: ItemBallot) -> VoteMinutes:
    result = describe_vote(source, ballot)
    count = []
    if ballot.final is not None and ballot.body.question.options and not result.figures:
        question = build_question(build_shown_question(source.names, ballot), len(ballot.roll))
        count = describe_count(question, read_decision(ballot.final.record).get("result"), source.reader.language)
    return VoteMinutes(
        _get_label(source, status, ballot),
        result,
        " ".join(count),
        find_text(source, ballot.adopts),
        _describe_opening(source, assembly, ballot),
        _list_votes(source, ballot),
        ballot.secret,
        ballot.body.again is not None,
        ballot is status.shown,
    )


def _describe_attendance(items: Sequence[ItemMinutes], language: Language) -> str:
    """Say how many members took part in at least one vote, and how many of them only through a proxy."""
    votes = [vote for item in items for one in item.rounds for vote in one.votes]
    people = {vote.member for vote in votes}
    present = {vote.member for vote in votes if not vote.proxy}
    if not people:
        return ""
    return language.gettext(
        "Members who took part in at least one vote: %(number)s. Of these, only through someone else: %(others)s.",
        number=language.number(len(people)),
        others=language.number(len(people - present)),
    )


def _get_label(source: MinutesSource, status: ItemStatus, ballot: ItemBallot) -> str:
    """Return what tells a vote from the others on its item. Only a vote that has or can get a result is a round."""
    language = source.reader.language
    if len(status.votes) < 2:
        return ""
    if get_vote_state(source.service, source.council, ballot) in ("no quorum", "declined"):
        return language.gettext("A vote that did not count:")
    if ballot.earlier is not None and status.item.seats:
        return language.gettext("Round %(number)s:", number=ballot.earlier.step + 1)
    if status.shown is None or ballot is status.shown:
        return ""
    is_later = status.votes.index(ballot) > status.votes.index(status.shown)
    return language.gettext("A later vote:") if is_later else language.gettext("An earlier vote:")


def _describe_opening(source: MinutesSource, assembly: Assembly, ballot: ItemBallot) -> str:
    """Say who opened a vote and when, and when it ended."""
    reader = source.reader
    start = _get_start(source.council, ballot)
    end = _find_end(source, ballot)
    language = reader.language
    name = source.names.person(ballot.opener).name
    sentences = [language.gettext("%(name)s opened the vote on %(time)s.", name=name, time=format_time(start, reader))]
    if today(start, language.zone) > today(assembly.body.begins, language.zone):
        sentences.append(language.gettext("That was after the day of the assembly."))
    if ballot.current.number:
        sentences.append(language.gettext("Voting was extended, because counting computers were off, busy or cut off."))
    if late_end := describe_late_end(find_late_end(ballot), language):
        sentences += late_end
    elif end is not None and today(end, language.zone) == today(start, language.zone):
        sentences.append(language.gettext("It ended at %(hour)s.", hour=language.hour(end)))
    elif end is not None:
        sentences.append(language.gettext("It ended on %(time)s.", time=format_time(end, reader)))
    elif ballot.accepted():
        deadline = format_time(ballot.get_end(ballot.current, source.service.clock()), reader)
        sentences.append(language.gettext("Its deadline: %(time)s.", time=deadline))
    return " ".join(sentences)


def _list_votes(source: MinutesSource, ballot: ItemBallot) -> list[CountedVote]:
    """List the counted votes on an agenda item, sorted by the voter's name. Empty until the ballot has a result."""
    question = build_shown_question(source.names, ballot)
    votes = []
    shares = ballot.list_shares() if ballot.of != "heads" or count_share_turnout(ballot, ()) else {}
    for id, cast in (find_counted_votes(ballot) or {}).items():
        signer = ballot.now(Membership(ballot.cast(id).voter))
        proxy = "" if signer == cast.voter else source.names.person(signer).name
        label = VOTE_LABELS.get("abstain" if is_election(question) and not cast.choice else str(cast.choice))
        choice_text = ""
        if not ballot.secret:
            choice_text = (
                source.reader.language.gettext(label)
                if label
                else format_choice(question, cast.choice, source.reader.language)
            )
        member = Membership(cast.voter)
        votes.append(
            CountedVote(
                format_operation_id(member),
                member,
                signer,
                source.names.person(member).name,
                proxy,
                cast.choice,
                choice_text,
                source.reader.language.number(shares[ballot.place(member)]) if shares else "",
            )
        )
    return sorted(votes, key=lambda vote: vote.name.casefold())


def _describe_result_without(
    source: MinutesSource, rules: AssemblyRules, status: ItemStatus, votes: list[CountedVote], without: frozenset[bytes]
) -> str | None:
    """Describe what the result of the vote on an agenda item is if some members' votes are left out.

    None if the item was not a yes/no question.

    without: these members, such as the board in the vote on its own work. Votes that they cast as proxies are left out
        too.
    """
    language = source.reader.language
    majority = rules.find_majority(status.item.how)
    if majority is None or status.shown is None:
        return None
    remaining = {
        vote.member: vote.choice for vote in votes if vote.member not in without and vote.signer not in without
    }
    counts = count_answers(status.shown, remaining, without)
    is_approved = all(count.is_met(majority) for count in counts.values())
    result = language.gettext("Approved.") if is_approved else language.gettext("Rejected.")
    if status.state == "no quorum":  # Those who are left out still count as present, so the turnout stays the same.
        result = language.gettext("Too few took part, so there is no result.")
    elif is_approved and (line := build_result_line(source.council, source.names, status.shown)) and line.lapsed:
        result = describe_vote(source, status.shown).headline
    return language.gettext(
        "Without %(people)s: %(figures)s. %(result)s",
        people=language.format_list(sorted(source.names.person(member).name for member in without)),
        figures=format_counts(counts, language),
        result=result,
    )
