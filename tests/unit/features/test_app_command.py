"""Tests of `moot app`, with which scripts read and add entries of an app (an HTML file attached to a proposal)."""

import re
from pathlib import Path

from folkmoot.features import app
from folkmoot.features.app.starter_command import EXAMPLES
from tests.support.nodes.homes import Home, run_in_thread


def test_script_can_add_list_and_erase_entries(tmp_path: Path) -> None:
    (tmp_path / "cakes.html").write_text("<!doctype html><h1>Cakes</h1>")
    with run_in_thread(tmp_path / "home") as node:
        ana = node.home
        ana.person("ana")
        ana.sign("council", "found", "--name", "Mill", "--template", "working-group", "--min", "1")
        proposed = ana.sign("propose", "Cakes", "--text", "A list.", "--attach", str(tmp_path / "cakes.html"), "--json")
        proposal = proposed.json["proposal"]
        assert ana.moot("app", "list", "Cakes").out.startswith("There are no entries yet.")
        for data, message in (
            ('{"price": 1.5}', "for 1.5 euros, write"),
            ('{"n": 9007199254740992}', "without decimals"),
            ("[1]", "a JSON object"),
            ("{", "is not JSON"),
        ):
            refused = ana.moot("app", "say", "Cakes", "bring", "Apple cake", "--data", data)
            assert (refused.code, refused.out) == (1, "")
            assert message in refused.err
        assert "a title for people" in ana.moot("app", "say", "Cakes", "bring", " ").err
        added = ana.sign("app", "say", "cakes", "bring", "Apple cake", "--data", '{"slices": 12}', "--json").json
        assert added["app"] == proposal
        assert ana.moot("app", "list", "Cakes").out == "Apple cake, ana (bring)\n"
        (entry,) = ana.moot("app", "list", proposal, "--json").json["entries"]
        assert (entry["id"], entry["version"], entry["data"]) == (added["entry"], proposal, {"slices": 12})
        assert (entry["title"], entry["text"], entry["comments"]) == ("Apple cake", None, [])
        ana.sign("erase", added["entry"])
        assert ana.moot("app", "list", "Cakes").out == "(deleted), ana (bring)\n"


def test_app_authors_get_examples_and_types(tmp_path: Path) -> None:
    home = Home(tmp_path)
    types = home.moot("app", "types").out
    module = (Path(app.__file__).parent / "sandbox" / "moot.js").read_text()
    described = re.findall(r"(?m)^export function (\w+)", types)
    assert sorted(described) == sorted(re.findall(r"(?m)^export (?:async )?(?:const|function) (\w+)", module))
    assert list(EXAMPLES) == ["cakes", "lot", "shopping", "tools", "weeks"]
    for name, file in EXAMPLES.items():
        shown = home.moot("app", "example", name).out
        assert shown == file.read_text()
        if name == "lot":
            assert "/moot.js" not in shown, "the order depends on nothing that the server says"
            continue
        used = re.search(r'import \{ (.*) \} from "/moot.js"', shown)
        assert used is not None
        assert {*used[1].split(", ")} <= {*described}
