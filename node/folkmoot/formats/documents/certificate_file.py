"""Read and write certificates as files: canonical CBOR for programs, or JSON with a readable part.

The readable part of the JSON is derived from the certificate, so it proves nothing by itself: readers derive it again,
and reject a file in which it differs, apart from the wording of earlier versions. A certificate proves a ballot's
result with the tellers' signatures.
"""

import json
from base64 import b64decode, b64encode
from typing import Any, Final

from msgspec import UnsetType

from folkmoot.formats.documents.ballot_verdicts import describe_plain_verdict, describe_verdict
from folkmoot.formats.documents.earlier_wording import say_the_same
from folkmoot.formats.documents.result_explanation import (
    ONLY_BY_WEIGHTS,
    describe_class_result,
    describe_outcome,
    describe_ties,
    explain_rounds,
    format_result,
    list_winners,
)
from folkmoot.formats.documents.shown_figures import divide_stages, find_scale
from folkmoot.formats.documents.signed_results import LabelFormat, check_results, format_classes, format_options
from folkmoot.formats.parsing.ballot_question import describe_terms, get_rule
from folkmoot.formats.parsing.choice import format_choice
from folkmoot.formats.parsing.elections import is_election
from folkmoot.formats.parsing.ignored_settings import drop_ignored_settings
from folkmoot.formats.parsing.member_classes import describe_weights
from folkmoot.formats.parsing.opened_ballots import get_ballot_question
from folkmoot.support.text_decoding import decode_loosely
from folkmoot.support.travelled_text import find_json
from folkmoot.support.white_space import collapse_spaces
from folkmoot_protocol.codec import encode
from folkmoot_protocol.council.charter import TELLER_PROFILES, UnknownRules, parse_charter
from folkmoot_protocol.council.operations.assemblies import CallAssembly, CastProxy, OpenItem
from folkmoot_protocol.council.operations.ballots import CastBody, OpenBallot
from folkmoot_protocol.council.operations.kinds import parse_body
from folkmoot_protocol.council.voting.certificate import Certificate, read_certificate
from folkmoot_protocol.counting.sortition import Pool
from folkmoot_protocol.errors import Malformed
from folkmoot_protocol.ids import digest, format_did_key, format_operation_id
from folkmoot_protocol.log.operation import decode_envelope
from folkmoot_protocol.tellers.question_fields import BallotQuestion
from folkmoot_protocol.tellers.secret_votes import decode_secret_choice

FIRST_CERTIFICATE_FIELDS: Final = tuple(map(encode, ("back", "keys", "roll", "sort")))
"""The keys with which a certificate in CBOR can begin."""
_FORMAT: Final = "folkmoot certificate, readable"
_LAPSED_IN_FILE: Final = "There is no result: too few tellers were on."
_BEGINNING_BYTES: Final = 1 << 16


def is_readable_certificate(beginning: bytes) -> bool:
    """Return whether a file begins like JSON, or like a message that contains a certificate as JSON."""
    if beginning[1:].startswith(FIRST_CERTIFICATE_FIELDS):
        return False
    message = decode_loosely(beginning[:_BEGINNING_BYTES])
    return message.lstrip().startswith("{") or _FORMAT in message


def has_text_around(data: bytes) -> bool:
    """Return whether a certificate's file also has other text, such as a greeting, which no check covers."""
    return is_readable_certificate(data) and find_json(decode_loosely(data)).has_other_text


def read_certificate_file(data: bytes) -> Certificate:
    """Parse a file, CBOR or JSON, with the certificate that proves a ballot's result by the tellers' signatures.

    Raises `Malformed` with the reason if it is invalid. If it has rules that this program does not know, the readable
    part of a JSON file cannot be checked, and is ignored.
    """
    if not is_readable_certificate(data):
        return read_certificate(data)
    try:
        value = json.loads(find_json(decode_loosely(data)).text, object_pairs_hook=_build_object)
    except (ValueError, RecursionError) as error:
        raise Malformed("certificate-json", f"The file starts like JSON, but is not valid: {error}.") from error
    if not isinstance(value, dict) or value.get("format") != _FORMAT or not isinstance(value.get("cbor"), str):
        raise Malformed("certificate-json", "This JSON file is not a Folkmoot certificate.")
    if not value.keys() <= {"format", "reads", "cbor"}:
        raise Malformed("certificate-reads", "This file has fields that were added to the certificate.")
    try:
        encoded = b64decode(value["cbor"], validate=True)
    except ValueError as error:
        raise Malformed("certificate-json", "The certificate in this JSON file is damaged.") from error
    certificate = read_certificate(encoded)
    try:
        description = describe_certificate(certificate, for_file=True)
    except UnknownRules:
        return certificate
    question = get_question(certificate)
    descriptions = [description, *_list_earlier_descriptions(certificate, description, question)]
    if is_election(question):  # Earlier versions described an election by ticks as a ranking.
        ranking = describe_certificate(certificate, as_ranking=True)
        descriptions += _list_earlier_descriptions(certificate, ranking, _read_opening(certificate).question)
    if not certificate.has_evidence() and certificate.closes is not None and _read_opening(certificate).secret:
        # Earlier versions listed the sealed votes of a ballot that opened none, without the keys to check them.
        casts = _describe_casts(certificate, question)
        if casts is not None and all(cast["words"] is None for cast in casts):
            descriptions.append(description | {"casts": casts})
    if not any(say_the_same(value.get("reads"), json.loads(json.dumps(one))) for one in descriptions):
        raise Malformed("certificate-reads", "The readable part of this file does not match the certificate in it.")
    return certificate


