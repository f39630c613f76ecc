"""Deal with what repeats a version's text before its author erases it: suggestions, and later versions."""

from collections.abc import Container

from folkmoot.cli.actions.signing import Signer
from folkmoot.cli.terminal.consent import get_consent, is_typed_by_person
from folkmoot.cli.terminal.dry_run import is_dry_run
from folkmoot.cli.terminal.formatting import pluralize, print_notes, short_id
from folkmoot.cli.terminal.prompts import ask_yes_no
from folkmoot.formats.texts.repeated_sentences import select_repeating
from folkmoot.views.schemas import ConsequenceAnswer, OperationAnswer, ProposalAnswer


def erase_later_versions(signer: Signer, proposal: ProposalAnswer, id: str, *, is_wanted: bool) -> list[str]:
    """Erase the signer's later versions that repeat a sentence of the version `id`, if she wants that.

    They come first, since they can only be found while its text is there. Before that, warn of the suggestions that
    go too. Return lines about the later versions that stay.

    is_wanted: whether she has said so already. Otherwise a person at a terminal is asked.
    """
    version = proposal.get_version(id)
    texts = {one.version: one.text for one in proposal.versions if one.number > version.number}
    later = select_repeating(version.text, texts)
    own = [one for one in later if _is_own(signer, proposal, one)]
    free = [one for one in own if not _is_in_vote(signer, one)]
    if free and not is_wanted and is_typed_by_person() and not is_dry_run():
        print_notes(
            [
                f"{pluralize(len(free), 'later version of yours repeats', 'later versions of yours repeat')} part of this text."
            ]
        )
        is_wanted = ask_yes_no("Delete that too?" if len(free) == 1 else "Delete those too?")
    erased = free if is_wanted else []
    _warn_of_suggestions(proposal, {id, *erased})
    for one in erased:
        item = signer.client.get(f"{signer.path}/operations/{one}", OperationAnswer)
        signer.sign("talk.erase", operation=one, attachments=[item.body["text"]])
    commands = [
        f"  moot {'erase' if one in own else 'motion erase'} {short_id(one)}" for one in later if one not in erased
    ]
    return (
        ["Later versions repeat part of this text, and are still shown. To delete them too:", *commands]
        if commands
        else []
    )


def _is_own(signer: Signer, proposal: ProposalAnswer, id: str) -> bool:
    """Return whether the signer wrote a version, and the council has not adopted it."""
    is_adopted = proposal.adopted is not None and proposal.adopted.version == id
    return not is_adopted and proposal.get_version(id).author.membership == signer.me.membership


def _is_in_vote(signer: Signer, id: str) -> bool:
    return bool(signer.client.get(f"{signer.path}/consequences/{id}", list[ConsequenceAnswer], act="erase"))


def _warn_of_suggestions(proposal: ProposalAnswer, versions: Container[str]) -> None:
    count = sum(one.on in versions and not one.erased for one in proposal.suggestions)
    if count:
        print_notes([f"This also deletes the wording of {pluralize(count, 'suggestion', 'suggestions')}, for good."])
        if is_typed_by_person():
            get_consent().set_question("Delete it anyway?")
