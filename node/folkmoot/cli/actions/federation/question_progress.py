"""Print where a federation's question stands: its stages, and each commune's answer. Pipes get none of this."""

import sys
from typing import Final, NamedTuple

from folkmoot.cli.terminal.formatting import format_end, one_line, pluralize, print_lines, short_id
from folkmoot.cli.terminal.reader_language import terminal_language
from folkmoot.cli.terminal.selection import council_argument
from folkmoot.client.connection import Client
from folkmoot.errors import Refused
from folkmoot.views.messages.ballots.ballot_ends import describe_early_end
from folkmoot.views.messages.ballots.ballot_outcomes import describe_late_end
from folkmoot.views.messages.federation.delegate_wording import adapt_language
from folkmoot.views.messages.outcomes import describe_setback, label_stage
from folkmoot.views.schemas.endorsements import EndorsementAnswer
from folkmoot.views.schemas.federation_state import QuestionProgress
from folkmoot.views.schemas.upward_proposals import UpwardProposalAnswer

_MARKS: Final = {"agreed": "○", "answered": "○", "replaced": "✗", "refused": "✗", "lapsed": "✗"}
_ANSWERS: Final = {
    "yes": "✓ yes",
    "no": "✗ no",
    "too few": "✗ too few",
    "abstain": "– abstain",
    "deciding": "○ not yet",
    "silent": "○ missing",
    "not asked": "○ not asked",
}


def fetch_progress(client: Client, home: str, id: str, *, exact: bool = False) -> QuestionProgress | None:
    """Return where a question above the council `home` stands. None in a pipe, or if the node cannot tell.

    exact: whether `id` stands for just that version.
    """
    if not sys.stdout.isatty():
        return None
    try:
        return client.get(f"/v1/councils/{home}/asked/{id}/progress", QuestionProgress, exact=exact or None)
    except Refused as refused:
        if refused.rule != "unknown-operation":
            raise
        return None


def format_stages(progress: QuestionProgress) -> str:
    """Return a line such as `✓ Proposed ─ ✓ Delegates ─ ● Communes ─ ○ In force`."""
    stage = progress.stage
    is_asked = progress.endorsement is not None
    outcome = f"{_MARKS.get(stage, '✓')} {label_stage(stage, progress.setback, terminal_language())}"
    if stage in ("delegates", "voting"):
        steps = ["● Delegates", *(["○ Communes", "○ In force"] if progress.needs_communes else ["○ Decided"])]
    elif stage == "communes":
        steps = ["✓ Delegates", "● Communes", "○ In force"]
    elif stage in ("refused", "lapsed"):
        steps = [*(["✓ Delegates"] if is_asked else []), outcome]
    elif stage == "in force" and progress.endorsement and progress.endorsement.ending:
        steps = ["✓ Delegates", "✓ Communes", "✓ Ended"]
    else:
        steps = ["✓ Delegates", *(["✓ Communes"] if is_asked else []), outcome]
    return " ─ ".join(["✓ Proposed", *steps])


def show_stages(progress: QuestionProgress, home: str | None = None) -> None:
    """Print the stages, and what the present one waits for.

    home: the name of the council whose deadline this is, if the ballot's own was printed too.
    """
    print_lines(["", f"  {format_stages(progress)}"])
    if progress.setback is not None:
        language = adapt_language(terminal_language(), federation="")
        print_lines(f"  {one_line(describe_setback(progress.setback, language), 400)}")
    print_lines(f"  {sentence}" for sentence in describe_late_end(progress.late_end, terminal_language()))
    if progress.all_answered:
        print_lines(f"  {describe_early_end(terminal_language(), endorsing=progress.stage == 'communes')}")
    elif progress.deadline is not None:
        lead = "Open" if home is None else f"{one_line(home)} can answer"
        print_lines(f"  {lead} {format_end(progress)}", dim=True)
    if progress.stage == "delegates":
        agreed = ", ".join(map(one_line, progress.agreed)) or "no one"
        print_lines(f"  Agreed so far: {agreed}. It takes {progress.needed}.", dim=True)


class UpwardCourse(NamedTuple):
    """What has become of a version that was sent to a council above.

    progress: where its copy stands, if that is known.
    council_label: the name of its own council in suggested commands.
    """

    text: UpwardProposalAnswer
    progress: QuestionProgress | None
    council_label: str


def fetch_upward_texts(client: Client, council: str, proposal: str) -> list[UpwardProposalAnswer]:
    """Return the versions of a proposal that were sent to a council above."""
    texts = client.get(f"/v1/councils/{council}/upward-proposals", list[UpwardProposalAnswer])
    return [text for text in texts if text.proposal == proposal]


