"""`moot remind`: list ballots with missing votes, and everything else that waits for people with a key here."""

from collections.abc import Container
from typing import Any

import click
import msgspec

from folkmoot.cli.actions.answer_hints import suggest_answer, suggest_command, suggest_vote
from folkmoot.cli.actions.ballots.ballot_phrases import quoted_title
from folkmoot.cli.actions.ballots.ballot_selection import pick_ballot
from folkmoot.cli.actions.federation.endorsement_output import (
    describe_answer_command,
    select_actionable,
    show_endorsements,
)
from folkmoot.cli.actions.federation.endorsements import fetch_labels, list_endorsements
from folkmoot.cli.actions.federation.missing_answers import MissingAnswers, list_missing_answers
from folkmoot.cli.actions.federation.reviews import show_reviews
from folkmoot.cli.actions.open_questions import list_local_signers
from folkmoot.cli.actions.page_urls import find_ballot_url, find_page_url
from folkmoot.cli.actions.pending_items import can_vote, list_due_assents, list_unanswered_reviews
from folkmoot.cli.actions.signing import connect_to_node
from folkmoot.cli.terminal.advice import make_pasteable
from folkmoot.cli.terminal.common_options import in_council
from folkmoot.cli.terminal.context import CommandContext
from folkmoot.cli.terminal.formatting import (
    clean_text,
    format_deadline,
    format_end,
    format_time_left,
    indent,
    one_line,
    pluralize,
    print_json,
    print_lines,
    short_id,
)
from folkmoot.cli.terminal.page_terms import use_page_terms
from folkmoot.cli.terminal.reader_language import terminal_reader
from folkmoot.cli.terminal.selection import council_argument, pick_council
from folkmoot.client import Client
from folkmoot.errors import Refused
from folkmoot.views.messages.ballots.ballot_status import describe_ballot_status
from folkmoot.views.messages.ballots.missing_voters import list_missing_voters
from folkmoot.views.messages.federation.delegate_wording import name_voter
from folkmoot.views.messages.rule_versions import join_english_names
from folkmoot.views.schemas import CouncilLine, MemberAnswer, PersonAnswer
from folkmoot.views.schemas.ballots import BallotAnswer, BallotLine
from folkmoot.views.schemas.endorsements import EndorsementsAnswer