def _list_earlier_descriptions(
    certificate: Certificate, description: dict[str, Any], question: BallotQuestion
) -> list[dict[str, Any]]:
    """Return a description with each verdict that earlier versions wrote into it, the latest first."""
    record = certificate.fields()
    if record["outcome"] != "decided":
        return [description]
    verdicts = [describe_plain_verdict(_read_opening(certificate), question, record, str)]
    if verdicts[0] == ONLY_BY_WEIGHTS:  # The earliest only stated the outcome of the weighted count.
        verdicts.append(describe_outcome(question, record["result"]))
    return [description | {"words": verdict} for verdict in verdicts]


def _build_object(pairs: list[tuple[str, Any]]) -> dict[str, Any]:
    """Refuse a repeated key, since a person would read its first value, and the check only its last."""
    fields = dict(pairs)
    if len(fields) < len(pairs):
        raise Malformed("certificate-reads", "This file has a field twice.")
    return fields


def to_json(certificate: Certificate) -> dict[str, Any]:
    """Return a ballot's signed result (certificate) for a JSON file: `format`, readable `reads`, and base64 `cbor`."""
    return {
        "format": _FORMAT,
        # Earlier versions refuse a file with other figures as forged.
        "reads": describe_certificate(certificate, for_file=True),
        "cbor": b64encode(certificate.encode()).decode(),
    }


def get_question(certificate: Certificate) -> BallotQuestion:
    """Return the question that was voted on, from the certificate of the ballot's result."""
    return get_ballot_question(_read_opening(certificate), parse_charter(certificate.charter))


def _read_opening(certificate: Certificate) -> OpenBallot:
    body = parse_body(decode_envelope(certificate.opening).operation)
    if not isinstance(body, OpenBallot):
        raise Malformed("certificate-opening", "The ballot in the certificate is not a ballot.")
    return body


def get_title_and_text(certificate: Certificate) -> tuple[str | None, str | None]:
    """Return the title and text of the ballot whose result a certificate proves. Each is None if the file omits it.

    Both are as their author signed them. For an agenda item of an assembly, the title is read from the invitation.
    """
    envelope = decode_envelope(certificate.opening)
    body = _read_opening(certificate)
    title_index: int | None = body.title
    if isinstance(body, OpenItem) and certificate.assembly is not None:
        envelope = decode_envelope(certificate.assembly.call)
        call = parse_body(envelope.operation)
        title_index = (
            call.titles[body.item] if isinstance(call, CallAssembly) and body.item < len(call.titles) else None
        )

    def read_attachment(index: int | None) -> str | None:
        content = None if index is None or index >= len(envelope.contents) else envelope.contents[index]
        return None if content is None else content.data.decode("utf-8", "replace")

    title = read_attachment(title_index)
    return None if title is None else collapse_spaces(title), read_attachment(body.text)


def describe_certificate(
    certificate: Certificate, *, as_ranking: bool = False, for_file: bool = False, format_label: LabelFormat = str
) -> dict[str, Any]:
    """Return the content of a certificate in readable form. This checks nothing, so a check passes what it verified.

    Raises `Malformed` if it breaks a format, and `UnknownRules` if its council has newer rules.

    Keys: council, ballot, title, text, question, terms, deadline, weights (sentences on the weight of votes), hidden,
    drawn (by lot), committee and remit (null if the council decided), epoch, people, voted, outcome, words, figures,
    equal (the figures with one vote for each person, or null), classes (sentences), explanation, ties, elected, round,
    tellers (each with key and signed), needed, record, casts (null, or each with voter, choice and words, and with
    owner if it was cast for someone else).

    as_ranking: whether to describe an election by ticks like any other count of rankings.
    for_file: whether to keep the words that every version expects in a JSON file: rounds `in_shares`, terms that
        include ignored settings, and the usual reason for a lapse.
    """
    try:
        return _build_description(certificate, format_label, as_ranking=as_ranking, for_file=for_file)
    except (KeyError, TypeError, IndexError, ValueError, AttributeError) as error:
        raise Malformed("certificate-record", "The record in the certificate is not a valid ballot record.") from error


