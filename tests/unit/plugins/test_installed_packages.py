"""Tests of plug-ins that pip installs: the seed library, the guide's example, and what `make feature` creates."""

import os
import subprocess
import sys
from functools import partial
from pathlib import Path

import pytest

from folkmoot.client.program import Program
from folkmoot.engine.home.config import load_config
from folkmoot.errors import Refused
from folkmoot.runtime.demo.village import DemoNetwork, Home, free_ports
from scripts.feature.create import create_plugin
from tests.support.councils.small_councils import Person, World
from tests.support.nodes.installed_plugins import (
    ROOT,
    SEED_LIBRARY,
    install_with_pip,
    use_plugins,
    write_guide_example,
    write_plugin,
)
from tests.support.pages.page_client import open_pages
from tests.warm_moot import PreloadedMoot

SEEDS = "org.example.seeds"


@pytest.fixture(scope="module")
def projects(tmp_path_factory: pytest.TempPathFactory) -> Path:
    """A folder with the projects `lend` and `lifts`, and with `site`, where they and the seed library are installed."""
    folder = tmp_path_factory.mktemp("projects")
    subprocess.run([sys.executable, "-m", "scripts.feature", "lend", "", folder / "lend"], cwd=ROOT, check=True)
    write_guide_example(folder / "lifts")
    install_with_pip(folder / "site", SEED_LIBRARY, folder / "lend", folder / "lifts")
    return folder


@pytest.mark.long
@pytest.mark.xdist_group("installed plug-ins")
def test_the_seed_library_works_across_a_node_without_it(
    projects: Path, tmp_path: Path, monkeypatch: pytest.MonkeyPatch, real_time_moot: PreloadedMoot
) -> None:
    write_plugin(tmp_path / "broken", "broken", "import no_such_module")
    paths = {"ana": [projects / "site"], "between": [], "ben": [projects / "site", tmp_path / "broken"]}
    village = DemoNetwork(tmp_path)
    try:
        for (name, path), port in zip(paths.items(), free_ports(3), strict=True):
            home = village.homes[name] = Home(name, tmp_path / name)
            home.prepare(port)
            with monkeypatch.context() as patch:
                patch.setenv("PYTHONPATH", os.pathsep.join(map(str, path)))
                if not path:
                    patch.setattr(sys, "executable", real_time_moot.python)
                home.start()
        monkeypatch.setattr(sys, "executable", real_time_moot.python)  # Only the nodes load plug-ins.
        for name, home in village.homes.items():
            home.wait_until_ready()
            home.moot("key", "new", name)
        ana, between, ben = village.homes.values()
        periods = ("--notice", "0", "--discussion", "0", "--grace", "1s")
        council = ana.moot("council", "found", "--name", "Plots", "--min", "3", "--reason", "a test", *periods)[
            "council"
        ]
        for newcomer, members in ((between, [ana]), (ben, [between, ana])):
            newcomer.moot("join", ana.moot("invite")["ticket"])
            ana.moot_unsigned("admit", "--wait-for", "1", "--seconds", "60")
            for member in members:
                village.wait_until_synced(council, [ana.name, member.name])
                member.moot("admit", newcomer.name)
            village.wait_until(ana, council, partial(has_members, ana, council, len(members) + 1))
            village.wait_until_synced(council, [ana.name, newcomer.name])
        for home, kind in ((ana, "offer"), (ben, "ask")):
            key = str(tmp_path / f"{home.name}.key")
            home.moot("device", "program", "Bot", "--may", f"{SEEDS}.{kind}", "--key", key, "--wait")
        anas, bens = (Program(tmp_path / f"{home.name}.key", home.folder) for home in (ana, ben))
        packets = f"/plugins/{SEEDS}/packets"

        with village.disconnect(["ana"], ["ben"]):
            offer = anas.sign(f"{SEEDS}.offer", variety="Painted Lady", grams=40)
            village.wait_until(ben, council, lambda: bool(bens.get(packets)))
            bens.sign(f"{SEEDS}.ask", offer=offer)
            village.wait_until(ana, council, lambda: anas.get(packets)[0]["taker"] is not None)
            assert anas.get(packets) == bens.get(packets)
            assert "ben would like these seeds." in ana.moot_text()
            with pytest.raises(Refused, match=f"can only be used for: {SEEDS}.ask"):
                bens.sign(f"{SEEDS}.offer", variety="Peas", grams=1)
            with pytest.raises(Refused, match="runs no plug-in"):
                between.client().get(f"/v1/councils/{council}{packets}", object)
            ana.moot("erase", offer)
            village.wait_until(ben, council, lambda: not bens.get(packets))

        status = ben.moot_text("node", "status")
        assert f"Plug-in seed-library 1.0.0: {SEEDS}" in status
        assert "Plug-in broken 1.0: left out" in status
        assert "The plug-in broken is left out" in load_config(ben.folder).log_path.read_text()
    finally:
        village.close()


def has_members(home: Home, council: str, count: int) -> bool:
    return len(home.client().get(f"/v1/councils/{council}/roll", list[object])) == count


@pytest.mark.long
@pytest.mark.xdist_group("installed plug-ins")
def test_the_guides_example_and_a_created_plugin_pass_their_tests(projects: Path) -> None:
    done = subprocess.run(
        [sys.executable, "-m", "pytest", "-q", "--disable-plugin-autoload", "-p", "no:cacheprovider", f"--basetemp={projects / 'run'}", "--import-mode=importlib", "lend", "lifts"],
        cwd=projects, env=os.environ | {"PYTHONPATH": str(projects / "site")}, capture_output=True, text=True, check=False,
    )  # fmt: skip
    assert "2 passed" in done.stdout, done.stdout + done.stderr


@pytest.mark.long
@pytest.mark.trio
@pytest.mark.xdist_group("installed plug-ins")
async def test_their_pages_show_entries(projects: Path, tmp_path: Path) -> None:
    ada, ben = Person("Ada"), Person("Ben")
    world = World(ada)
    world.admit(ben, ada)
    world.say(ada, "org.example.lend.note", {"title": "A ladder"})
    trip = world.say(ada, "org.example.lifts.trip", {"to": "Leeds", "day": "2031-05-04"})
    world.say(ben, "org.example.lifts.join", {"trip": trip}, (trip,))
    with use_plugins(projects / "site"):
        async with open_pages(tmp_path, world) as hall:
            assert "A ladder" in await hall.page(ada, "/plugins/org.example.lend")
            assert "Add your own note." in await hall.page(ben)
            assert "You have a seat." in await hall.page(ben, "/plugins/org.example.lifts")
            assert "Your trip to Leeds" in await hall.page(ada)


def test_impossible_plugins_are_refused(tmp_path: Path) -> None:
    create_plugin(tmp_path, "lend", "net.example.tools.offer")
    assert 'Plugin("net.example.tools"' in (tmp_path / "src" / "folkmoot_lend" / "__init__.py").read_text()
    for words, message in (
        (["Lend"], "one word in small letters"),
        ([""], "make feature NAME=lend"),
        (["lend", "ballot.example.cast"], "cannot be the name of a kind"),
        (["lend"], "is not empty"),
    ):
        with pytest.raises(ValueError, match=message):
            create_plugin(tmp_path, *words)
