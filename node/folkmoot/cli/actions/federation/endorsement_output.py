"""Print adopted texts that still need the approval (endorsement) of member councils, and each council's answer."""

from collections.abc import Callable

from folkmoot.cli.actions.answer_hints import is_answer_offered, suggest_answer
from folkmoot.cli.actions.federation.early_ends import format_early_end
from folkmoot.cli.actions.federation.head_counts import show_head_rows
from folkmoot.cli.actions.federation.reviews import describe_review
from folkmoot.cli.terminal.advice import is_read_at_terminal, make_pasteable
from folkmoot.cli.terminal.formatting import (
    clean_text,
    format_deadline,
    format_end,
    format_time,
    indent,
    pluralize,
    print_lines,
    print_notes,
    print_tree,
    short_id,
)
from folkmoot.cli.terminal.page_terms import use_page_terms
from folkmoot.cli.terminal.reader_language import terminal_language
from folkmoot.views.messages.ballots.ballot_ends import Ending
from folkmoot.views.messages.federation.head_counts import describe_heads
from folkmoot.views.schemas.asked import AskedItem
from folkmoot.views.schemas.endorsements import AskedAnswer, EndorsementAnswer, EndorsementsAnswer, EndorserAnswer

_MAX_ENDED = 3


def show_endorsements(endorsements: EndorsementsAnswer, label: Callable[[str], str]) -> None:
    """Print the texts that wait for endorsement by member councils, and the questions from parent councils.

    Each is followed by the command to run next, in which `label` turns ids into arguments.
    """
    if not endorsements.waits and not endorsements.asked:
        print_lines("Nothing is waiting for endorsement.")
    for question in endorsements.asked:
        _show_question(question, label)
    # Texts about which a parent council asks have been printed already.
    printed = {(row.endorsement.council, row.endorsement.subject) for row in endorsements.asked}
    for text in endorsements.waits:
        if (text.council, text.subject) not in printed:
            print_lines(
                f"{clean_text(text.council_name)}: {clean_text(text.title)} {use_page_terms(clean_text(text.words))}."
            )
            _show_review(text)
            if early_end := format_early_end(text):
                print_lines(f"  {early_end}")
            print_lines(f"  {_suggest_next_step(text, label)}")
    for text in endorsements.ended[:_MAX_ENDED]:
        print_lines(
            f"Earlier, in {clean_text(text.council_name)}: {clean_text(text.title)} {use_page_terms(clean_text(text.words))}."
        )


def select_actionable(endorsements: EndorsementsAnswer) -> EndorsementsAnswer:
    """Return only those texts awaiting approval by member councils for which a member can do something now.

    For these texts, either the member councils still have to be asked, or this council still has to answer.
    """

    waiting = [text for text in endorsements.waits if text.state in ("waits", "returned", "lapsed")]
    return EndorsementsAnswer(
        waiting, [row for row in endorsements.asked if row.answer.state == "deciding" and row.endorsement.end]
    )


def _word_answer(words: str) -> str:
    """Return the node's phrase for a council's answer. After its colon can come a member's reason,
    which stays as it is.
    """
    state, colon, rest = clean_text(words).partition(": ")
    return use_page_terms(state) + colon + rest


def _show_question(row: AskedAnswer, label: Callable[[str], str]) -> None:
    endorsement = row.endorsement
    answer = row.answer
    assert endorsement.ballot is not None
    early_end = format_early_end(endorsement)
    verb = "asked" if early_end else "asks"
    time = "" if early_end else format_answer_time(row.answer_time or endorsement)
    print_lines(
        f"{clean_text(endorsement.asker)} {verb} {clean_text(row.council_name)} to endorse {clean_text(endorsement.title)}{time}."
    )
    _show_review(endorsement)
    print_notes([clean_text(endorsement.missing)] if endorsement.missing else explain_answers(endorsement))
    status = _word_answer(answer.words)
    print_lines(f"  {clean_text(row.council_name)} {status}{'' if status.endswith(('.', '!', '?')) else '.'}")
    if answer.earlier is not None:
        print_lines(
            f"  Its earlier answer ({answer.earlier}) does not count. To see why: moot endorse {label(endorsement.ballot)}"
        )
    if early_end:
        print_lines(f"  {early_end}")
    elif endorsement.end is None:
        print_lines("  No more answers are taken.")
    elif not row.passes:
        if is_answer_offered(endorsement.ballot, row.council):
            print_lines(make_pasteable(f"  {describe_answer_command(endorsement, row.council)}"))
    elif not answer.councils and row.automatic and is_read_at_terminal():
        print_lines("  Its counting computer asks its communes automatically.")
    elif not answer.councils:
        print_lines(
            use_page_terms(
                f"  To ask its member councils: moot endorse ask {label(endorsement.ballot)} -c {label(row.council)}"
            )
        )


def format_answer_time(it: Ending) -> str:
    """Return the end of a sentence that asks for an answer, such as ` by 2027-01-07 02:40 UTC`.
    Empty once it is over.
    """
    if it.all_answered:
        return " within ten minutes of the last answer"
    return "" if it.end is None else f" by {format_deadline(it.end)}"


