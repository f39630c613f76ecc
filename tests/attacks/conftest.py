"""Run every attack under every version of the rules.

`make test` runs an attack under the newest version. If its outcome depends on the version, it takes the fixture
`rules`, and `make test` runs it under all. Otherwise CI runs it under two, usually the newest and the last retired
one, and `make test-all` under all. The mark `versions` limits a test to the versions that it names. With
`versions(in_ci=[...])`, it runs under all, but CI runs only the listed ones.
"""

from collections.abc import Iterator
from inspect import signature

import pytest

from folkmoot_protocol.council.rules import NEWEST_RULES, RULES_BY_VERSION, Rules
from tests.support.councils.ordinary_rules import ORDINARY_RULES
from tests.support.councils.small_councils import default_rules
from tests.support.harness.repetitions import repetitions


@pytest.hookimpl(tryfirst=True)  # Otherwise a test's id depends on whether its folder is named on the command line.
def pytest_generate_tests(metafunc: pytest.Metafunc) -> None:
    mark = metafunc.definition.get_closest_marker("versions", pytest.mark.versions.mark)
    in_ci = mark.kwargs.get("in_ci")
    differs = "rules" in signature(metafunc.function).parameters
    names = mark.args or RULES_BY_VERSION
    quick = in_ci or [name for name in names if differs or name == NEWEST_RULES]
    older = [name for name in names if name not in quick and name in ORDINARY_RULES]
    newer = [name for name in names if name not in quick and name not in ORDINARY_RULES]
    further = 0 if in_ci else max(2 - len(quick), 0)
    versions = repetitions([*quick, *older[-1:], *older[:-1], *newer], quick=len(quick), long=further)
    metafunc.parametrize("rules", versions, indirect=True, ids=lambda version: version.replace("folkmoot/", "v"))


@pytest.fixture(autouse=True)
def rules(request: pytest.FixtureRequest) -> Iterator[Rules]:
    """The rules of the councils that the test founds."""
    with default_rules(request.param):
        yield RULES_BY_VERSION[request.param]
