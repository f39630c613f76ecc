"""Tests of what the members of a commune read about their federation's files, and about a look-alike's."""

import contextlib
import json
import re

import pytest
import trio

from folkmoot.cli.actions.proofs.votes import check_votes
from folkmoot.engine.councils.council_service import CouncilService
from folkmoot.engine.home.keystore import Keystore, NodeKeys
from folkmoot.engine.storage.store import Store
from folkmoot.formats.documents.certificate_file import to_json
from folkmoot.loopback_nodes import give_keys
from folkmoot_protocol.council.federation.trace_legs import build_first_leg
from folkmoot_protocol.council.voting.certificate import build_certificate, read_certificate
from folkmoot_protocol.ids import format_operation_id
from folkmoot_protocol.light_client.trace import TRACE_FORMAT, Trace
from tests.support.assemblies.checked_files import export_log
from tests.support.councils.small_councils import seed
from tests.support.federations.endorsing_federations import found_commune, found_federation
from tests.support.federations.federations import decide
from tests.support.federations.traced_decisions import ChainLevel, CouncilChain
from tests.support.nodes.homes import CHEAP, Home
from tests.support.pages.proof_checker import check_files

pytestmark = pytest.mark.slow
GENUINE = "Genuine: your copy agrees, and shows no later change. This is your The valley.\n"
STRANGER = "You are not a member of it"


@pytest.fixture
def terminal(monkeypatch):
    steps = [f"actions.proofs.{name}" for name in ("report", "traces", "votes")]
    for module in ("commands.trace", "commands.verify", *steps):
        monkeypatch.setattr(f"folkmoot.cli.{module}.is_read_at_terminal", lambda: True)


def save_files(world, id):
    """Return each kind of file that shows the result of a ballot."""
    ballot = world.council.ballot_box.ballots[id]
    load = {envelope.operation.id: envelope for envelope in world.said}.__getitem__
    return {
        "log": export_log(world),
        "certificate": build_certificate(ballot, ballot.final, load, casts=False).encode(),
        "trace": Trace(1, TRACE_FORMAT, [build_first_leg(world.council, load, ballot)], None).encode(),
    }


class Valley:
    """A federation of one commune that has decided something, and the files that show it."""

    def __init__(self, name="valley", commune="mill"):
        self.top = ChainLevel(name)
        self.commune = ChainLevel(commune)
        chain = CouncilChain(self.top, self.commune)
        self.ballot = chain.decide()[0]
        self.files = save_files(self.top.world, self.ballot) | {"trace": chain.trace(self.ballot).encode()}

    def build_home(self, folder, *others):
        """Return the computer of a member of the commune, which also has the logs of `others`."""
        home = Home(folder / "home")
        ada = self.commune.people[0]
        keystore = Keystore(home.config.keys_dir, cost=CHEAP, entropy=lambda size: ada.device_seed()[:size])
        keystore.create("ada", b"secret", ada.seed)
        give_keys(home.config, NodeKeys(ada.node_seed, seed("teller", "none")))
        with contextlib.closing(Store(home.config.database_path)) as store:
            service = CouncilService(store, lambda: 0, bytes(32))
            for level in (self.commune, *others):
                trio.run(service.submit, [one.encode() for one in level.world.said])
        return home


def check(home, data, *words):
    file = home.path.parent / "file"
    file.write_bytes(data)
    done = home.moot(*(words or ["verify"]), str(file))
    assert done.code == 0, done.err
    return done.out


def test_members_are_not_strangers_to_their_own_federation(tmp_path, terminal):
    valley = Valley()
    home = valley.build_home(tmp_path, valley.top)
    for data in valley.files.values():
        shown = check(home, data)
        assert shown.startswith(GENUINE)
        assert STRANGER not in shown
    home.config.keys_dir.rename(tmp_path / "away")
    shown = check(home, valley.files["log"])
    assert shown.startswith("Validly signed")
    assert STRANGER in shown


def test_trace_and_verify_agree_and_leave_general_caveats_to_the_details(tmp_path, terminal):
    valley = Valley()
    home = valley.build_home(tmp_path, valley.top)
    trace = valley.files["trace"]
    shown = check(home, trace)
    assert shown == check(home, trace, "trace", "--file")
    assert shown == home.moot("trace", format_operation_id(valley.ballot)).out
    assert "You voted yes, and this was counted." in shown
    assert "Within “The valley” and “The mill”, one computer alone could have left votes out." in shown
    details = check(home, trace, "trace", "--details", "--file")
    for caveat in ("wording", "took effect"):
        assert caveat not in shown
        assert caveat in details
    assert "really decided" not in details
    assert "really decided" in check(Home(tmp_path / "stranger"), trace, "trace", "--details", "--file")


