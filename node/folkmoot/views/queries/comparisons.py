"""Compare what a checked file claims with this node's copies of councils.

Valid signatures do not show whose file it is: anyone can take a council's name, a certificate can name any id, and a
sole or former teller can sign a second history. So only digests that are in a copy confirm a claim.
"""

import math
from collections.abc import Collection, Iterator, Mapping, Set
from typing import Final, Literal

from folkmoot.engine.councils.history_index import list_entries
from folkmoot.engine.councils.visitor_view import CouncilSource
from folkmoot.views.messages.audience_language import audience_language
from folkmoot.views.messages.discussion.attachments import signed_at
from folkmoot.views.messages.effects import describe_effect
from folkmoot.views.messages.failure_reasons import describe_failure
from folkmoot.views.messages.people import PeopleNames, normalize_appearance
from folkmoot.views.messages.phrases import format_one_line
from folkmoot.views.queries.changed_decisions import list_later_changes
from folkmoot.views.queries.federation.councils_above import list_paths
from folkmoot.views.schemas.comparisons import ClaimedResult, CouncilClaims, CouncilComparison, Verdict
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.epoch.branch import BranchEpoch
from folkmoot_protocol.council.epoch_entry import EpochEntry
from folkmoot_protocol.council.voting.ballot_terms import compute_keys_digest
from folkmoot_protocol.council.voting.decision_record import read_decision
from folkmoot_protocol.ids import digest, format_operation_id, parse_operation_id

_MAX_CHANGES: Final = 5
_MAX_NAME_LENGTH: Final = 200
_NOT_FINAL: Final = ("extended", "sealed")


def list_own_councils(service: CouncilSource, people: Collection[bytes]) -> set[bytes]:
    """Return the ids of the councils in which one of these people is a member. A borrowed log shows no membership."""
    own: set[bytes] = set()
    for id, council in service.councils.items():
        if id in service.own_passes.list_borrowed():
            continue
        if any(member.seat is None and member.person in people for member in council.head.members.values()):
            own.add(id)
    return own


def _measure_distances(service: CouncilSource, copies: Mapping[bytes, Council], own: Set[bytes]) -> dict[bytes, int]:
    """Map the reader's councils to 0, and each federation above them to the number of tiers up to it.

    Each step rests on the lower council's signed decision to join, which names an id. So no council can add itself.
    """
    distances = dict.fromkeys(own & copies.keys(), 0)
    paths = [path for id in distances for path in list_paths(service, copies[id])]
    for path in sorted(paths, key=len):
        if all(council.id in copies for council in path):
            distances.setdefault(path[-1].id, len(path))
    return distances


def compare_claims(
    service: CouncilSource, claims: CouncilClaims, copies: Mapping[bytes, Council], own: Set[bytes]
) -> CouncilComparison:
    """Compare what a file claims about one council with the copies here. Raises `Malformed` for an invalid id.

    copies: the councils that the reader may know of, by id.
    own: the ids of those in which the reader is a member.
    """
    language = audience_language(service)
    id = parse_operation_id(claims.council)
    namesakes = [other for other in copies.values() if other.id != id and _has_had_name(other, claims.name)]
    distances = _measure_distances(service, copies, own)
    namesakes.sort(key=lambda other: (distances.get(other.id, math.inf), other.id))
    # Of two councils with one name, the reader means the nearer one, even if this node follows both.
    has_nearer = any(distances.get(other.id, math.inf) < distances.get(id, math.inf) for other in namesakes)
    if has_nearer or (namesakes and id not in copies):
        sentences = [
            language.gettext(
                "This is another council with that name. It is not the %(name)s that you have a copy of.",
                name=format_one_line(namesakes[0].charter.name),
            ),
            language.gettext("Anyone can use a name. What that council decided says nothing about the one you know."),
        ]
        return CouncilComparison(claims.council, "other", sentences)
    if id not in copies:
        name = format_one_line(claims.name[:_MAX_NAME_LENGTH])
        sentence = language.gettext("You have no copy of %(name)s, so nothing was compared for it.", name=name)
        is_joined = any(id in copies[below].head.parents for below in distances)
        return CouncilComparison(claims.council, "unknown", [sentence], joined=is_joined)
    comparison = _Comparison(service, copies[id], claims, distances.get(id))
    verdict, sentences = comparison.judge()
    sentences += comparison.list_cautions()
    if namesakes:
        sentences.append(
            language.gettext(
                "You also have a copy of another council with that name. The one in the file has the id %(id)s.",
                id=format_operation_id(id),
            )
        )
    return CouncilComparison(claims.council, verdict, sentences, joined=verdict == "followed" and id in distances)


