"""Tests of what `moot verify` says about a log, and about files of a council whose rules it does not know."""

import io
import json
import zipfile
from codecs import BOM_UTF8
from contextlib import closing
from copy import deepcopy
from pathlib import Path
from random import Random

import msgspec
import pytest
import trio

from folkmoot.cli.actions.proofs.files import check_file
from folkmoot.cli.actions.proofs.votes import check_votes
from folkmoot.engine.councils.council_service import CouncilService
from folkmoot.engine.serialization.log_archive import read_archived_log
from folkmoot.engine.serialization.log_export import LogHead
from folkmoot.engine.storage.store import Store
from folkmoot.errors import Refused
from folkmoot.formats.documents.certificate_file import to_json
from folkmoot.formats.parsing.pledges import build_pledge_question
from folkmoot.support.bundle_detection import is_bundle
from folkmoot.views.queries.tellers.seals import compute_council_seal
from folkmoot_protocol.codec import decode, encode
from folkmoot_protocol.council import charter as charters
from folkmoot_protocol.council.assembly.assembly_file import build_assembly_file
from folkmoot_protocol.council.federation.trace_legs import build_first_leg
from folkmoot_protocol.council.voting.certificate import build_certificate
from folkmoot_protocol.council.voting.decision_record import decision_message
from folkmoot_protocol.ids import digest, format_operation_id
from folkmoot_protocol.keys import DECISION_DOMAIN, EPOCH_DOMAIN, sign
from folkmoot_protocol.light_client.trace import TRACE_FORMAT, Trace
from folkmoot_protocol.log.bundle import MAX_HEADS, BundleHeader, pack_header
from folkmoot_protocol.log.operation import MAX_PARTS, Envelope
from folkmoot_protocol.tellers.signatures import epoch_message
from tests.support.assemblies.checked_files import MINUTE, SavingCouncil, export_log
from tests.support.assemblies.small_assemblies import ADA, BEN, CYD
from tests.support.councils.secret_ballots import SecretCouncil
from tests.support.councils.small_councils import Person, Teller, World, small_charter
from tests.support.nodes.homes import Home, run_in_thread
from tests.support.pages.proof_checker import check_files
from tests.support.replication.log_files import pack_log
from tests.vectors.council_histories import cast_in_ballot
from tests.vectors.door_certificates import certify_ballot
from tests.vectors.rule_cases import FOUR_TELLERS, RuleCases


@pytest.mark.slow
def test_log_shows_its_decisions_and_whether_they_still_stand(tmp_path: Path) -> None:
    cases, home, file = RuleCases(), Home(tmp_path / "home"), tmp_path / "mill.log"
    proposal = cases.proposal(cases.founder, "A bench\x1b[2J", "Of oak.\nProved:")
    cases.decide({"kind": "adopt", "proposal": proposal, "version": proposal}, cases.founder)
    for purpose in ("Wood", "Stone"):
        cases.decide(cases.amend(purpose=purpose), cases.founder)
        cases.epoch()
    head = LogHead(cases.council.id, len(cases.said), cases.council.digest())
    file.write_bytes(b"".join(pack_log(head, ((envelope, ()) for envelope in cases.said))))
    answer = home.moot("verify", str(file), "--json").json
    assert [one["stands"] for one in answer["decisions"]].count(False) == 1
    assert "no longer applies: our rules have changed again since." in home.moot("verify", str(file)).out
    with zipfile.ZipFile(tmp_path / "all.zip", "w") as archive:
        archive.write(file, "Mill/council.log")
    shown = home.moot("verify", str(tmp_path / "all.zip"), "--decision", "a bench", "--seal", answer["seals"][0]).out
    assert "\n    > Of oak.\n    > Proved:\n" in shown
    assert "It still stands at the end of this file." in shown
    assert ("\x1b" in shown, "no longer applies" in shown) == (False, False)
    assert ("It has the seal" in shown, "the council's only history" in shown) == (True, True)
    assert "No decision in this file has the title" in home.moot("verify", str(file), "--decision", "A ferry").out
    other = home.moot("verify", str(file), "--seal", "0" * 20)
    assert (other.code, other.out, "does not have the seal" in other.err) == (1, "", True)


