"""`moot certificate`: save or verify a file that proves the result of a ballot."""

import json

import click

from folkmoot.cli.actions.ballots.ballot_selection import pick_ballot
from folkmoot.cli.actions.signing import connect_to_node
from folkmoot.cli.terminal.common_options import in_council
from folkmoot.cli.terminal.context import CommandContext, json_option, pass_command_context
from folkmoot.cli.terminal.formatting import clean_lines, format_size, print_data, print_json
from folkmoot.cli.terminal.output_files import check_new_file, force_option, write_file
from folkmoot.cli.terminal.seal_option import read_seals, seal_option
from folkmoot.cli.terminal.selection import pick_council
from folkmoot.cli.terminal.text_options import read_file
from folkmoot.support.system.shell import quote_argument
from folkmoot_protocol.ids import parse_did_key

_ADD_VOTES = "For a recount, add --with-casts. In an open vote, that shows who voted how."
_NO_COMMUNE_VOTES = "A certificate cannot include the votes of communes. For a recount, save the whole log, which also has everything that members wrote: moot export FILE"


@click.group("certificate", short_help="Save or verify the proof of a vote's result.")
def command() -> None:
    """Save or verify the proof of a vote's result.

    The proof is a file, called a certificate. Anyone can verify a certificate, even without a connection.
    """


@command.command("get", short_help="Save or print the certificate that proves a vote's result.")
@click.argument("ballot")
@click.option(
    "--with-casts",
    is_flag=True,
    help="Include the votes, so that anyone can do a recount. In an open vote, this shows who voted how. The votes of communes cannot be included.",
)
@click.option(
    "-o",
    "--output",
    metavar="FILE",
    type=click.Path(dir_okay=False),
    help="Save the certificate in FILE. If the file name ends in .json, you can read the file in a text editor.",
)
@force_option
@in_council
def get(caller: CommandContext, ballot: str, with_casts: bool, output: str | None) -> None:
    """Save or print the certificate that proves a vote's result.

    To save the certificate in a file, add `-o FILE`. Without -o, the command prints the certificate as readable JSON.

    Arguments:
        BALLOT: The title of the vote, or the first characters of its id.

    JSON:
        format: The name of the certificate's format.
        reads: The content of the certificate, in readable form.
        cbor: The certificate itself, as base64.
    With -o, the fields are:
        ballot: The id of the vote.
        file: The path of the file.
        bytes: The size of the file.
        casts: Whether the file includes the answers.
    """

    from folkmoot.formats.documents.certificate_file import to_json as readable
    from folkmoot.formats.documents.proof_limits import is_of_communes
    from folkmoot_protocol.council.voting.certificate import read_certificate

    check_new_file(output)
    client = connect_to_node(caller)
    line = pick_council(client, caller.council, ballot)
    id_text = pick_ballot(client, line.council, ballot)
    path = f"/v1/councils/{line.council}/ballots/{id_text}/certificate"
    data = b"".join(client.read(path, casts="true" if with_casts else "false"))
    certificate = read_certificate(data)
    if output is None:
        if caller.as_json:
            return print_json(readable(certificate))
        # Titles and options contain text that others wrote.
        return print_data(clean_lines(json.dumps(readable(certificate), ensure_ascii=False, indent=2)) + "\n")
    if output.casefold().endswith(".json"):
        data = (json.dumps(readable(certificate), ensure_ascii=False, indent=2) + "\n").encode()
    write_file(output, data)
    has_votes = certificate.has_evidence()
    return caller.print_answer(
        {"ballot": id_text, "file": output, "bytes": len(data), "casts": has_votes},
        [
            f"The certificate is in {output} ({format_size(len(data))}, {'with' if has_votes else 'without'} the votes).",
            f"Anyone can verify it: moot verify {quote_argument(output)}",
            *([] if has_votes else [_NO_COMMUNE_VOTES if with_casts or is_of_communes(certificate) else _ADD_VOTES]),
        ],
    )


@command.command("verify")
@click.argument("file", type=click.Path(dir_okay=False, allow_dash=True))
@seal_option
@click.option(
    "--tellers",
    multiple=True,
    metavar="KEY",
    help="The public keys of the council's counting computers, separated by commas. Ask a member you trust for the keys. That member can look them up with `moot council tellers --details`.",
)
@json_option
@pass_command_context
def verify(caller: CommandContext, file: str, seal_texts: tuple[str, ...], tellers: tuple[str, ...]) -> None:
    """Check a certificate that proves a vote's result.

    The command shows what the certificate proves, and what it does not prove. If anything is wrong, the exit code is 1.
    You do not need a connection, and Folkmoot does not have to be running in the background.

    You can also check a file that contains all the results of an assembly (a formal meeting of the members). See
    docs/guides/assembly.md. `moot verify FILE` does the same, and takes logs and traces too.

    Arguments:
        FILE: The certificate, as saved by `moot certificate get`. To read it from standard input, enter a hyphen (-).

    JSON:
        ok: Whether the certificate is valid.
        refusal: The reason why the certificate is invalid. This is an object with the fields `rule` and `message`. For
            a valid certificate, the value is null.
        proved: What the certificate proves.
        unproved: What the certificate does not prove.
        reads: The content of the certificate, in readable form. It is null if the certificate is invalid.
        late_end: Until when voting may have stayed open after its first deadline, if there is one counting computer.
            It is null if that computer closed the vote on time, or if the file has no votes.
        kind, seals, own_copy: As for `moot verify`.
    For an assembly, the fields are:
        ok: Whether the file has no problems.
        problems: The problems that were found.
        votes: One object for each vote, with the same fields as the output for a single certificate. Each object also
            has the fields `item` (the vote's place on the agenda), `lapsed` (the reason why the vote had no effect,
            or null) and `needed` (the `people` and the `shares` that had to take part, or null).
        unvoted: The places of the agenda items on which the file has no vote.
    """
    from folkmoot.cli.actions.proofs.report import print_report
    from folkmoot.cli.actions.proofs.votes import check_votes

    known_keys = frozenset(parse_did_key(key.strip()) for value in tellers for key in value.split(",") if key.strip())
    if tellers and not known_keys:
        raise click.BadParameter("Enter at least one key, or leave this option out.", param_hint="--tellers")
    # Scripts read this command's lines, so none is indented further or left out.
    report = check_votes(read_file(file), read_seals(seal_texts), known_keys or None, repeats_findings=True)
    print_report(caller, report, indent="")