def _has_had_name(council: Council, name: str) -> bool:
    """Return whether a name looks like the present or a former name of a council."""
    return _reduce_name(name) in map(_reduce_name, {charter.name for charter in council.charters})


def _reduce_name(name: str) -> str:
    """Return a name's appearance without spaces, punctuation and accents, unless it has nothing else."""
    appearance = normalize_appearance(name)
    return "".join(filter(str.isalnum, appearance)).replace("rn", "m").replace("vv", "w") or appearance


def _compute_tellers_digest(link: BranchEpoch) -> str:
    return compute_keys_digest(link.profile, tuple(sorted(teller.key for teller in link.tellers))).hex()


class _Comparison:
    """A file's claims, and the copy of the council whose id it names.

    distance: from `_measure_distances`, or None if the reader does not belong to that council.
    """

    def __init__(self, service: CouncilSource, council: Council, claims: CouncilClaims, distance: int | None) -> None:
        self._service = service
        self._council = council
        self._claims = claims
        self._is_member = distance == 0
        self._is_own = distance is not None
        self._language = audience_language(service)
        self._name = format_one_line(council.charter.name)
        self._links = council.branch.links
        self._last_epoch = max((epoch.number for epoch in claims.epochs), default=0)
        self._records = {result.record for result in claims.results}
        self._motions = set(map(parse_operation_id, claims.motions))
        self._recorded = {
            entry["record"].hex(): entry for link in self._links for entry in link.effects if "record" in entry
        }

    def judge(self) -> tuple[Verdict, list[str]]:
        """Return the verdict, and the sentences that state and explain it."""
        language = self._language
        results = [(result, self._judge_result(result)) for result in self._claims.results]
        if reason := self._find_contradiction({state for _, state in results}):
            return "contradicts", [
                language.gettext("This contradicts your copy of %(name)s.", name=self._name),
                reason,
                language.gettext("Do not rely on the file. Keep it, and show it to the members."),
            ]
        missing = [result for result, state in results if state == "missing"]
        if missing or self._last_epoch >= len(self._links):
            return "unconfirmed", list(self._describe_missing(missing))
        if changes := list_later_changes(self._council, self._is_in_file):
            return "changed", list(self._describe_changes(changes))
        return "yours" if self._is_member else "followed", list(self._describe_agreement())

    def _judge_result(self, result: ClaimedResult) -> Literal["here", "missing", "differs", "strangers"]:
        """Return whether the copy has a result, lacks it, has a different one, or knows that others counted then."""
        if result.record in self._recorded:
            return "here"
        ballot = self._council.ballot_box.ballots.get(parse_operation_id(result.ballot))
        signed = [] if ballot is None else [certified.record for _, certified in ballot.certificates.values()]
        finals = {digest(one).hex() for one in signed if read_decision(one)["outcome"] not in _NOT_FINAL}
        if finals - {result.record}:
            return "differs"
        if finals:
            # Former tellers can still sign a result, so theirs needs an epoch that has recorded it.
            is_decided = any(read_decision(one)["outcome"] == "decided" for one in signed)
            return "missing" if is_decided and result.tellers != _compute_tellers_digest(self._links[-1]) else "here"
        is_known = result.epoch < len(self._links)
        if is_known and result.tellers != _compute_tellers_digest(self._links[result.epoch]):
            return "strangers"
        return "missing"

    def _find_contradiction(self, results: Set[str]) -> str | None:
        """Say why the file and the copy cannot both be true, or return None. results: from `_judge_result`."""
        language = self._language
        links = self._links
        rivals = {
            epoch.digest
            for epoch in self._claims.epochs
            if epoch.number < len(links) and links[epoch.number].digest.hex() != epoch.digest
        }
        resumed = {entry["after"].hex() for _, entry in list_entries(self._council, "resume") if "after" in entry}
        if rivals & resumed:
            return language.gettext("The file rests on decisions that the council lost, and has gone on without.")
        if rivals:
            return language.gettext("The file names the same council, but rests on a different history of decisions.")
        if "differs" in results:
            return language.gettext("Your copy has a different signed result for the same vote.")
        if "strangers" in results:
            return language.gettext("Those who signed the file were not the council’s counting computers at the time.")
        return None

    def _describe_missing(self, results: list[ClaimedResult]) -> Iterator[str]:
        language = self._language
        yield language.gettext(
            "Your copy cannot confirm this yet: the file has a decision that your copy of %(name)s lacks.",
            name=self._name,
        )
        if any(result.tellers != _compute_tellers_digest(self._links[-1]) for result in results):
            yield language.gettext("Those who signed it are not the counting computers that your copy has now.")
        yield language.gettext(
            "Your copy may be behind, or the file may be false. Check again once your copy is up to date."
        )

    def _is_in_file(self, link: BranchEpoch, entry: EpochEntry) -> bool:
        if self._claims.heads is not None and link.number <= self._last_epoch:
            return True
        return entry.get("record", b"").hex() in self._records or entry.get("reason") in self._motions

    def _describe_changes(self, changes: list[tuple[BranchEpoch, EpochEntry]]) -> Iterator[str]:
        language = self._language
        service = self._service
        council = self._council
        if self._claims.heads is None and len(self._claims.results) <= 1:
            yield language.gettext("Your copy is newer, and this decision was changed since.")
        else:
            yield language.gettext("Your copy is newer, and a decision in this file was changed since.")
        yield language.gettext("The file agrees with the past of %(name)s. This came later:", name=self._name)
        names = PeopleNames(service, council)
        for link, entry in changes[:_MAX_CHANGES]:
            what = describe_effect(service, council, names, entry)
            time = signed_at(service, council, link.operation)
            yield f"{what} ({language.date(time, service.clock())})" if time else what
        if rest := len(changes[_MAX_CHANGES:]):
            yield language.ngettext("And %(number)s more change.", "And %(number)s more changes.", rest, number=rest)

    def _describe_agreement(self) -> Iterator[str]:
        language = self._language
        heads = self._claims.heads
        if self._is_own:
            yield language.gettext("This is your %(name)s.", name=self._name)
        else:
            yield language.gettext("This agrees with your copy of %(name)s.", name=self._name)
        yield language.gettext("Your copy has every decision in the file, and shows no later change to them.")
        if heads is not None and self._last_epoch < self._council.head.number:
            yield language.gettext("The file is older than your copy, and lacks what has happened since.")
        if any(parse_operation_id(head) not in self._council for head in heads or ()):
            yield language.gettext("The file also has records, such as comments or votes, that your copy lacks.")

    def list_cautions(self) -> Iterator[str]:
        """Yield what else the reader has to know, whatever the verdict."""
        language = self._language
        council = self._council
        # A log shows itself which of its votes had no effect.
        for record in sorted(self._records & self._recorded.keys()) if self._claims.heads is None else ():
            entry = self._recorded[record]
            if entry["kind"] == "lapse":
                why = describe_failure(entry["why"], language)
                yield language.gettext("Your copy shows that a vote in the file had no effect: %(why)s.", why=why)
        if not self._is_own:
            yield language.gettext(
                "You are not a member of it, so your copy does not show that this is the council that you mean."
            )
        if self._claims.name != council.charter.name and any(one.name == self._claims.name for one in council.charters):
            former = format_one_line(self._claims.name)
            yield language.gettext("The file calls it %(name)s, which was its name earlier.", name=former)
        if self._service.count_new_rivals(council.id):
            yield language.gettext(
                "Two different histories of this council were signed, and your copy follows one. Tell the others."
            )