def fetch_upward_courses(client: Client, council: str, proposal: str) -> list[UpwardCourse]:
    """Return `fetch_upward_texts` with the stages of their copies. Empty in a pipe."""
    if not sys.stdout.isatty():
        return []
    courses = []
    for text in fetch_upward_texts(client, council, proposal):
        copy = text.last_copy
        progress = None
        if copy is not None and copy.used_in is not None:
            progress = fetch_progress(client, council, copy.used_in, exact=True)
        elif copy is not None and not (text.amends or text.has_left or copy.is_passing or copy.withdrawn):
            progress = fetch_progress(client, council, copy.version, exact=True)
        courses.append(UpwardCourse(text, progress, council_argument(client, council)))
    return courses


def show_upward_course(course: UpwardCourse) -> None:
    """Print how far a text has come above, indented for the place below its title."""
    text = course.text
    purpose = "A suggestion for a text of" if text.amends else "Proposed to"
    print_lines(f"  {purpose} {one_line(text.destination_name)}. {describe_upward_course(text)}")
    if text.amends:
        print_lines(f"  To read that text: moot show {short_id(text.amends)} -c {course.council_label}")
    if (copy := text.last_copy) is None:
        return
    if text.withdrawn_at and not copy.withdrawn:
        print_lines("  It was withdrawn here, but its copy was not.")
    if text.has_left:
        print_lines("  We no longer take part there.")
        return
    if course.progress is not None:
        show_stages(course.progress)
    if copy.same_title:
        print_lines("  The communes were later asked about a text with the same title.")
        print_lines(f"  To see what came of it: moot show {short_id(copy.same_title)} -c {course.council_label}")
    elif copy.amended_in:
        print_lines(f"  To read the amended text: moot show {short_id(copy.version)} -c {course.council_label}")


def show_own_suggestions(client: Client, council: str, version: str) -> None:
    """Print the changes that the members of `council` suggest for a version above, and how far each has come."""
    texts = client.get(f"/v1/councils/{council}/upward-proposals", list[UpwardProposalAnswer])
    suggestions = [(one.by.name, one) for one in texts if one.amends == version and one.by is not None]
    print_lines(["", "Our suggestions:"] if suggestions else [])
    for name, one in suggestions:
        print_lines(f"  By {one_line(name)}. {describe_upward_course(one)}")
        print_lines(f"    To read it: moot show {short_id(one.proposal)} -c {council_argument(client, council)}")


def describe_upward_course(text: UpwardProposalAnswer) -> str:
    """Say how far a text has come, such as `It was taken up to Valley, word for word.`"""
    if (copy := text.last_copy) is None:
        return (
            "It has not been taken up yet."
            if text.state == "waiting"
            else "This computer cannot tell whether it was taken up."
        )
    there = one_line(copy.council_name)
    if copy.withdrawn:
        return f"It was taken up to {there}, and withdrawn there."
    if copy.used_in is not None:
        return f"It was taken up to {there}, and is used in a version of that text."
    place = "there" if copy.amended_in == copy.council_name else f"in {one_line(copy.amended_in or '')}"
    wording = "word for word" if copy.amended_in is None else f"and was amended {place}"
    if copy.is_passing and not text.has_left:
        return f"It is on its way. As far as this computer knows, it has reached {there}, {wording}."
    return f"It was taken up to {there}, {wording}."


def show_answers(answer: EndorsementAnswer, home: str) -> None:
    """Print the communes by their answers, and how far the council `home` is with its own."""
    so_far = pluralize(answer.endorsed, "commune says", "communes say") + " yes"
    needed = f"Needed: {pluralize(answer.needed, 'commune')}"
    if answer.concerned is None:
        so_far += f", with {pluralize(answer.people_endorsed, 'person', 'people')}"
        needed += f" with {pluralize(answer.people_needed, 'person', 'people')}"
    print_lines(["", f"{so_far}. {needed}."], bold=True)
    for state, label in _ANSWERS.items():
        group = [one for one in answer.councils if one.shown_state == state]
        names = ", ".join(one_line(one.name) for one in group if not one.why)
        reasons = [f"{one_line(one.name)}: “{one_line(one.why, 600)}”" for one in group if one.why]
        print_lines((f"  {label:<13}{line}" for line in (names, *reasons) if line), hang=13)
    if any(one.why for one in answer.councils):
        print_lines("  Reasons are in their proposers' words.")
    for one in answer.councils:
        if one.council == home and one.state == "deciding":
            print_lines(["", f"{one_line(one.name)} {one_line(one.words, 600).removesuffix('.')}."])
