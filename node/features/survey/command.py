"""Ask the people in several councils for their views."""

from typing import Any

import click

from node.cli.actions.ballot_opening import open_ballot
from node.cli.actions.signing import connect_to_node, unlock_signer
from node.cli.terminal.common_options import in_council, signs_in_council
from node.cli.terminal.context import CommandContext
from node.cli.terminal.formatting import (
    clean_text,
    format_deadline,
    now_ms,
    one_line,
    pluralize,
    print_json,
    print_lines,
    short_id,
)
from node.cli.terminal.selection import pick_council
from node.client import Client
from node.errors import Refused
from node.features.survey.schemas import LocalSurveyVote, SurveyAnswer
from node.parsing.durations import parse_deadline


@click.group("survey", short_help="Ask the people in several councils for their views.")
def command() -> None:
    """Ask the people in several councils for their views.

    A survey covers all the councils that belong to one common council, and shows what they agree on. A survey does not
    decide anything. There are three steps:

    \b
    1. A delegate starts the survey in the common council, with `moot survey ask`.
    2. In each member council, someone puts it to a vote with `moot survey open`.
    3. Each council's delegate reports the result, with `moot survey send`.

    A reported result says how many people gave each answer, without their names.
    """


@command.command("ask", short_help="Start a survey in a common council.")
@click.argument("title")
@click.option("--statement", "statements", multiple=True, metavar="TEXT", help="A statement, such as 'The last bus should wait for the train'. Repeat this option for each statement. A survey needs 2 to 12 statements.")  # fmt: skip
@click.option(
    "--in",
    "within",
    metavar="SPAN",
    default="14d",
    show_default=True,
    help="The time that is allowed for the member councils' answers.",
)
@click.option("--text", metavar="TEXT", help="An explanation that people see before they answer.")
@signs_in_council
def ask(caller: CommandContext, title: str, statements: tuple[str, ...], within: str, text: str | None) -> None:
    """Start a survey in a common council.

    The survey asks the people in all member councils what they think of some statements.

    Arguments:
        TITLE: A name for the survey.

    JSON: the SurveyAnswer.
    """
    named = [" ".join(one.split()) for one in statements]
    if not 2 <= len(set(named)) == len(named) <= 12:
        raise click.UsageError("Give 2 to 12 different statements, each with --statement TEXT.")
    signer, until = unlock_signer(caller), parse_deadline(within, None, now_ms())
    survey = signer.sign("survey.ask", title=" ".join(title.split()), statements=named, until=until, text=text)
    return caller.print_answer(
        signer.client.get(f"{signer.path}/surveys/{survey}", SurveyAnswer),
        f"You asked all member councils. In each of them, a member opens the vote: moot survey open {short_id(survey)} -c COUNCIL",
    )


@command.command("open", short_help="Start your own council's vote on a survey.")
@click.argument("survey")
@click.option("--in", "within", metavar="SPAN", default="3d", show_default=True, help="How long the vote stays open.")
@signs_in_council
def open_(caller: CommandContext, survey: str, within: str) -> None:
    """Let your council's members vote on a survey from the common council.

    Arguments:
        SURVEY: A part of the survey's title, or the first characters of its id.

    JSON:
        ballot: The id of your council's vote.
        survey: The id of the survey.
    """
    from protocol.ids import parse_operation_id
    from protocol.light_client.survey_sums import SurveyStatements, build_survey_question
    from protocol.tellers.ballot_question import BallotQuestion

    signer = unlock_signer(caller, members_only=True)
    found = _pick_survey(signer.client, signer.path, survey, above="true")
    statements = tuple(one.words for one in found.statements)
    asked = SurveyStatements(parse_operation_id(found.survey), found.title or "", statements)
    names = ("proposal", "admit", "remove", "motion", "elect", "committee", "effect", "at", "deadline")
    terms: dict[str, Any] = {
        **dict.fromkeys(names),
        **dict.fromkeys(("settings", "weights", "classes", "shares", "options", "need"), ()),
        **dict.fromkeys(("everybody", "adopt", "hidden"), False),
        "question": BallotQuestion(**build_survey_question(asked)),
        "within": within,
    }
    ballot = open_ballot(signer, asked.title, found.text, terms)
    return caller.print_answer(
        {"ballot": ballot, "survey": found.survey},
        f"Vote opened. Once it is over, your delegate sends the result: moot survey send {short_id(found.survey)}",
    )


