"""`moot mandate name`: give a federation your name as a delegate, or withdraw it."""

import click

from folkmoot.cli.actions.federation.mandates import find_own_council, pick_mandate
from folkmoot.cli.actions.signing import connect_to_node, unlock_signer
from folkmoot.cli.terminal.common_options import parent_option, signs_in_council
from folkmoot.cli.terminal.confirmation import confirm
from folkmoot.cli.terminal.context import CommandContext
from folkmoot.cli.terminal.dry_run import end_dry_run
from folkmoot.cli.terminal.formatting import clean_text
from folkmoot.cli.terminal.reader_language import terminal_language
from folkmoot.client.delegate_names import fetch_delegate_name, fetch_name_plan, sign_delegate_name
from folkmoot.views.messages.federation.delegate_names import describe_name, describe_name_readers


@click.command("name", short_help="Give the federation your name as a delegate, or withdraw it.")
@click.argument("text", required=False, metavar="[NAME]")
@click.option("--withdraw", is_flag=True, help="Erase the name that you gave, here and in the federation.")
@parent_option
@signs_in_council
def name(caller: CommandContext, text: str | None, withdraw: bool, parent: str | None) -> None:
    """Give the federation your name as a delegate, or withdraw it.

    Other communes know you only as "Oak's delegate" until you give a name. They then see "Dan (Oak's delegate)". You
    can give it before you are chosen: it is sent once you are. For a federation further up, give it again, with
    --parent.

    Without NAME or --withdraw, the command shows what you have given.

    Arguments:
        NAME: Up to 40 characters. It replaces the one that you gave before.

    JSON: the DelegateNameAnswer.
    """
    if withdraw and text is not None:
        raise click.UsageError("Enter a NAME or --withdraw, not both.")
    signer = unlock_signer(caller, find_own_council(connect_to_node(caller), caller, caller.council, parent))
    id = pick_mandate(signer, parent).parent
    language = terminal_language()
    answer = fetch_delegate_name(signer, id)
    if withdraw or text is not None:
        plan = fetch_name_plan(signer, id, text)
        if plan.name is not None:
            confirm([clean_text(describe_name_readers(answer, language))], "Send it?" if answer.is_public else None)
        end_dry_run(clean_text(f"{'withdraw' if withdraw else 'give'} your name in {answer.parent_name}"))
        sign_delegate_name(signer, id, plan)
        answer = fetch_delegate_name(signer, id)
    return caller.print_answer(answer, [clean_text(describe_name(answer, language))])