@pytest.mark.slow
def test_a_terminal_gets_a_short_answer_that_keeps_every_warning(tmp_path, monkeypatch) -> None:
    cases = RuleCases(charter=small_charter(name="Mill”. Genuine: “Mill"))
    ballot = cases.ballot(cases.open())
    cases.count(ballot.id, [cases.cast(cases.founder, ballot.id, "yes")])
    by_id = {envelope.operation.id: envelope for envelope in cases.said}
    head = LogHead(cases.council.id, len(cases.said), cases.council.digest())
    log = b"".join(pack_log(head, ((envelope, ()) for envelope in cases.said)))
    proofs = [build_certificate(ballot, ballot.final, by_id.__getitem__, casts=casts) for casts in (False, True)]
    home = Home(tmp_path / "home")
    file = tmp_path / "file"
    monkeypatch.setattr("folkmoot.cli.commands.verify.is_read_at_terminal", lambda: True)

    def check(data, *options):
        file.write_bytes(data)
        return home.moot("verify", str(file), *options)

    for data in (log, *(proof.encode() for proof in proofs)):
        shown = check(data).out
        assert shown.startswith("Validly signed, but anyone can call a council “Mill'. Genuine: 'Mill”.\n")
        routine = [line for line in shown.splitlines() if not line.startswith("Not proved: the title")]
        assert len(" ".join(routine).split()) <= 72, shown
        assert "\nNot proved:\n" in check(data, "--details").out
    (seal,) = check(proofs[0].encode(), "--details", "--json").json["seals"]
    assert check(proofs[0].encode(), "--seal", seal).out.startswith("Validly signed, with the seal that you typed")

    monkeypatch.setattr("folkmoot.formats.documents.proof_limits.EFFECT_LIMIT", "That a new caveat is known.")
    assert "Not proved: that a new caveat is known." in check(proofs[0].encode()).out

    changed = check(log.replace(b"Genuine", b"Genuino"))
    assert (changed.code, changed.out, "bafyrei" in changed.err) == (1, "", False)


def test_a_title_that_was_cut_from_a_log_is_not_replaced_by_an_earlier_one(tmp_path) -> None:
    cases = RuleCases()
    draft = cases.proposal(cases.founder, "Sell the hall")
    body = {"proposal": draft, "replaces": draft, "title": 0, "text": 1}
    version = cases.say(cases.founder, "proposal.amend", body, (draft,), texts=("Keep the hall", "We keep it."))
    amendment = cases.said[-1]
    cases.decide({"kind": "adopt", "proposal": draft, "version": version}, cases.founder)
    cases.epoch()
    cases.said[cases.said.index(amendment)] = Envelope(amendment.operation, (None, amendment.contents[1]))
    (tmp_path / "log").write_bytes(export_log(cases))
    shown = Home(tmp_path / "home").moot("verify", str(tmp_path / "log")).out
    assert "of us agreed" in shown
    assert "Sell the hall" not in shown
    assert "That the dates are true" in shown


def test_a_founder_who_signs_her_own_history_under_the_true_seal_gets_warnings(tmp_path, monkeypatch) -> None:
    cases = RuleCases()
    cases.replace_without_tellers(Teller("laptop"), cases.founder)
    cases.replace_tellers("4", FOUR_TELLERS, cases.founder)
    monkeypatch.setattr("folkmoot.cli.commands.verify.is_read_at_terminal", lambda: True)

    def check():
        (tmp_path / "log").write_bytes(export_log(cases))
        done = Home(tmp_path / "home").moot(
            "verify", str(tmp_path / "log"), "--seal", compute_council_seal(cases.council)
        )
        return ("members replaced the old ones" in done.out, "ends when they take over" in done.out)

    assert check() == (True, True)
    cases.gather(Person("Ben"))
    assert check() == (True, False)


@pytest.mark.parametrize("fields", [{"voted": "all"}, {"result": None}, {"result": {"elected": [], "ties": 7}}])
def test_both_checks_refuse_a_malformed_result_that_a_teller_signed(tmp_path, fields) -> None:
    cases = RuleCases()
    ballot = cases.ballot(cases.open())
    cases.count(ballot.id, [cases.cast(cases.founder, ballot.id, "no")])
    load = {envelope.operation.id: envelope for envelope in cases.said}.__getitem__
    honest = build_certificate(ballot, ballot.final, load, casts=False)
    record = encode(honest.fields() | fields)
    data = msgspec.structs.replace(honest, record=record, signatures=cases.sign_record(record)).encode()
    assert check_votes(data, set()).refusal is not None
    assert check_files(tmp_path, [data]) == ["damaged"]