@command.command("send", short_help="Send your council's survey result to the common council.")
@click.argument("survey")
@signs_in_council
def send(caller: CommandContext, survey: str) -> None:
    """Send your council's survey result to the common council.

    A result is sent only if at least five people voted. If this computer stores data for several member councils, the
    command does the same for each of them.

    Arguments:
        SURVEY: A part of the survey's title, or the first characters of its id.

    JSON: the SurveyAnswer.
    """
    from protocol.codec import decode
    from protocol.light_client.survey_sums import SumProof
    from protocol.light_client.trace import MAX_TRACE

    signer = unlock_signer(caller)
    found = _pick_survey(signer.client, signer.path, survey)
    path = f"{signer.path}/surveys/{found.survey}"
    votes = signer.client.get(f"{path}/votes", list[LocalSurveyVote])
    for one in votes:
        if one.state == "ready":
            proof = decode(b"".join(signer.client.read(f"{path}/votes/{one.ballot}")), MAX_TRACE)
            signer.sign(
                "survey.sum", ask=found.survey, seat=one.seat, **dict(zip(SumProof._fields, proof, strict=True))
            )
    if not any(one.state in ("ready", "sent") for one in votes):
        reasons = {"unasked": "has not voted on it yet", "open": "is still voting", "few": "had fewer than five votes"}
        why = ", ".join(f"{clean_text(one.name)} {reasons.get(one.state, one.state)}" for one in votes)
        raise Refused("survey-none", f"There is nothing to send: {why or 'no council on this computer has a seat there'}.")  # fmt: skip
    answer = signer.client.get(path, SurveyAnswer)
    return caller.print_answer(answer, _describe(answer))


@command.command("show")
@click.argument("survey")
@in_council
def show(caller: CommandContext, survey: str) -> None:
    """Show a survey's results: what the member councils agree and disagree on.

    Arguments:
        SURVEY: A part of the survey's title, or the first characters of its id.

    JSON: the SurveyAnswer.
    """
    client = connect_to_node(caller)
    found = _pick_survey(client, f"/v1/councils/{pick_council(client, caller.council).council}", survey)
    return caller.print_answer(found, _describe(found))


@command.command("list")
@in_council
def list_(caller: CommandContext) -> None:
    """List the surveys, starting with the newest.

    JSON:
        surveys: A list of SurveyAnswer objects.
    """
    client = connect_to_node(caller)
    found = client.get(f"/v1/councils/{pick_council(client, caller.council).council}/surveys", list[SurveyAnswer])
    if caller.as_json:
        return print_json({"surveys": found})
    return print_lines(
        [f"{short_id(one.survey)}  {one_line(one.title or '(no title)')}, {pluralize(len(one.councils), 'answer')}" for one in found]
        or "There are no surveys. To ask all communes: moot survey ask TITLE --statement TEXT --statement TEXT"
    )  # fmt: skip


@command.command("end")
@click.argument("survey")
@click.option("--back", is_flag=True, help="Withdraw the survey instead, so that no one sees it any more.")
@signs_in_council
def end(caller: CommandContext, survey: str, back: bool) -> None:
    """End a survey that you started.

    Arguments:
        SURVEY: A part of the survey's title, or the first characters of its id.

    JSON: the SurveyAnswer.
    """
    signer = unlock_signer(caller)
    found = _pick_survey(signer.client, signer.path, survey)
    signer.sign("survey.end", ask=found.survey, back=back)
    answer = signer.client.get(f"{signer.path}/surveys/{found.survey}", SurveyAnswer)
    return caller.print_answer(answer, "You withdrew the survey." if back else "The survey is over.")


def _pick_survey(client: Client, path: str, given: str, **query: str) -> SurveyAnswer:
    """Return the survey whose title contains `given`, or whose id starts with it.

    Raise `Refused` if no survey matches, or several do.

    path: the council's path in the API.
    query: further parameters for the request that lists the surveys.
    """
    wanted = given.strip().casefold()
    every = client.get(f"{path}/surveys", list[SurveyAnswer], **query)
    found = [one for one in every if one.survey.startswith(wanted) or wanted in (one.title or "").casefold()]
    if len(found) != 1:
        what = "matches several surveys" if found else "matches no survey"
        raise Refused("survey-unknown", f"{clean_text(given)!r} {what}. Type more of the title, or the id. To see all surveys: moot survey list")  # fmt: skip
    return found[0]


def _describe(found: SurveyAnswer) -> list[str]:
    """Return the lines that show each council's answers to a survey, starting with the most agreed statement."""
    lines = [one_line(found.title or "(no title)", 200), f"  until {format_deadline(found.until)}"]
    for place in found.order:
        statement = found.statements[place]
        differs = " (here communes differ the most)" if place == found.differ else ""
        lines.append(f"{clean_text(statement.words)}{differs}")
        for one in found.councils:
            no, accept, yes = one.sums[place]
            lines.append(f"    {clean_text(one.name)}: {yes} yes, {accept} if need be, {no} no or no answer")
    if found.missing:
        lines.append(f"No answer yet: {', '.join(map(clean_text, found.missing))}")
    return lines
