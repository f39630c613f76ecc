"""A middle tier's delegate reads her commune's advice in the terminal before she answers a vote above."""

import pytest

from folkmoot.runtime.demo.village import PASSPHRASE, Home
from folkmoot.testing import people
from tests.interop.test_three_tier_programs import found_tiers
from tests.walkthroughs.terminal import Step, Terminal

pytestmark = [pytest.mark.long, pytest.mark.slow, pytest.mark.usefixtures("preloaded_commands")]


def test_a_delegate_reads_the_advice_before_she_signs(real_time_moot):
    with people("ana", "ben", "cleo") as (ana, ben, cleo):
        _, _, region = found_tiers(ana, ben, cleo)
        ana.at(region).open_ballot("A ferry?", lasts="7d")
        Home("hall", ana.home).moot_unsigned("ballot", "show", "A ferry?", "-c", region, "--wait", "accepted")
        terminal = Terminal(ana.home, {"ana": PASSPHRASE, "ben": PASSPHRASE}, warm=real_time_moot)
        terminal.run(Step("moot --as ana vote 'A ferry?' no -c Mill"))
        assert (
            "A delegate can start the vote there until" in " ".join(terminal.screen.split()).partition("Sign this?")[0]
        )
        terminal.run(Step("moot --as ben vote 'A ferry?' yes"))
        assert terminal.screen.index("Advice:") < terminal.screen.index("Sign this?")