def test_a_look_alike_gets_a_warning_even_if_this_computer_follows_it(tmp_path, terminal):
    valley = Valley()
    fake = Valley("vaIley", "hill")
    home = valley.build_home(tmp_path, valley.top, fake.top, fake.commune)
    answers = [check(home, data) for data in fake.files.values()]
    answers.append(check(home, fake.files["trace"], "trace", "--file"))
    assert all(answer.startswith("Warning: This is another council with that name.") for answer in answers)
    assert check(home, valley.files["trace"]).startswith(GENUINE)


def test_a_second_history_of_the_federation_gets_a_warning(tmp_path, terminal):
    valley = Valley()
    forged = Valley(commune="hill")
    assert forged.top.id == valley.top.id
    home = valley.build_home(tmp_path, valley.top)
    for words in (["verify"], ["trace", "--file"]):
        shown = check(home, forged.files["trace"], *words)
        assert shown.startswith("Warning: This contradicts your copy")
        assert "This is your" not in shown


def test_a_federation_cannot_claim_a_commune_that_has_left(tmp_path, terminal):
    valley = Valley()
    decide(valley.commune.world, valley.commune.people, {"kind": "part", "parent": valley.top.id})
    assert STRANGER in check(valley.build_home(tmp_path, valley.top), valley.files["certificate"])


def test_without_the_federations_log_only_a_trace_shows_whose_it_is(tmp_path, terminal):
    valley = Valley()
    home = valley.build_home(tmp_path)
    shown = check(home, valley.files["trace"])
    assert shown.startswith("Validly signed, and “The valley” has your federation's id.")
    assert re.findall("of “([^”]*)” could have made this up", shown) == ["The valley"]
    for data in (valley.files["certificate"], Valley("vaIley", "hill").files["trace"]):
        assert check(home, data).startswith("Validly signed, but anyone can call a council")


@pytest.mark.parametrize(
    ("agreeing", "outcome", "people"), [((0, 2), "Adopted.", 15), ((2,), "Rejected: too few communes agreed.", 12)]
)
def test_an_approval_counts_communes_and_their_people(tmp_path, request, agreeing, outcome, people):
    top = found_federation(found_commune("mill", 3), found_commune("barn", 3), found_commune("weir", 12))
    ballot = top.ask(top.adopt()[1])
    for commune in agreeing:
        top.answer(commune, ballot, "yes")
    top.answer(1, ballot, "no", why="Too dear.")
    top.count(ballot)
    files = save_files(top.world, ballot)
    proofs = [files["certificate"], files["trace"]]
    home = Home(tmp_path / "home")
    for data in proofs:
        assert f"{outcome} {people}-3" in check(home, data), "a pipe keeps its figures"
    request.getfixturevalue("terminal")
    for data in proofs:
        assert f"{outcome} {len(agreeing)} of 3 communes agreed, with {people} people." in check(home, data)
    for page in check_files(tmp_path, proofs):
        assert f"Communes that agreed: {len(agreeing)} of 3. People in them: {people}." in page


def reword(certificate, words):
    """Return the JSON file of a certificate, with `words` as its verdict."""
    file = to_json(certificate)
    return json.dumps(file | {"reads": file["reads"] | {"words": words}}).encode()


@pytest.mark.parametrize("agreeing", [(0, 2), (2,)])
def test_a_json_proof_may_say_that_too_few_communes_agreed_only_if_that_is_true(tmp_path, agreeing):
    top = found_federation(found_commune("mill", 3), found_commune("barn", 3), found_commune("weir", 12))
    ballot = top.ask(top.adopt()[1])
    for commune in agreeing:
        top.answer(commune, ballot, "yes")
    top.count(ballot)
    certificate = read_certificate(save_files(top.world, ballot)["certificate"])
    is_rejected = len(agreeing) == 1
    rejected = "Rejected: too few communes agreed."
    files = [reword(certificate, words) for words in ("Adopted.", rejected, "Rejected.")]
    earlier, corrected, forged = (check_votes(data, set()) for data in files)
    assert (earlier.fields["ok"], corrected.fields["ok"], forged.fields["ok"]) == (True, is_rejected, False)
    assert earlier.fields["reads"]["words"] == (rejected if is_rejected else "Adopted.")
    assert [page != "edited" for page in check_files(tmp_path, files)] == [True, is_rejected, False]
    assert to_json(certificate)["reads"]["words"] == earlier.fields["reads"]["words"]