@click.command("remind", short_help="Show who has not voted yet, and draft a reminder for them.")
@click.argument("ballot", required=False)
@in_council
def command(caller: CommandContext, ballot: str | None) -> None:
    """Show who has not voted yet, and draft a reminder for them.

    The command first lists the votes that are in progress, also those of a federation that a commune's members can
    answer. It then lists everything else that is waiting for you, such as motions and requests to join. By default, it
    covers all your councils.

    Arguments:
        BALLOT: The title of one vote, or the first characters of its id, if you want to see only that vote.

    JSON:
        ballots: The open votes, as a list of objects with the fields below.
        above: The votes of federations that a commune's members can answer, with the same fields.
        assents: The motions and requests to join, as a list of Finding objects.
        endorsements: The texts that need approval, as one EndorsementsAnswer object.
        reviews: The texts with open questions, as a list of ReviewAnswer objects.
    Each object in the list `ballots` has these fields:
        ballot, title, deadline: The vote's id, title and deadline.
        here: The members who use this computer and have not voted.
        missing: Everyone who has not voted, as a list of PersonAnswer objects.
        text: The reminder to send. It is empty if no one is missing, or if the vote is not open.
    Each object in the list `above` also has these fields:
        council, council_name: The id and the name of the commune.
    """

    client = connect_to_node(caller)
    if ballot is None and caller.council is None:
        lines = _list_relevant_councils(client)
    else:
        lines = [pick_council(client, caller.council)]
    keystore = caller.keystore()
    people = [keystore.person(caller.name)] if caller.name is not None else keystore.people()
    local_names = {person.person: person.name for person in people}
    reminders = []
    above = []
    voters: dict[str, str] = {}
    for line in lines:
        path = f"/v1/councils/{line.council}"
        ids, unanswered = _find_votes(client, line, ballot)
        above += [_build_reminder_above(client, line, one, local_names) for one in unanswered]
        roll = client.get(f"{path}/roll", list[MemberAnswer]) if ids else []
        members = {member.membership for member in roll if not member.absent}
        local_members = list_local_signers(client, line, local_names, roll) if ids else {}
        answers = [client.get(f"{path}/ballots/{id}", BallotAnswer) for id in ids]
        if ballot is not None and answers and not answers[0].takes_votes and not caller.as_json:
            return _print_state(answers[0])
        pages = [find_ballot_url(client, line.council, answer.ballot) for answer in answers]
        voters |= {answer.ballot: name_voter(answer.federation) for answer in answers}
        reminders += [
            _build_reminder(answer, line, local_members, members, page)
            for answer, page in zip(answers, pages, strict=True)
        ]
    assents = []
    endorsements = None
    questions = []
    if ballot is None:
        assents = list(list_due_assents(client, people, {line.council for line in lines}))
        actionable = [select_actionable(list_endorsements(client, line.council)) for line in lines]
        endorsements = EndorsementsAnswer(
            [text for part in actionable for text in part.waits], [text for part in actionable for text in part.asked]
        )
        questions = [review for line in lines for review in list_unanswered_reviews(client, line.council)]
    if caller.as_json:
        return print_json(
            {
                "ballots": reminders,
                "above": above,
                "assents": assents,
                "endorsements": endorsements,
                "reviews": questions,
            }
        )
    if not reminders and not above:
        print_lines("No vote is open.")
    for reminder in reminders:
        _print_reminder(reminder, voters[reminder["ballot"]])
    for reminder in above:
        _print_reminder(reminder, is_above=True)
    for finding in assents:
        print_lines(use_page_terms(finding.message))
        if finding.advice:
            print_lines(make_pasteable(f"  {finding.advice}"))
    if endorsements is not None and (endorsements.waits or endorsements.asked):
        show_endorsements(endorsements, fetch_labels(client))
    show_reviews(questions)
    return None


def _list_relevant_councils(client: Client) -> list[CouncilLine]:
    """Return the councils that have members, and that this node still keeps up to date.

    If there are none, return the only council on this node, or raise `Refused`.
    """

    lines = [line for line in client.get("/v1/councils", list[CouncilLine]) if line.current and line.members]
    return lines or [pick_council(client, None)]


def _find_votes(client: Client, line: CouncilLine, query: str | None) -> tuple[list[str], list[MissingAnswers]]:
    """Return the ids of a council's own open ballots, and the votes above it; or only those that `query` names."""

    if query is None:
        return _list_votable_ballots(client, line), list_missing_answers(client, line.council)
    try:
        return [pick_ballot(client, line.council, query)], []
    except Refused:
        if above := list_missing_answers(client, line.council, query):
            return [], above
        raise


def _build_reminder_above(
    client: Client, line: CouncilLine, unanswered: MissingAnswers, local_names: dict[str, str]
) -> dict[str, Any]:
    """Do as `_build_reminder` for a vote above the commune `line`. local_names: `did:key` -> the name of a key here."""

    vote, end, members, turn = unanswered
    text = ""
    if turn is not None:
        page = find_page_url(client, line.council, turn.page)
        how = page or suggest_command(turn, f" -c {council_argument(client, line.council)}")
        listed = ", ".join(one_line(member.name, 30) for member in members)
        text = (
            f"{one_line(vote.origin or vote.council_name)} asks {one_line(line.name)} about {quoted_title(vote.title)} "
            f"until {format_deadline(end)}. Still to answer: {listed}. To answer: {how}"
        )
    return {
        "ballot": vote.id,
        "council": line.council,
        "council_name": line.name,
        "title": vote.title,
        "deadline": end,
        "here": [local_names[member.person] for member in members if member.person in local_names],
        "missing": [msgspec.convert(member, PersonAnswer, from_attributes=True) for member in members],
        "text": text,
    }


