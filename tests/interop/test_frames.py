"""Tests: chapter 11 of docs/protocol.md, its vectors, the node and the JavaScript client agree on the frames."""

import json
import re
import shutil
import subprocess
from pathlib import Path

import pytest
import trio

from folkmoot.engine.p2p.sync_messages import _READERS, MAX_FRAME, decode_frame, encode_frame
from folkmoot.engine.transport import HostSettings, open_host
from folkmoot.testing import connected
from folkmoot_protocol.codec import decode, encode
from folkmoot_protocol.errors import Malformed
from tests.network.councils import GUARD, run_node_of, submit, wait_until_in_sync
from tests.support.councils.small_councils import Person

ROOT = Path(__file__).parents[2]
VECTOR = json.loads((ROOT / "tests/vectors/frames.json").read_text("utf-8"))
EXAMPLES = {
    "1": ([1], ["1", True]),
    "true": ([True], []),
    "id": ([bytes(32)], [bytes(31), bytes(33), "x" * 32, None]),
    "uint": ([0, 2**63 - 1], [-1, 2**63, True, None]),
    "bytes": ([b"", bytes(MAX_FRAME - 64)], ["", bytes(MAX_FRAME)]),
    "line": (["", "é " * 250], ["x" * 501, "\n", "\xa0", b""]),
    "envelopes": ([[b"", b""], [bytes(221_184)]], [[], [[]], b"x", [bytes(221_185)]]),
}
"""A type without parameters -> its valid and invalid values."""


def read_section(title):
    return (ROOT / "docs/spec/network.md").read_text("utf-8").split(f"\n### {title}\n")[1].split("\n### ")[0]


def read_table():
    """Return the specification's frames: type -> name of a field -> its type."""
    rows = re.findall(r"^\| `([a-z-]+)` \|(.*)", read_section("Frames"), flags=re.MULTILINE)
    return {name: dict(re.findall(r"`([a-z?]+): (.+?)`", fields)) for name, fields in rows}


def list_values(type):
    """Return valid and invalid values at the limits of one of the specification's types."""
    match type.partition("(")[0], *map(int, re.findall(r"\d+", type)):
        case "bytes", size:
            return [b"", bytes(size)], [bytes(size + 1), ""]
        case "text", size:
            return ["", "é" * size], ["x" * (size + 1), b""]
        case "joined", size, count:
            return [b"", bytes(size), bytes(size * count)], [bytes(size // 2), bytes(size * (count + 1)), []]
        case "list", *_, count:
            valid, invalid = list_values(type.removeprefix("list(").rpartition(",")[0])
            return [[], valid[-1:] * count], [valid[-1:] * (count + 1), None, *([item] for item in invalid)]
        case _, low, high:
            return [low, high], [low - 1, high + 1, True]
    return EXAMPLES[type]


def list_cases():
    """Yield `(description, frame, whether it is valid)` for both sides of each limit in the table."""
    for name, fields in read_table().items():
        base = {field: list_values(type)[0][0] for field, type in fields.items()}
        cases = [("as given", base, True), ("a further field", base | {"further": 0}, name == "hello")]
        for field, type in fields.items():
            cases.append((f"no {field}", {key: base[key] for key in base if key != field}, field.endswith("?")))
            for values, is_valid in zip(list_values(type), (True, False), strict=True):
                cases += [(field, base | {field: value}, is_valid) for value in values]
        for about, values, is_valid in cases:
            items = [{key.rstrip("?"): values[key] for key in values}] if name == "hello" else values.values()
            yield f"{name}: {about}", encode([name, *items]), is_valid


def is_read(data):
    try:
        decode_frame(data)
    except Malformed:
        return False
    return True


def test_table_and_vectors_have_every_frame():
    assert set(read_table()) == set(_READERS) == {case["value"][0] for case in VECTOR["frames"]}


def test_node_reads_the_types_of_the_table():
    assert [about for about, data, is_valid in list_cases() if is_read(data) != is_valid] == []


@pytest.mark.long
@pytest.mark.skipif(shutil.which("node") is None, reason="`node` is not installed; the client in JavaScript needs it")
def test_javascript_reads_the_types_of_the_table():
    cases = list(list_cases())
    questions = "".join(json.dumps({"ask": "frame", "data": data.hex()}) + "\n" for _, data, _ in cases)
    output = subprocess.check_output(["node", ROOT / "tests/interop/client/answer.mjs"], input=questions, text=True)
    for (about, _, is_valid), line in zip(cases, output.splitlines(), strict=True):
        assert json.loads(line)["valid"] == is_valid, about


def test_node_reads_and_writes_the_vectors():
    for case in VECTOR["frames"]:
        assert encode_frame(decode_frame(bytes.fromhex(case["data"]))).hex() == case["data"]
    assert all(is_read(bytes.fromhex(case["data"])) for case in VECTOR["also"])
    assert [case["why"] for case in VECTOR["refused"] if is_read(bytes.fromhex(case["data"]))] == []


def test_refusal_says_what_was_expected():
    with pytest.raises(Malformed, match="invalid `operations` message: expected each envelope as a byte string"):
        decode_frame(encode(["operations", [[b"header", bytes(64), []]]]))


def test_specification_shows_the_exchange_of_the_vectors():
    expected = []
    for stream in VECTOR["exchange"]:
        expected.append(stream["protocol"])
        expected += [f'{">" if frame["by"] == "peer" else "<"} ["{frame["value"][0]}"' for frame in stream["frames"]]
    assert re.findall(r'^/[\w/]+|^[<>] \["\w+"', read_section("An exchange"), flags=re.MULTILINE) == expected


@pytest.mark.long
@pytest.mark.trio
async def test_node_answers_as_in_the_exchange(tmp_path):
    with trio.fail_after(GUARD):
        async with (
            run_node_of(tmp_path, Person("Ada")) as node,
            open_host(HostSettings(bytes.fromhex(VECTOR["seed"]))) as peer,
        ):
            await peer.dial(node.host.addresses[0])
            await connected(node, peer.peer)
            for step in VECTOR["exchange"]:
                await submit(node, [bytes.fromhex(envelope) for envelope in step["stored"]])
                async with await peer.open(node.host.peer, step["protocol"]) as stream:
                    await replay(stream, step["frames"])
            (council,) = node.service.councils
            await wait_until_in_sync(council, node, operations=6)


async def replay(stream, frames):
    """Send the peer's frames, and check that the node sends its own and then ends the stream."""
    for frame in frames:
        data = bytes.fromhex(frame["data"])
        if frame["by"] == "peer":
            await stream.send(data)
            continue
        answer = decode(await stream.receive(MAX_FRAME, timeout=GUARD), MAX_FRAME)
        if answer[0] == "hello":
            assert set(answer[1]) == {field.rstrip("?") for field in read_table()["hello"]}
            answer[1] = {field: value for field, value in answer[1].items() if field in frame["value"][1]}
        assert answer == decode(data, MAX_FRAME)
    await stream.finish()
    assert await stream.receive(MAX_FRAME, timeout=GUARD) is None
