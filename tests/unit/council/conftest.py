"""Fixtures for the tests of councils."""

from collections.abc import Iterator

import pytest

from folkmoot_protocol.council.rules import RULES_BY_VERSION, Rules
from tests.support.councils.small_councils import default_rules


@pytest.fixture(params=RULES_BY_VERSION)
def each_version(request: pytest.FixtureRequest) -> Iterator[Rules]:
    """Run a test under each version of the rules."""
    with default_rules(request.param):
        yield RULES_BY_VERSION[request.param]
