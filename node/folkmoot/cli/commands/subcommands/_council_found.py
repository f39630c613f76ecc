"""`moot council found`: found a new council, with the people who begin it."""

from collections.abc import Callable
from dataclasses import replace
from typing import Any

import click

from folkmoot.cli.actions.federation.answer_time import ask_answer_time
from folkmoot.cli.actions.federation.reviews import resolve_reviewer
from folkmoot.cli.actions.federation.seat_applications import NO_ENDORSEMENT, show_seat_invitation
from folkmoot.cli.actions.federation.start_steps import list_start_steps
from folkmoot.cli.actions.founding import build_charter, mention_sole_teller, summarize_council
from folkmoot.cli.actions.founding import found_council as do_found
from folkmoot.cli.actions.founding_names import ask_council_name
from folkmoot.cli.actions.members.group_admission import admit_founders
from folkmoot.cli.actions.members.group_size import MAX_MEMBERS, ask_group_size, set_size_defaults, suggest_refounding
from folkmoot.cli.actions.motions.charter import ballot_terms_options, parse_charter_terms, size_and_threshold_options
from folkmoot.cli.actions.motions.charter_prices import (
    add_voters_terms,
    ask_who_decides,
    has_turnout_terms,
    review_new_charter,
    voters_decide_option,
)
from folkmoot.cli.actions.refounding import refound_council
from folkmoot.cli.actions.rule_versions import rules_option
from folkmoot.cli.actions.signing import connect_to_node
from folkmoot.cli.terminal.advice import is_read_at_terminal
from folkmoot.cli.terminal.common_options import may_be_off_option
from folkmoot.cli.terminal.consent import is_typed_by_person
from folkmoot.cli.terminal.context import CommandContext, json_option, pass_command_context, passphrase_option
from folkmoot.cli.terminal.dry_run import dry_run_option, is_dry_run
from folkmoot.cli.terminal.formatting import clean_text, pluralize, print_json, print_lines, print_notes
from folkmoot.cli.terminal.prompts import ask_yes_no
from folkmoot.cli.terminal.selection import council_argument
from folkmoot.engine.home.founding_nonces import create_nonce
from folkmoot.views.messages.rule_versions import join_english_names
from folkmoot.views.messages.tellers.tellers import REPLACE_TELLERS_COMMAND, describe_teller_quorum, needs_all_tellers
from folkmoot.views.schemas import CouncilAnswer
from folkmoot_protocol.council.rules import NEWEST_RULES, get_rules

_PAIR_SIZE = 2
"""The size of a council that can neither remove a member nor give one a new key."""
_TEMPLATES = ("commune", "working-group", "federation")


def founding_options(function: Callable[..., Any]) -> Callable[..., Any]:
    """Add the options for founding a council of any kind: its votes, rules and tellers, and signing."""
    options: tuple[Callable[[Any], Any], ...] = (
        ballot_terms_options,
        rules_option(
            f"The version of the Folkmoot protocol that the council uses. Folkmoot 0.7.0 can only join under folkmoot/9 or older rules.  [default: {NEWEST_RULES}]"
        ),
        click.option(
            "--nonce",
            metavar="NONCE",
            help="The code that `moot council nonce` printed. You need this option if you use --teller.",
        ),
        click.option(
            "--teller",
            "tellers",
            multiple=True,
            metavar="OFFER",
            help="Let another computer count the votes. OFFER is the text that `moot node teller` printed on that computer. You can use this option more than once.",
        ),
        may_be_off_option,
        click.option(
            "--as-name",
            metavar="NAME",
            help="The name under which the other members see you. The default is the name of your key.",
        ),
        click.option(
            "--no-node",
            is_flag=True,
            help="Do not keep a copy of the council's data on this computer. Use this only together with --teller.",
        ),
        passphrase_option,
        dry_run_option,
        json_option,
        pass_command_context,
    )
    for option in reversed(options):
        function = option(function)
    return function


