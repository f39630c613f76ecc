"""Test that the simulated communes use every feature of the product."""

from collections import defaultdict
from itertools import chain

import pytest

from folkmoot.support.hook_registry import find_feature_packages
from folkmoot.views.pending.registry import load_features
from tests.life.feature_registry import FEATURES, list_deeds
from tests.life.stories import _do, parse_steps, usual_start

FILE_READERS = ("count", "invitation_list")
"""The folders that only read files, and have no operations of their own."""
PLUGINS = "folkmoot.features.plugins"
"""The feature that does nothing unless a plug-in is installed."""


def test_simulated_actions_have_unique_names() -> None:
    modules_by_name = defaultdict[str, list[str]](list)
    for name, deed in list_deeds():
        modules_by_name[name].append(deed.__module__)
    assert {name: modules for name, modules in modules_by_name.items() if len(modules) > 1} == {}


@pytest.mark.slow
def test_every_feature_and_all_its_operations_occur_in_a_story() -> None:
    """If this fails for a new feature, add a file that simulates it to this folder, as `README.md` explains."""
    simulated = {of for feature in FEATURES if feature.usual for of in feature.of}
    packages = set(find_feature_packages())
    packages -= {f"folkmoot.features.{name}" for name in FILE_READERS} | {PLUGINS}
    assert packages <= {".".join(of.split(".")[:3]) for of in simulated}, "a way of living together that nobody lives"
    assert load_features().keys() - {f"{PLUGINS}.pending"} <= simulated, "something is open there, and nobody plays it"
    signed = {"assembly.call"}  # the stories sign it in place of `assembly.convene` under older rules
    for story in chain.from_iterable(feature.usual for feature in FEATURES):
        c = usual_start(story).begin()
        assert [step for step in parse_steps(story) if not _do(c, step)] == [], story
        signed |= {one.operation.kind for one in c.world.said}
    assert set(chain.from_iterable(feature.undo_operations for feature in load_features().values())) <= signed, (
        "deeds that nobody does"
    )