def _list_votable_ballots(client: Client, line: CouncilLine) -> list[str]:
    """Return the ids of the ballots of the council `line` in which members can vote."""

    ballots = client.get(f"/v1/councils/{line.council}/ballots", list[BallotLine])
    # No one votes if lots are drawn.
    return [ballot.ballot for ballot in ballots if ballot.takes_votes and not ballot.drawn]


def _build_reminder(
    answer: BallotAnswer,
    line: CouncilLine,
    local_members: dict[str, str],
    members: Container[str | None],
    page: str | None,
) -> dict[str, Any]:
    """Return who has not voted in a ballot yet, and a message to send them, in the form that `--json` prints.

    line: the ballot's council.
    local_members: membership id -> name, for the voters who have a key on this computer.
    members: the ids of the current memberships, without members who are away, since no one waits for them.
    page: the web address at which phones vote, if there is one.
    """

    uncast = [vote for vote in list_missing_voters(answer) if vote.voter.membership in members]
    missing = [vote.voter for vote in uncast]
    # A council answers an endorsement itself; its delegate does not.
    eligible = [vote.voter.membership for vote in uncast if can_vote(vote) and answer.endorsement is None]
    undelegated = [
        vote.voter.name for vote in uncast if not can_vote(vote) and answer.endorsement is None and not answer.hidden
    ]
    return {
        "ballot": answer.ballot,
        "title": answer.title,
        "deadline": answer.deadline,
        "here": [local_members[membership] for membership in eligible if membership in local_members],
        "missing": missing,
        "text": _format_message(answer, line, [person.name for person in missing], undelegated, page)
        if missing and answer.takes_votes
        else "",
    }


def _format_message(
    answer: BallotAnswer, line: CouncilLine, names: list[str], undelegated: list[str], page: str | None
) -> str:
    """Return a reminder to send to the voters (`names`) who have not voted yet.

    undelegated: the member councils among them that have no delegate.
    page: the address at which phones vote.
    """

    voting_body = (
        one_line(line.name) if answer.committee is None else f"{one_line(answer.committee)} ({one_line(line.name)})"
    )
    listed = ", ".join(one_line(name, 30) for name in names)
    instructions = f"To vote: {page or suggest_vote(answer)}"
    if answer.endorsement is not None:
        instructions = describe_answer_command(answer.endorsement)
    elif undelegated:
        council_names = ", ".join(one_line(name, 30) for name in undelegated)
        how = answer.question.how
        command = suggest_answer(f"moot mandate instruct {short_id(answer.ballot)} {how}", answer.ballot, how)
        instructions += f". No delegate can vote for {council_names}, so its members decide its vote: {command}"
    return (
        f"{voting_body} {'is voting on' if answer.endorsement is None else 'asks'} {quoted_title(answer.title)} "
        f"{format_end(answer)}. Still to vote: {listed}. {instructions}"
    )


def _print_state(answer: BallotAnswer) -> None:
    print_lines(f"{quoted_title(answer.title)} is not open, so there is no one to remind.")
    print_lines(f"  {clean_text(str(describe_ballot_status(answer, terminal_reader())))}")
    print_lines(f"  To see it: moot ballot show {short_id(answer.ballot)}")


def _print_reminder(reminder: dict[str, Any], voter: str = "member", *, is_above: bool = False) -> None:

    missing = reminder["missing"]
    time_left = format_time_left(reminder["deadline"])
    heading = f"{quoted_title(reminder['title'])} {'is over' if time_left == 'over' else f'ends {time_left}'}"
    if is_above:
        heading += f" for {one_line(reminder['council_name'])}"
    if not missing:
        # Members are no longer asked once their commune has decided.
        print_lines(f"{heading}: {'no one is still asked for an answer' if is_above else 'everyone has voted'}.")
        return
    local_names = reminder["here"]
    verb = "uses" if len(local_names) == 1 else "use"
    local_note = f" This includes {join_english_names(local_names)}, who {verb} this computer." if local_names else ""
    print_lines(f"{heading}: {pluralize(len(missing), f'{voter} has', f'{voter}s have')} not voted.{local_note}")
    print_lines("  A reminder that you can send:")
    print_lines(make_pasteable(indent(reminder["text"], 4)))
