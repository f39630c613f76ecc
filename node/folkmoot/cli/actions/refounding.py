"""Found a council again after it split beyond repair, with its old charter and an invitation for each member."""

from collections.abc import Mapping
from pathlib import Path
from typing import TYPE_CHECKING, Any

import click

from folkmoot.cli.actions.founding import found_with_charter, mention_sole_teller, summarize_council
from folkmoot.cli.actions.motions.charter import build_changed_charter
from folkmoot.cli.actions.signing import Signer, connect_to_node
from folkmoot.cli.terminal.context import CommandContext
from folkmoot.cli.terminal.dry_run import skip_in_dry_run
from folkmoot.cli.terminal.formatting import clean_text, pluralize, print_json, print_lines, short_id
from folkmoot.cli.terminal.full_names import check_named_in_full
from folkmoot.cli.terminal.selection import pick_council
from folkmoot.client.invitations import create_ticket
from folkmoot.errors import Refused
from folkmoot.support.name_matching import split_words
from folkmoot.views.schemas import CharterAnswer, CouncilAnswer, CouncilLine, MemberAnswer
from folkmoot_protocol.council.rules import NEWEST_RULES, with_version
from folkmoot_protocol.ids import format_did_key

if TYPE_CHECKING:
    from folkmoot_protocol.council.charter import Charter


def refound_council(
    caller: CommandContext, old: str, folder: str | None, terms: Mapping[str, Mapping[str, Any]], params: dict[str, Any]
) -> None:
    """Found the council `old` again with the changes in `params` and `terms`, and report the result.

    folder: where to save the members' tickets (invitations to join councils), or None to only print them.
    terms: the optional parts of the council's rules that options set.
    params: the values of the other options.
    """
    if params["template"] is not None:
        raise click.UsageError("Leave out --template: --from uses the old council's charter.")
    client = connect_to_node(caller)
    line = pick_council(client, old)
    check_named_in_full(old, [line.name], [line.council])
    path = f"/v1/councils/{line.council}"
    old_council = client.get(path, CouncilAnswer, digest="false")
    rules = dict(client.get(f"{path}/charter", CharterAnswer).charter)
    roll = client.get(f"{path}/roll", list[MemberAnswer])
    # Classes list memberships of the old council, which do not exist in the new one.
    had_classes = "classes" in rules["ballots"]
    rules["ballots"] = {name: value for name, value in rules["ballots"].items() if name != "classes"}

    version = params["rules"] or NEWEST_RULES

    def charter(profile: str) -> "Charter":
        rules["tellers"] = profile
        return build_changed_charter(
            rules,
            name=params["name"],
            purpose=params["purpose"],
            smallest=params["smallest"],
            largest=params["largest"],
            size_reason=params["reason"],
            visibility=params["visibility"],
            thresholds=params["thresholds"],
            motion_epochs=None,
            terms=terms,
            rules=with_version(rules["rules"], version),
        )

    skip_in_dry_run(f"invite the other members of {line.name}")
    if folder is not None and not skip_in_dry_run(f"save their invitations in {folder}"):
        _prepare_ticket_folder(Path(folder))
    founder_options = ("nonce", "tellers", "may_be_off", "as_name", "no_node", "review")
    founded = found_with_charter(
        caller, charter, replaces=line.council, **{name: params[name] for name in founder_options}
    )
    lines = client.get("/v1/councils", list[CouncilLine])
    new = next(line for line in lines if line.council == founded.council)
    (me,) = client.get(f"/v1/councils/{new.council}/roll", list[MemberAnswer])
    signer = Signer(client, new, me, founded.name, lambda: founded.secrets, caller=caller)
    text = (
        f"This council founds {line.name} ({line.council}) again, as its node here had it at epoch {old_council.epoch} "
        f"({old_council.epoch_digest}), with the charter of that epoch."
    )
    signer.sign("comment.write", on=new.council, text=text)
    person = format_did_key(founded.secrets.person)
    tickets = [(member, _create_single_use_ticket(signer)) for member in roll if member.person != person]
    names = [] if folder is None else _write_tickets(Path(folder), tickets)
    answer = client.get(f"/v1/councils/{new.council}", CouncilAnswer, digest="false")
    if caller.as_json:
        entries = [{"name": m.name, "person": m.person, "ticket": ticket} for m, ticket in tickets]
        return print_json({**summarize_council(answer), "tickets": entries})
    print_lines(f"You founded '{clean_text(answer.name)}' again: {answer.council}")
    print_lines(f"The old one has not changed: {line.council}")
    if answer.name == line.name:
        print_lines(f"Both have the same name. To use the new one, add: -c {short_id(answer.council)}")
    mention_sole_teller(answer)
    if had_classes:
        print_lines("The old one divides its members into classes. To do the same in the new one: moot motion charter")
    if not tickets:
        print_lines("The old one had no other members. To invite people: moot invite")
    elif folder is not None:
        print_lines(f"Saved {pluralize(len(tickets), 'ticket')} in {folder}, each for one person: {', '.join(names)}")
    else:
        for member, ticket in tickets:
            print_lines(f"{clean_text(member.name)}: {ticket}")
    if tickets:
        print_lines(
            "Send each person their own invitation. 'moot admit' shows who has asked to join. Compare their keys with those in the old council: moot council roll"
        )
    return None


def _create_single_use_ticket(signer: Signer) -> str:
    from folkmoot.engine.serialization import invitation_ticket as tickets

    return tickets.format_ticket(create_ticket(signer, 1, None)[1])


def _prepare_ticket_folder(folder: Path) -> None:
    try:
        folder.mkdir(mode=0o700, parents=True, exist_ok=True)
    except OSError as fault:
        raise Refused("file", f"{folder} cannot be created ({fault.strerror}).") from fault
    if any(folder.glob("*.ticket")):
        raise Refused("file", f"{folder} already contains invitations. Choose another folder.")


def _write_tickets(folder: Path, tickets: list[tuple[MemberAnswer, str]]) -> list[str]:
    """Write each ticket to a file of its own, and return the files' names."""
    names: list[str] = []
    for member, ticket in tickets:
        stem = "-".join(split_words(member.name))[:40] or "member"
        name = f"{stem}.ticket"
        number = 2
        while name in names:
            name = f"{stem}-{number}.ticket"
            number = number + 1
        try:
            (folder / name).write_text(f"{ticket}\n", "utf-8")
        except OSError as fault:
            raise Refused(
                "file",
                f"{folder / name} cannot be written ({fault.strerror}). The council has been founded. To create more invitations: moot invite",
            ) from fault
        names.append(name)
    return names
