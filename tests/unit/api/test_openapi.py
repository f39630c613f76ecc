"""Tests of the whole local API, with requests that follow its OpenAPI description and requests that do not.

Every request gets an answer that the description promises, and none makes the server fail.
"""

import json
from base64 import b64decode, b64encode
from collections import defaultdict
from collections.abc import Iterator
from random import Random

import pytest

from folkmoot.api.token_auth import read_token
from folkmoot.views.schemas import MemberAnswer, NodeAnswer, OperationAnswer, Outcome
from folkmoot.views.schemas.maintenance import BundleTaken
from folkmoot_protocol.codec import encode
from tests.support.harness.repetitions import repetitions
from tests.support.nodes.api_requests import Api
from tests.support.nodes.homes import Home, RunningNode, run_in_thread
from tests.vectors.make import FOLDER

pytestmark = [pytest.mark.xdist_group("whole-api"), pytest.mark.slow]

_ID_PARAMETERS = {
    "ballot.open": "ballot",
    "book.entry": "entry",
    "motion.move": "motion",
    "order.open": "order",
    "proposal.open": "proposal",
}  # fmt: skip
"""The kind of an operation -> the API's parameter that takes the id of such an operation."""


def _load_vector(home: Home, vector: str) -> dict[str, list[str]]:
    """Submit the council of a test vector to a node, and return the ids in it, by the API's parameter
    that takes them.
    """
    client, steps = home.client(), json.loads((FOLDER / vector).read_text())["steps"]
    founding, *envelopes = [bytes.fromhex(step["envelope"]) for step in steps if step["outcome"] == "inserted"]
    council = client.send("/v1/operations", founding, Outcome).id
    assert council is not None
    for start in range(0, len(envelopes), 100):
        client.send(f"/v1/councils/{council}/operations", encode(envelopes[start : start + 100]), BundleTaken)
    known = defaultdict[str, list[str]](list, council=[council])
    for one in client.get(f"/v1/councils/{council}/operations", list[OperationAnswer], most=1000):
        known["operation"].append(one.id)
        known["kind"].append(one.kind)
        if one.kind in _ID_PARAMETERS:
            known[_ID_PARAMETERS[one.kind]].append(one.id)
    for member in client.get(f"/v1/councils/{council}/roll", list[MemberAnswer]):
        known["membership"].append(member.membership)
        known["person"].append(member.person)
    known["of"] = known["membership"] + known["proposal"]
    known["subject"] = known["proposal"] + known["ballot"]
    known["needs"] = known["who"] = known["membership"]
    known["effect"] = [
        one.body["effect"]
        for one in client.get(
            f"/v1/councils/{council}/operations", list[OperationAnswer], kind="motion.move", most=1000
        )
        if isinstance(one.body.get("effect"), dict)
    ]
    known["choice"] = ["yes", "no", "block", [0], [[0], [1]], [5, None], [[0, 1]], None]
    known["file"] = ["hours.csv", "money.xlsx", "money.journal", "hours.beancount"]
    known["peer"] = [client.get("/v1/node", NodeAnswer).peer]
    known |= {
        "amount": [100],
        "context": ["ab" * 32],
        "count": [3],
        "day": ["2027-05-01"],
        "index": [0, 1, 2],
        "lot": ["a lot"],
        "unit": ["EUR", "min"],
        "weeks": [4],
        "year": ["2026", "2027"],
    }
    known["envelope"] = [b64encode(envelope).decode() for envelope in (founding, *envelopes[-20:])]
    return {name: texts for name, texts in known.items() if texts}


@pytest.fixture(scope="module")
def home(tmp_path_factory: pytest.TempPathFactory) -> Iterator[RunningNode]:
    with run_in_thread(tmp_path_factory.mktemp("whole") / "home") as node:
        yield node


def _fuzz_all_routes(here: RunningNode, vectors: list[str], times: int, seed: int) -> None:
    known = [_load_vector(here.home, vector) for vector in vectors]
    headers = {"authorization": f"Bearer {read_token(here.home.config.token_path)}"}
    schema = here.home.client().get("/schema/openapi.json", dict)
    envelopes = [b64decode(envelope) for ids in known for envelope in ids["envelope"]]
    binary = [*envelopes, *(encode([one]) for one in envelopes)]
    api = Api(here.port, headers, schema, {ids["council"][0]: ids for ids in known}, binary, Random(seed))
    responses = [api.ask(*route) for _ in range(times) for route in api.routes()]
    faults = {f"{one.words}\n    {one.fault}" for one in responses if one.fault}
    assert not faults, f"{len(faults)} of {len(responses)}:\n" + "\n".join(sorted(faults))
    assert sum(one.status < 300 for one in responses) > len(responses) / 4, (
        "hardly anything asked for something that is there"
    )


def test_random_requests_get_documented_responses(home: RunningNode) -> None:
    _fuzz_all_routes(home, ["council-ballots.json", "council-book.json"], 2, 1)


@pytest.mark.parametrize("is_thorough", repetitions((False, True), quick=0, long=1))
def test_random_requests_get_documented_responses_for_more_vectors(home: RunningNode, is_thorough: bool) -> None:
    """Loading a council takes longer than the requests to it, so CI leaves out the longer histories."""
    councils = [file for file in FOLDER.glob("council-*.json") if is_thorough or file.stat().st_size < 65_000]
    files = sorted((*councils, *FOLDER.glob("federation*.json")))
    _fuzz_all_routes(home, [file.name for file in files], 25 if is_thorough else 5, 2)