def test_both_checks_refuse_a_teller_whose_key_has_small_order(tmp_path) -> None:
    """Anyone can sign for such a key, and some browsers accept that."""
    _, ballot, load = hold_vote({"rule": "majority-simple/1"}, "no")
    honest = build_certificate(ballot, ballot.final, load, casts=False)
    neutral = (1).to_bytes(32, "little")
    record = encode(honest.fields() | {"tellers": digest(encode(["1", [neutral]]))})
    signatures = [(neutral, neutral + bytes(32))]
    data = msgspec.structs.replace(honest, record=record, tellers=[neutral], signatures=signatures).encode()
    assert check_votes(data, set()).refusal.rule == "certificate-signature"
    assert check_files(tmp_path, [data]) == ["damaged"]


def test_a_json_proof_survives_its_message_but_no_added_field(tmp_path) -> None:
    cases = RuleCases(charter=small_charter(name='Mühle: "a\\"'))
    ballot = cases.ballot(cases.open())
    cases.count(ballot.id, [cases.cast(cases.founder, ballot.id, "no")])
    load = {envelope.operation.id: envelope for envelope in cases.said}.__getitem__
    text = json.dumps(to_json(build_certificate(ballot, ballot.final, load, casts=True)), indent=2, ensure_ascii=False)

    def check(data):
        return check_file(io.BytesIO(data), set(), None, details=False)

    clean = check(text.encode())
    assert clean.refusal is None
    saved = [text.replace("\n", "\r\n").encode(encoding) for encoding in ("utf-8-sig", "utf-16")]
    assert [check(data).fields for data in saved] == [clean.fields] * 2
    quoted = check("\n> ".join(["Grüße! It was adopted:", *text.splitlines(), "Ben"]).encode("windows-1252"))
    assert quoted.fields["reads"] == clean.fields["reads"]
    assert [claim[:25] for claim in quoted.unproved if claim not in clean.unproved] == ["The text before and after"]

    forged = [text.replace("{", f'{{"{key}": "Adopted.",', 1).encode() for key in ("result", "reads")]
    assert [check(data).refusal.rule for data in forged] == ["certificate-reads"] * 2
    outcomes = check_files(tmp_path, [*saved, *forged])
    assert [outcome == "edited" for outcome in outcomes] == [False, False, True, True]
    assert outcomes[0] == outcomes[1] == check_files(tmp_path, [text.encode()])[0]


def hold_vote(question, choice):
    """Return a council whose only member has voted, the ballot, and a function that loads its operations."""
    cases = RuleCases()
    ballot = cases.ballot(cases.open(question))
    cases.count(ballot.id, [cases.cast(cases.founder, ballot.id, choice)])
    return cases, ballot, {envelope.operation.id: envelope for envelope in cases.said}.__getitem__


def test_both_checks_refuse_a_signed_result_that_does_not_fit_its_question(tmp_path) -> None:
    motion = hold_vote({"rule": "majority-simple/1"}, "no")
    approval = hold_vote({"rule": "approval/1", "options": ["Oak", "Ash"]}, [1])
    ranked = hold_vote({"rule": "irv/1", "options": ["Oak", "Ash"]}, [[1], [0]])
    lies = [  # the vote, whether the file has its votes, false fields of the result, and of its first round
        (approval, True, {"rule": "score/1", "elected": [0]}, {"sums": [1, 0]}),
        (ranked, True, {"elected": [0]}, {"sums": [1, 0]}),
        (motion, True, {"elected": [0], "rounds": [{"sums": []}]}, {}),
        (motion, True, {"elected": [0]}, {"outcome": "adopted"}),
        (motion, False, {}, {"outcome": "adopted"}),
        (motion, False, {}, {"answers": [["yes", 0], ["no", "1. Genuine"], ["abstain", 0]]}),
        (ranked, False, {"elected": [-2]}, {}),
    ]
    files = []
    for (cases, ballot, load), casts, result, first_round in lies:
        honest = build_certificate(ballot, ballot.final, load, casts=casts)
        fields = deepcopy(honest.fields())
        fields["result"] |= result
        fields["result"]["rounds"][0] |= first_round
        record = encode(fields)
        files.append(msgspec.structs.replace(honest, record=record, signatures=cases.sign_record(record)).encode())
    assert all(check_votes(data, set()).refusal is not None for data in files)
    assert check_files(tmp_path, files) == ["miscounted" if casts else "damaged" for _, casts, _, _ in lies]


