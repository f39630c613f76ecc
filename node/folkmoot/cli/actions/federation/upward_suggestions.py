"""The steps of `moot amend --suggest` for a federation's text, by a member who is not a delegate there."""

from contextlib import nullcontext

from folkmoot.cli.actions.discussion.version_output import format_text_changes, format_title_change
from folkmoot.cli.actions.federation.asked import find_asked
from folkmoot.cli.actions.federation.question_progress import fetch_upward_texts
from folkmoot.cli.actions.item_search import ItemAbove
from folkmoot.cli.actions.open_questions import QuestionFinder
from folkmoot.cli.actions.signing import Signer, connect_to_node, unlock_signer
from folkmoot.cli.terminal.confirmation import confirm
from folkmoot.cli.terminal.context import CommandContext
from folkmoot.cli.terminal.editor import edit_text
from folkmoot.cli.terminal.formatting import one_line, short_id
from folkmoot.cli.terminal.selection import council_argument
from folkmoot.errors import Refused
from folkmoot.formats.texts.paragraphs import normalize_line_breaks
from folkmoot.support.name_matching import is_copied_id, is_whole_title
from folkmoot.support.white_space import collapse_spaces
from folkmoot.views.schemas import ProposalAnswer
from folkmoot.views.schemas.asked import AskedItem
from folkmoot_protocol.ids import parse_operation_id


def find_text_above(caller: CommandContext, query: str) -> ItemAbove | None:
    """Return the federation's item that `query` names, if the user reads it through one council of her own."""
    client = connect_to_node(caller)
    finder = QuestionFinder(client, [caller.keystore().person(caller.person())])
    homes = [line for line in finder.councils if finder.can_sign(line.council) and not line.put_away]
    found = [ItemAbove(item, line) for line in homes if (item := find_asked(client, line.council, query))]
    return found[0] if len(found) == 1 else None


def find_copy_above(signer: Signer, query: str, proposal: ProposalAnswer) -> AskedItem | None:
    """Return the federation's text that a title means, although it also names `proposal`, from which that came."""
    council = signer.council.council
    texts = fetch_upward_texts(signer.client, council, proposal.proposal)
    has_gone_up = any(one.last_copy is not None or one.state == "unknown" for one in texts)
    if is_copied_id(query) or not has_gone_up:
        return None
    item = find_asked(signer.client, council, query)
    return item if item is not None and item.base is not None and is_whole_title(item.title, query) else None


def describe_way_to_suggest(signer: Signer, item: AskedItem) -> str:
    """Say how a member changes an item of a council above, or else what she can do about it."""
    label = f"{short_id(item.id)} -c {council_argument(signer.client, signer.council.council)}"
    name = one_line(item.origin or item.council_name)
    if item.base is not None:
        return f"This is a text of {name}. To have your delegate suggest a change there: moot amend {label} --suggest --text TEXT"
    option = " --pass" if item.can_pass else ""
    return f"This item of {name} has no text that you can change from here. To comment: moot comment {label}{option} --text TEXT"


def suggest_above(
    caller: CommandContext, above: ItemAbove, text: str | None, title: str | None, note: str | None
) -> None:
    """Share a change as a draft at home, and ask the delegate to take it up. Without `text`, open the editor."""
    item = above.asked
    signer = unlock_signer(caller, above.line.council)
    if (base := item.base) is None:
        raise Refused("suggest", describe_way_to_suggest(signer, item))
    before = (item.text or "")[: base.length]
    heading = collapse_spaces(title or "") or base.title
    with edit_text(before) if text is None else nullcontext(text) as written:
        if (heading, normalize_line_breaks(written).strip()) == (base.title, normalize_line_breaks(before).strip()):
            raise Refused("unchanged", "That changes nothing in the text, so nothing was signed.")
        if text is None:
            changes = [*format_title_change(base.title, heading), *format_text_changes(before, written)]
            confirm(changes, "Suggest this change?")
        draft = signer.sign("proposal.open", title=heading, text=written)
    signer.sign("talk.draft", on=draft, draft=True)
    if note:  # Only a comment from before the request goes up with it.
        signer.sign("comment.write", on=draft, text=note)
    signer.sign("talk.about", council=parse_operation_id(base.version), on=draft)
    label = f"{short_id(draft)} -c {council_argument(signer.client, signer.council.council)}"
    caller.print_answer(
        {"proposal": draft, "suggestion": draft, "on": base.version},
        [
            f"You suggested a change to '{one_line(base.title)}' in {one_line(base.council_name)}. It waits for our delegate to take it up.",
            *(["Your note then goes with it, without your name."] if note else []),
            f"To follow it: moot show {label}",
            f"The delegate types: moot propose --up {label}",
        ],
    )