def _show_review(endorsement: EndorsementAnswer) -> None:
    """Print the questions that another council asked when it reviewed an adopted text, and the answers.

    A council's charter can require such a review. Nothing is printed if there is none.
    """
    for line in describe_review(endorsement.review):
        print_lines(f"  {line}")


def _suggest_next_step(endorsement: EndorsementAnswer, label: Callable[[str], str]) -> str:
    """Return a line with the next command to run for a text that waits for endorsement by member councils."""
    if endorsement.ballot is not None and endorsement.state in ("asked", "endorsed"):
        return f"To see their answers: moot endorse {label(endorsement.ballot)}"
    again = " again" if endorsement.state in ("returned", "lapsed") else ""
    command = f"moot endorse ask {label(endorsement.subject)}"
    if not is_read_at_terminal():
        return use_page_terms(f"To ask the member councils{again}: {command}")
    if endorsement.state == "waits" and endorsement.notice:
        return "The counting computer asks the communes automatically."
    return f"A delegate can ask the communes{again}: {command}"


def show_endorsement(endorsement: EndorsementAnswer, changes: list[str], label: Callable[[str], str]) -> None:
    """Print a text, whether enough member councils have endorsed it, and the tree of all councils that are asked."""

    print_lines(
        f"{clean_text(endorsement.title)[:1].upper()}{clean_text(endorsement.title)[1:]}, of {clean_text(endorsement.origin or endorsement.above or endorsement.council_name)}"
    )
    print_lines(changes)
    if endorsement.text:
        print_lines(indent(endorsement.text), hang=0)
    print_notes([*list_relay_notes(endorsement), *explain_answers(endorsement)])
    print_lines(f"  It {use_page_terms(clean_text(endorsement.words))}.")
    if early_end := format_early_end(endorsement):
        print_lines(f"  {early_end}")
    elif endorsement.end is not None:
        print_lines(f"  The councils have {format_end(endorsement)}.")
    elif endorsement.state == "asked":
        print_lines("  No more answers are taken.")
    if endorsement.since is not None:
        print_lines(f"  It came into force on {format_time(endorsement.since)}.")
    if endorsement.before is not None:
        print_lines(f"  In force until then: {clean_text(endorsement.before)}.")
    if endorsement.matter is not None:
        print_lines(
            f"  It is about '{clean_text(endorsement.matter)}', so it only concerns the councils that have handed up this matter."
        )
    _show_review(endorsement)
    if endorsement.state == "in force" and endorsement.ballot is not None and is_read_at_terminal():
        print_lines(f"  To check the proof: moot trace {short_id(endorsement.ballot)}")
    if endorsement.heads is not None:
        print_lines(["", describe_heads(endorsement.heads.total, terminal_language()) or "Who answered:"])
        show_head_rows(endorsement.heads)
    print_lines("")
    print_lines(clean_text(endorsement.council_name))
    show_endorsing_councils(endorsement)
    if endorsement.state not in ("in force", "answered") and not (endorsement.closed or early_end):
        if endorsement.end is None:
            print_lines(["", _suggest_next_step(endorsement, label)])
        elif is_answer_offered(endorsement.ballot or ""):
            print_lines(["", make_pasteable(f"To answer for your council: {_suggest_approval(endorsement)}")])


def describe_answer_command(endorsement: EndorsementAnswer, council: str | None = None) -> str:
    """Return a line with the command by which a council answers whether it endorses its parent council's text.

    council: that council's id, if the line is about only one.
    """
    return f"To answer, in a council that is asked: {_suggest_approval(endorsement, council)}"


def _suggest_approval(endorsement: EndorsementAnswer, council: str | None = None) -> str:
    assert endorsement.ballot is not None
    how = endorsement.choices
    return suggest_answer(f"moot endorse {short_id(endorsement.ballot)} {how}", endorsement.ballot, how, council)


def explain_answers(endorsement: EndorsementAnswer) -> list[str]:
    """Say what yes and no mean, if the decision to endorse is itself an answer to a question."""
    if endorsement.kind != "instruct":
        return []
    return ["Here, 'yes' supports the answer that the delegates propose. 'no' rejects it, and sends no other answer."]


def list_relay_notes(question: EndorsementAnswer | AskedItem) -> list[str]:
    """List what to print below a question's text if that is missing, or only a copy.
    An effect's text says so itself.
    """
    notes = (question.missing, question.caution)
    return [clean_text(note) for note in notes if note and not (question.text or "").endswith(note)]


def show_endorsing_councils(endorsement: EndorsementAnswer) -> None:
    """Print a tree of the councils that are asked to endorse a text, with the councils that each asks in turn."""
    print_tree(endorsement.councils, describe_endorser, lambda child: child.councils)


def describe_endorser(endorser: EndorserAnswer) -> str:
    """Describe whether a council endorses a text of its parent council, such as `Mill, 30 people: endorses it`."""
    return (
        f"{clean_text(endorser.name)}, {pluralize(endorser.people, 'person', 'people')}: {_word_answer(endorser.words)}"
    )