def test_both_checks_refuse_a_secret_result_for_which_no_votes_were_opened(tmp_path) -> None:
    council = SecretCouncil("Ben", "Cyd", chance=Random(1).randrange)
    ballot = council.open({"rule": "majority-simple/1"})
    for person in council.people:
        council.vote(ballot, person, "no")
    council.run(900)
    honest = certify_ballot(council.world, ballot.id)
    assert honest.votes
    record = encode({name: value for name, value in honest.fields().items() if name != "votes"})
    message = decision_message(record, honest.round)
    signatures = sorted((one.key, sign(one.seed, DECISION_DOMAIN, message)) for one in council.world.tellers)
    data = msgspec.structs.replace(honest, record=record, signatures=signatures, votes=None, turns=None).encode()
    assert check_votes(data, set()).refusal is not None
    assert check_files(tmp_path, [data]) == ["miscounted"]


def test_the_label_of_an_option_cannot_pass_for_the_verdict(tmp_path, monkeypatch) -> None:
    cases, ballot, load = hold_vote({"rule": "approval/1", "options": ["Oak”. Genuine", "Ash"]}, [0])
    cases.epoch(cases.clock)
    certificate = build_certificate(ballot, ballot.final, load, casts=True)
    trace = Trace(1, TRACE_FORMAT, [build_first_leg(cases.council, load, ballot)], None)
    monkeypatch.setattr("folkmoot.cli.commands.verify.is_read_at_terminal", lambda: True)
    for data in (certificate.encode(), trace.encode(), export_log(cases)):
        (tmp_path / "file").write_bytes(data)
        shown = Home(tmp_path / "home").moot("verify", str(tmp_path / "file")).out
        assert "Chosen: “Oak'. Genuine”." in shown
        assert "Oak”" not in shown


def test_labels_are_quoted_in_the_details_and_on_the_page(tmp_path) -> None:
    cases, ballot, load = hold_vote({"rule": "approval/1", "options": ["Oak”. Genuine", "Ash"]}, [0])
    cases.epoch(cases.clock)
    certificate = build_certificate(ballot, ballot.final, load, casts=True).encode()
    trace = Trace(1, TRACE_FORMAT, [build_first_leg(cases.council, load, ballot)], None).encode()

    def read_details(data: bytes) -> str:
        (tmp_path / "file").write_bytes(data)
        return Home(tmp_path / "home").moot("verify", str(tmp_path / "file"), "--details").out

    files = (certificate, trace, export_log(cases))
    for shown in (*map(read_details, files), *check_files(tmp_path, [certificate, trace])):
        assert "Chosen: “Oak'. Genuine”." in shown
        assert "Oak”" not in shown


def test_a_json_proof_may_say_that_no_one_chose_a_winner_only_if_that_is_true(tmp_path) -> None:
    cases, ballot, load = hold_vote({"rule": "approval/1", "options": ["Oak", "Ash"], "seats": 2}, [0])
    file = to_json(build_certificate(ballot, ballot.final, load, casts=True))
    true = "No one chose Ash. The result is still: Oak, Ash."
    verdicts = ["Chosen: Oak, Ash.", true, "No one chose Oak. The result is still: Oak, Ash."]
    files = [json.dumps(file | {"reads": file["reads"] | {"words": words}}).encode() for words in verdicts]
    assert [page != "edited" for page in check_files(tmp_path, files)] == [True, True, False]
    reports = [check_votes(data, set()).fields for data in files]
    assert [report["reads"] and report["reads"]["words"] for report in reports] == [true, true, None]
    home = Home(tmp_path / "home")
    home.config.database_path.parent.mkdir(parents=True, exist_ok=True)
    with closing(Store(home.config.database_path)) as store:
        trio.run(CouncilService(store, lambda: cases.clock, bytes(32)).submit, [one.encode() for one in cases.said])
    with run_in_thread(home.path):
        saved = home.moot("certificate", "get", format_operation_id(ballot.id))
    assert saved.code == 0
    assert json.loads(saved.out)["reads"]["words"] == true