def _build_description(
    certificate: Certificate, format_label: LabelFormat, *, as_ranking: bool, for_file: bool
) -> dict[str, Any]:
    fields = certificate.fields()
    body = _read_opening(certificate)
    title, text = get_title_and_text(certificate)
    charter = parse_charter(certificate.charter)
    question = get_ballot_question(body, charter)
    profile = TELLER_PROFILES[charter.tellers]
    if as_ranking:
        question = body.question
    question = format_options(question, format_label)
    signed = {key for key, _ in certificate.signatures}
    deadline = body.deadline
    classes = format_classes(fields, format_label)
    if fields["outcome"] == "decided":
        check_results(question, fields)
        result = fields["result"]
        equal = fields.get("equal")
        summary = {
            "words": describe_verdict(body, question, fields, format_label),
            "figures": format_result(question, result),
            "equal": None if equal is None else format_result(question, equal),
            "classes": [describe_class_result(question, tally) for tally in classes],
            "explanation": explain_rounds(question, divide_stages(result, find_scale(fields)), in_shares=for_file),
            "ties": describe_ties(question, result, profile.f),
            "elected": list_winners(question, result),
        }
    else:
        sentences = {
            "no quorum": "Without effect: too few voted.",
            "lapsed": _LAPSED_IN_FILE if for_file else "There is no result: the vote ended without a count.",
        }
        summary = {
            "words": sentences[fields["outcome"]],
            "figures": fields["outcome"],
            "equal": None,
            "classes": [],
            "explanation": [],
            "ties": [],
            "elected": [],
        }
    return {
        "council": format_operation_id(fields["council"]),
        "ballot": format_operation_id(fields["ballot"]),
        "title": title,
        "text": text,
        "question": {
            "rule": question.rule,
            "options": list(question.options),
            "seats": question.seats,
            "settings": dict(question.settings),
        },
        "terms": describe_terms(question if for_file else drop_ignored_settings(question)),
        "deadline": deadline,
        "weights": describe_weights(fields, body.weights),
        "hidden": body.hidden,
        "drawn": get_rule(question).takes is Pool,
        "committee": fields.get("committee", [None])[0],
        "remit": fields.get("committee", [None, None])[1],
        "epoch": fields["epoch"],
        "people": fields["people"],
        "voted": fields["voted"],
        "outcome": fields["outcome"],
        **summary,
        "round": certificate.round,
        "tellers": [{"key": format_did_key(key), "signed": key in signed} for key in certificate.tellers],
        "needed": profile.q,
        "record": digest(certificate.record).hex(),
        "casts": _describe_casts(certificate, question) if certificate.has_evidence() else None,
        **_describe_secret_votes(certificate, body, question),
    }


def list_agenda_titles(certificate: Certificate) -> list[str | None]:
    """Return the titles of all agenda items in a valid certificate of an assembly's vote. None for a missing title."""
    assert certificate.assembly is not None
    call = decode_envelope(certificate.assembly.call)
    titles = [call.contents[index] for index in call.operation.body["titles"]]
    return [None if title is None else title.data.decode(errors="replace") for title in titles]


def _describe_secret_votes(certificate: Certificate, body: OpenBallot, question: BallotQuestion) -> dict[str, Any]:
    """Return the extra items in the description of a secret ballot's certificate: `secret` and `votes`.

    The votes are in an order that reveals nothing. The result is empty for other ballots.
    """
    if not body.secret:
        return {}
    choices = [decode_secret_choice(question, vote) for vote in certificate.votes or []]
    votes = [{"choice": choice, "words": format_choice(question, choice)} for choice in choices]
    return {"secret": True, "votes": votes}


def _describe_casts(certificate: Certificate, question: BallotQuestion) -> list[dict[str, Any]] | None:
    """Return the individual votes in a certificate, each as a dict with its voter. None if it does not list them.

    A voter can appear several times; this function does not decide which of those votes counts. A vote by a proxy also
    has the key `owner`, the member for whom it was cast.
    """
    if certificate.casts is None or certificate.roll is None:
        return None
    people = {device: person for _, person, _, devices, _, _ in certificate.roll for device in devices}
    members = {membership: person for membership, person, *_ in certificate.roll}
    casts = []
    for data in certificate.casts:
        operation = decode_envelope(data).operation
        cast = parse_body(operation)
        if not isinstance(cast, CastBody):
            raise Malformed("certificate-cast", "One of the votes in the certificate is not a vote.")
        owner = members.get(cast.owner) if isinstance(cast, CastProxy) else None
        is_public = cast.commitment is None and isinstance(cast.sealed, UnsetType)
        casts.append(
            {
                "voter": format_did_key(people[operation.author]) if operation.author in people else None,
                "revision": cast.revision,
                "choice": cast.choice if is_public else None,
                "words": format_choice(question, cast.choice) if is_public else None,
                **({} if owner is None else {"owner": format_did_key(owner)}),
            }
        )
    return casts