@click.command("found")
@click.argument("who", nargs=-1)
@click.option(
    "--template",
    type=click.Choice(_TEMPLATES, case_sensitive=False),
    help="The kind of council to start. Choose 'working-group' for 3 to 24 people. Such a group can make decisions as soon as three people have joined. Choose 'commune' for any other group. The default is 'commune', or 'working-group' if you name 2 to 24 first members and give no size. For a federation, use `moot federation found`.",
)
@click.option("--name", help="The council's name. At a terminal, the command asks for it if you leave it out.")
@click.option("--purpose", help="The council's purpose, in one sentence.")
@click.option(
    "--from",
    "old",
    metavar="COUNCIL",
    help="Start the new council as a replacement for an old one. COUNCIL is the old council's name or id. Use this to start again with a smaller group, or if the old council's history has split into conflicting versions that cannot be repaired. The new council has the same charter, but none of the old discussions. The command prints an invitation for each member of the old council.",
)
@click.option(
    "--tickets",
    "folder",
    type=click.Path(file_okay=False),
    metavar="FOLDER",
    help="With --from, save each invitation as a file FOLDER/NAME.ticket, instead of printing it.",
)
@click.option(
    "--people",
    type=click.IntRange(min=1),
    metavar="NUMBER",
    help="Roughly how many members the council will have. If you leave out this option, the command asks you.",
)
@size_and_threshold_options("--reason")
@voters_decide_option
@founding_options
def found(
    caller: CommandContext,
    /,
    who: tuple[str, ...],
    old: str | None,
    folder: str | None,
    people: int | None,
    voters_decide: bool,
    **params: Any,
) -> None:
    """Start a new council.

    You become its first member, and this computer counts its votes. You can add other computers later.

    To start a council for about 12 people:

    \b
      moot council found --name "Mill Street" --people 12

    At a terminal, the command then offers an invitation for the others. You can also get one with `moot invite`. The
    council can make decisions once enough people have joined:

    \b
      Value of --people   Members needed
      2                   2
      3 to 6              3
      7 to 12             half of the people, rounded up
      13 or more          7

    If the first members are all here with you, you can list their names instead of inviting them:

    \b
      moot council found --name "Mill Street" ana ben

    With up to 24 names, that council has room for 24 members. Add --people to make room for 50, and also --max for up
    to 500.

    The council can change its rules (its charter) later, with `moot motion charter`. If you expect 12 or more members,
    you are asked what happens if few take part. A script gets the usual rules, unless it adds --voters-decide.

    Details:

    Most of the options below define the charter. To let other computers count from the start, see `moot council nonce
    --help`.

    Main options: --name, --purpose, --people, --max, --voters-decide.

    Arguments:
        WHO: The names of the first members, if they are all at this computer. Put your own name first. Each person
            types their own passphrase. A person who has no key yet gets one.

    JSON:
        council: The council's id.
        name: The council's name.
        forming: Whether the council still has too few members to decide.
        smallest: How many members the council needs before it can decide.
        members: How many members the council has now.
        tickets: The invitations, each with the fields `name`, `person` and `ticket`. This field appears only with
            --from.
    """
    if old is None and params["name"] is None:
        if not is_typed_by_person():
            raise click.UsageError("Missing option '--name'.")
        params["name"], who = ask_council_name(caller, who)
    if old is None and folder is not None:
        raise click.UsageError("Leave out --tickets: it only works with --from.")
    if old is not None and who:
        raise click.UsageError("Leave out WHO: --from invites the members of the old council.")
    if people is not None and params["template"] not in (None, "commune"):
        raise click.UsageError(
            "--people only works with the template commune. For other templates, use --min and --max."
        )
    found_and_report(caller, params, who=who, old=old, folder=folder, people=people, voters_decide=voters_decide)


