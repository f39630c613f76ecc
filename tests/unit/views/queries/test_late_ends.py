"""Results and proofs say until when a vote that was closed late may have stayed open."""

import json
import shutil

import pytest

from folkmoot.cli.actions.proofs.votes import check_votes
from folkmoot.formats.documents.certificate_file import to_json
from folkmoot.formats.documents.minutes import format_long_time
from folkmoot.formats.documents.voting_period import END_NOT_SHOWN
from folkmoot.formats.i18n.languages import Language
from folkmoot.views.messages.ballots.ballot_outcomes import describe_late_end
from folkmoot_protocol.council.voting.certificate import build_certificate
from folkmoot_protocol.log.operation import decode_envelope
from tests.support.councils.sleeping_councils import DAY, HOUR, Liar
from tests.support.pages.proof_checker import check_files
from tests.unit.views.queries.test_ballot_standing import Village

pytestmark = [pytest.mark.skipif(not shutil.which("node"), reason="Node.js is not installed"), pytest.mark.slow]


def close_after(delay, *, profile="1", extensions=0):
    """Return a counted vote whose tellers slept from just before each deadline until `delay` seconds after it."""
    village = Village(profile)
    votes = [village.vote(name, "yes") for name in ("Ada", "Ben", "Cyd", "Dov")]
    tellers = [name for name in village.all if name != "laptop"]
    for name in tellers:
        Liar(village[name], casts=votes, first=extensions)
    for _ in range(extensions + 1):
        village.run_to_end(-60)
        village.switch_off(*(tellers if delay else ()))
        village.run_to_end(delay)
        village.switch_on(*tellers)
        village.run(600)
    village.finish()
    assert village.ballot.current.number == extensions
    return village


def build_proofs(village):
    """Return the certificates with and without the votes."""
    envelopes = {one.operation.id: one for one in map(decode_envelope, village["laptop"].log)}
    ballot = village.copies["laptop"]
    return [build_certificate(ballot, ballot.final, envelopes.__getitem__, casts=casts) for casts in (True, False)]


@pytest.mark.parametrize(
    ("delay", "terms", "overtime"),
    [
        (0, {}, None),
        (HOUR, {"profile": "4"}, None),
        (HOUR, {}, HOUR),
        (10 * DAY, {}, 3 * DAY),
        (10 * DAY, {"extensions": 1}, 3 * DAY),
    ],
)
def test_the_result_and_both_checks_of_its_proof_name_the_same_end(delay, terms, overtime, tmp_path):
    village = close_after(delay, **terms)
    deadline = village.ballot.current.deadline
    end = overtime and deadline + 1000 * overtime
    assert village.describe().brief.late_end == end
    (page,) = village.read(tmp_path, "Ada", "/b")
    assert ("closed this vote late" in page) == bool(end)
    assert all(sentence in page for sentence in describe_late_end(end, Language()))

    proofs = build_proofs(village)
    files = [json.dumps(to_json(proof)).encode() for proof in proofs]
    whole, bare = (check_votes(file, set()) for file in files)
    whole_page, bare_page = check_files(tmp_path, files)
    is_extended = "extensions" in terms
    proved_end = deadline + 1000 * delay if is_extended else end
    assert whole.fields["late_end"] == proved_end
    for text in " ".join(whole.decided), " ".join(whole.brief.results), whole_page:
        assert ("may have stayed open until" in text) == bool(end and not is_extended)
        assert ("Voting ended then, or earlier." in text) == is_extended
    assert not end or format_long_time(proved_end) in " ".join(whole.brief.results)
    assert END_NOT_SHOWN not in whole.unproved
    assert "in time" not in " ".join(whole.proved)

    assert bare.fields["late_end"] is None
    assert (END_NOT_SHOWN in bare.unproved) == ("cannot show that" in bare_page) == ("profile" not in terms)