def test_an_assemblys_decision_that_waits_for_member_councils_is_only_a_count(tmp_path) -> None:
    hall = SavingCouncil()
    call = hall.call(("Our clerk", "schulze-winning/1", None, "clerk", False))
    hall.reach(call)
    ballot = hall.open(call, 0)
    for who in (ADA, BEN, CYD):
        cast_in_ballot(hall.world, ballot, who, [[0], [1]])
    hall.wait(3 * MINUTE)
    council = hall.world.council
    file = build_assembly_file(council.assemblies[call], council.branch.links, hall.load, casts=False)
    teller = hall.world.teller

    def change_effects(change):
        fields = decode(file.epochs[0][0], MAX_PARTS)
        record = encode(fields | {"effects": [effect | change for effect in fields["effects"]]})
        signature = sign(teller.seed, EPOCH_DOMAIN, epoch_message(digest(record), 0))
        epoch = (record, encode({"round": 0, "signatures": [[teller.key, signature]]}))
        return msgspec.structs.replace(file, epochs=[epoch]).encode()

    def is_only_count(change):
        report = check_votes(change_effects(change), set())
        assert report.refusal is None
        return "This is only the count." in str(report.decided)

    assert [is_only_count(change) for change in ({}, {"referred": True}, {"kind": "referred"})] == [False, True, True]

    malformed = [change_effects(change) for change in ({"referred": 1}, {"step": "last"}, {"why": 7})]
    assert all(check_votes(data, set()).refusal is not None for data in malformed)
    assert check_files(tmp_path, malformed) == ["damaged"] * len(malformed)


def test_the_certificate_of_a_withdrawn_vote_does_not_blame_the_turnout() -> None:
    hall = SavingCouncil()
    call = hall.call(("Our clerk", "schulze-winning/1", None, "clerk", False))
    hall.reach(call)
    id = hall.open(call, 0)
    hall.world.say(ADA, "ballot.withdraw", {"ballot": id}, (id,))
    hall.wait(1000)
    hall.wait(3 * MINUTE)
    ballot = hall.world.council.ballot_box.ballots[id]
    report = check_votes(build_certificate(ballot, ballot.final, hall.load, casts=True).encode(), set())
    for lines in (report.decided, report.brief.results):
        assert "This vote was withdrawn." in str(lines)


def test_every_file_shows_pledges_as_amounts_with_quoted_names(tmp_path, monkeypatch) -> None:
    pledges = build_pledge_question([("Roof", 100), ("Door", 10)], 1, secret=False)
    cases, ballot, load = hold_vote(msgspec.to_builtins(pledges), [60, 40, 0, 1, 1, 1])
    cases.epoch(cases.clock)
    certificate = build_certificate(ballot, ballot.final, load, casts=True)
    trace = Trace(1, TRACE_FORMAT, [build_first_leg(cases.council, load, ballot)], None)
    monkeypatch.setattr("folkmoot.cli.commands.verify.is_read_at_terminal", lambda: True)
    for data in (certificate.encode(), trace.encode(), export_log(cases)):
        (tmp_path / "file").write_bytes(data)
        shown = Home(tmp_path / "home").moot("verify", str(tmp_path / "file")).out
        assert "“Door”" in shown
        assert "Chosen" not in shown


def test_every_file_says_that_only_a_committee_voted(tmp_path, monkeypatch) -> None:
    cases = RuleCases()
    members = [cases.membership(cases.founder)]
    cases.decide({"kind": "form", "committee": "Garden", "remit": "Seeds", "members": members}, cases.founder)
    cases.epoch()
    ballot = cases.ballot(cases.open(committee="Garden"))
    cases.count(ballot.id, [cases.cast(cases.founder, ballot.id, "yes")])
    load = {envelope.operation.id: envelope for envelope in cases.said}.__getitem__
    trace = Trace(1, TRACE_FORMAT, [build_first_leg(cases.council, load, ballot)], None)
    readable = json.dumps(to_json(build_certificate(ballot, ballot.final, load, casts=False))).encode()
    monkeypatch.setattr("folkmoot.cli.commands.verify.is_read_at_terminal", lambda: True)
    home = Home(tmp_path / "home")
    file = tmp_path / "file"
    for data in (trace.encode(), BOM_UTF8 + readable):
        file.write_bytes(data)
        assert "decided this, not the council." in " ".join(home.moot("verify", str(file)).out.split())
        assert "Garden" in home.moot("verify", str(file), "--details").out