def found_and_report(
    caller: CommandContext,
    params: dict[str, Any],
    *,
    who: tuple[str, ...] = (),
    old: str | None = None,
    folder: str | None = None,
    people: int | None = None,
    voters_decide: bool = False,
    apply: Callable[[str], None] | None = None,
) -> None:
    """Found a council, and print the next step. The arguments are those of `moot council found`.

    params: the values of its other options.
    apply: for a federation, lets the founder's own commune apply, given the federation's id.
    """
    from folkmoot.client.charters import choose_template

    terms = parse_charter_terms(params)
    if voters_decide:
        add_voters_terms(terms, params)
    params["review"] = lambda charter: review_new_charter(charter, people, voters_decide=voters_decide)
    if "check" in terms:
        terms = resolve_reviewer(connect_to_node(caller), terms)
    if old is not None:
        if people is not None:
            set_size_defaults(params, people)
        return refound_council(caller, old, folder, terms, params)
    present = len({name.casefold() for name in (*who, *([caller.name] if caller.name else []))})
    if people is None and all(params[name] is None for name in ("template", "smallest", "largest")):
        params["template"], params["smallest"] = choose_template(present)
        if params["template"] == "commune" and not caller.as_json:
            people = ask_group_size()
    if people is not None:
        people = max(people, present)
        set_size_defaults(params, people)
        if not voters_decide and _chooses_voters_decide(terms, params, people):
            voters_decide = True
            add_voters_terms(terms, params)
    params["template"] = params["template"] or "commune"
    params["purpose"] = params["purpose"] or ""
    is_federation = params["template"] == "federation"
    rules = get_rules([params["rules"] or NEWEST_RULES])
    is_unsettled = is_federation and "endorsement" not in terms
    if is_unsettled and rules.delegates_only_propose and is_typed_by_person() and not is_dry_run():
        is_unsettled = False
        if _ask_for_endorsement():
            terms = {**terms, "endorsement": {"threshold": ["at_least", 2, 3]}}
    _choose_answer_time(caller, terms.get("endorsement") or {})
    founded = do_found(caller, terms=terms, people=who, **params)
    client = founded.client
    others = founded.people[1:]
    if others:
        admit_founders(founded, wait=not params["tellers"])
    answer = client.get(f"/v1/councils/{founded.council}", CouncilAnswer, digest="false")
    if is_unsettled:
        print_notes(f"{NO_ENDORSEMENT} To give them the last word, found it again with --endorsement at_least:2/3.")
    if caller.as_json:
        return print_json(summarize_council(answer))
    print_lines(f"You founded {clean_text(answer.name)}.")
    if params["template"] != "federation":  # Its tellers are chosen when it starts.
        mention_sole_teller(answer)
    if (quorum_note := describe_teller_quorum(answer.profile)) is not None:
        print_lines(f"{len(answer.tellers)} computers do the counting. {quorum_note}")
        if needs_all_tellers(answer.profile):
            print_lines(
                f"For secret votes, it is better if counting still works when one of them is off: {REPLACE_TELLERS_COMMAND}"
            )
    if others:
        print_lines(f"Its members: {join_english_names([clean_text(person.name or '') for person in founded.people])}.")
    if params["template"] == "federation" and is_read_at_terminal():
        if (terms.get("endorsement") or {}).get("threshold"):
            print_lines("Its communes have the last word on what their delegates decide.")
    elif answer.forming:
        missing = answer.smallest - answer.members
        if params["template"] == "federation":  # its members are councils, not people
            councils = pluralize(missing, "more council has", "more councils have")
            print_lines(f"It can decide once {councils} a seat there.")
        else:
            joined = pluralize(missing, "more person has", "more people have")
            uses = missing if people is None else people - answer.members
            print_lines(
                f"It can decide once {joined} joined. To invite them: moot invite --uses {min(uses, MAX_MEMBERS)}"
            )
            if (command := suggest_refounding(answer)) is not None:
                print_lines(
                    f"If the council will never have that many members, found it again for fewer people: {command}"
                )
    elif params["template"] != "federation":
        print_lines("It can start deciding now. To invite others: moot invite")
    if params["template"] == "federation":
        here = council_argument(client, answer.council)
        steps = list_start_steps(client, answer.council)
        print_lines(
            "Communes apply with this invitation:"
            if steps
            else f"Other councils join with the following invitation. To print it again: moot federation invite -c {here}"
        )
        show_seat_invitation(caller, client, answer.council, answer.name)
        if apply is not None:
            apply(answer.council)
        elif steps:
            print_lines(["", *steps, "To see the next step: moot"])
        elif not others and not params["tellers"] and rules.decisions_in_sequence:
            print_notes([f"Once they have applied: moot federation start -c {here}"])
    needs_both = rules.minimum_of_all_members
    if answer.smallest <= _PAIR_SIZE and needs_both and params["template"] != "federation":
        size = "fewer than three" if is_read_at_terminal() else "only two"
        print_lines(
            f"With {size} members, no one can replace a lost key. Write down your 24 recovery words: moot key export"
        )
    is_dialogue = is_typed_by_person() and is_read_at_terminal()
    if people is not None and people > len(founded.people) and not params["no_node"] and is_dialogue:
        founder = replace(caller, name=founded.name, council=founded.council)
        _offer_invitation(founder, min(people - len(founded.people), MAX_MEMBERS))
    return None


def _offer_invitation(founder: CommandContext, uses: int) -> None:
    from folkmoot.cli.commands.invite import command as invite

    if ask_yes_no(f"Create an invitation for {pluralize(uses, 'person', 'people')} now?"):
        ctx = click.get_current_context()
        ctx.obj = founder
        ctx.invoke(invite, uses=uses)


def _chooses_voters_decide(terms: dict[str, dict[str, Any]], params: dict[str, Any], people: int) -> bool:
    """Ask a founder at a terminal whether those who vote decide, unless her options have settled that."""
    if not is_typed_by_person() or is_dry_run() or has_turnout_terms(terms, params):
        return False
    size = (params["smallest"], params["largest"], params["reason"])
    charter = build_charter(
        "commune", params["name"], "", *size, None, params["thresholds"], "1", terms, params["rules"]
    )
    return ask_who_decides(charter, people)


def _choose_answer_time(caller: CommandContext, endorsement: dict[str, Any]) -> None:
    """Add the `notice` that a person chooses to the terms of an endorsement that lack one."""
    is_open = endorsement.get("threshold") and "notice" not in endorsement and is_typed_by_person()
    has_data = caller.config().database_path.exists()  # On a new computer, there is no node to ask yet.
    if is_open and has_data and (notice := ask_answer_time(connect_to_node(caller))) is not None:
        endorsement["notice"] = notice


def _ask_for_endorsement() -> bool:
    print_notes(
        "The communes can have the last word: two thirds of them, with two thirds of the people, then have to approve what the delegates decide. Otherwise, it is in force at once."
    )
    return ask_yes_no("Give the communes the last word?")


@click.command("nonce", short_help="Print a code (a nonce) for setting up another counting computer.")
@json_option
@pass_command_context
def nonce(caller: CommandContext) -> None:
    """Print a random code (a nonce) that lets another computer count the votes of a new council.

    If you want another computer to count the votes, get the code before you start the council. It works once, and only
    on this computer:

    \b
    1. On this computer, type `moot council nonce`. It prints the NONCE.
    2. On the other computer, type `moot node teller NONCE`. It prints an OFFER.
    3. On this computer, start the council:
         moot council found --name NAME --nonce NONCE --teller OFFER

    JSON:
        nonce: The code, as 64 hex digits.
    """
    value = create_nonce(caller.config().home).hex()
    return caller.print_answer({"nonce": value}, value)