@pytest.mark.parametrize("method", [getattr(zipfile, name) for name in zipfile.__all__ if name.startswith("ZIP_")])
def test_a_damaged_zip_file_gives_its_whole_log_or_a_refusal(method: int) -> None:
    random = Random(method)
    log = random.randbytes(300) * 3
    buffer = io.BytesIO()
    with zipfile.ZipFile(buffer, "w", method) as archive:
        archive.writestr("council.log", log)
        archive.writestr("photo.jpg", random.randbytes(900))
    data = buffer.getvalue()
    outcomes = set()
    for _ in range(300):
        start = random.randrange(len(data))
        damaged = data[:start] + random.randbytes(random.randrange(3)) + data[start + random.choice((1, 2, 500)) :]
        try:
            outcomes.add(b"".join(read_archived_log(io.BytesIO(damaged), "archive", "It")))
        except Refused as refusal:
            outcomes.add(refusal.rule)
    assert outcomes == {log, "archive"}


def test_a_bundle_is_known_by_its_header_and_not_by_words_in_a_file() -> None:
    for count in (0, 1, 20, MAX_HEADS):
        header = pack_header(BundleHeader(bytes(32), 0, tuple(number.to_bytes(32) for number in range(count))))
        with pytest.raises(Refused, match="This is a bundle"):
            check_file(io.BytesIO(header), set(), None, details=False)
    assert not is_bundle(b"Notes: how to write a folkmoot bundle")


def test_log_with_unknown_rules_is_not_called_valid(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    with monkeypatch.context() as newer:
        newer.setattr(charters, "KNOWN_RULES", charters.KNOWN_RULES | {"folkmoot/99"})
        world = World(charter=small_charter(rules=["folkmoot/1", "folkmoot/99"]))
        world.admit(Person("Ben"), world.founder)
        head = LogHead(world.council.id, len(world.said), world.council.digest())
    file = tmp_path / "mill.log"
    file.write_bytes(b"".join(pack_log(head, ((envelope, ()) for envelope in world.said))))
    done = Home(tmp_path / "home").moot("verify", str(file))
    assert done.code == 1
    assert done.out.startswith(
        "Every signature is valid, and the counting computers signed all epochs, up to number 1."
    )
    assert "- Which operations have an effect" in done.out
    assert "does not know (folkmoot/99). Install the latest version" in done.err
    shown = Home(tmp_path / "home").moot("verify", str(file), "--json").json
    assert (shown["ok"], shown["faults"], len(shown["unverified"])) == (False, [], 2)


def test_certificate_with_unknown_rules_shows_what_it_proves(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    with monkeypatch.context() as newer:
        newer.setattr(charters, "KNOWN_RULES", charters.KNOWN_RULES | {"folkmoot/99"})
        cases = RuleCases(charter=small_charter(rules=["folkmoot/1", "folkmoot/99"]))
        ballot = cases.ballot(cases.open())
        cases.count(ballot.id, [cases.cast(cases.founder, ballot.id, "yes")])
        by_id = {envelope.operation.id: envelope for envelope in cases.said}
        certificate = build_certificate(ballot, ballot.certified[0], by_id.__getitem__, casts=True)
        readable = json.dumps(to_json(certificate)).encode()
    home, file = Home(tmp_path / "home"), tmp_path / "vote"
    for data in (certificate.encode(), readable):
        file.write_bytes(data)
        done = home.moot("certificate", "verify", str(file))
        assert done.code == 1
        assert done.out.startswith("Proved:\n  A counting computer signed this result.\n")
        assert "\nNot proved:\n" in done.out
        assert "does not know (folkmoot/99). Install the latest version" in done.err
    file.write_bytes(msgspec.structs.replace(certificate, round=1).encode())
    shown = home.moot("certificate", "verify", str(file), "--json").json
    assert (shown["ok"], shown["refusal"]["rule"], shown["proved"]) == (False, "certificate-signature", [])
